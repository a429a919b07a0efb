package org.skep.shell.command;

import java.util.Optional;
import org.osgi.framework.BundleContext;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.skep.api.SkepException;
import org.skep.shell.feature.Features;

/** Finds the services of features in the OSGi service registry. */
@Component
public final class FeatureLookup implements Features {

    private final BundleContext context;

    @Activate
    public FeatureLookup(BundleContext context) {
        this.context = context;
    }

    @Override
    public <S> Optional<S> find(Class<S> type) {
        // The framework releases the service when either bundle stops.
        return Optional.ofNullable(context.getServiceReference(type)).map(context::getService);
    }

    @Override
    public <S, T> T call(Class<S> type, String operation, Action<S, T> action) throws InterruptedException {
        S service = find(type).orElseThrow(() -> unavailable(type, operation));
        return BundleCall.run(service, action);
    }

    private SkepException unavailable(Class<?> type, String operation) {
        return StoppedComponent.all(context).stream()
                .filter(component -> component.services().contains(type.getName()))
                .findFirst()
                .map(component -> component.error(operation))
                .orElseGet(() -> PooledCommand.unavailable(operation));
    }
}
