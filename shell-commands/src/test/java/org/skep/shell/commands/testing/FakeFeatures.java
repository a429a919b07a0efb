package org.skep.shell.commands.testing;

import java.util.List;
import java.util.Optional;
import org.skep.api.ErrorCodes;
import org.skep.api.SkepException;
import org.skep.shell.feature.Features;

/** Provides the given services. The bundles of all other services are stopped. */
public final class FakeFeatures implements Features {

    private final List<Object> services;

    public FakeFeatures(Object... services) {
        this.services = List.of(services);
    }

    @Override
    public <S> Optional<S> find(Class<S> type) {
        return services.stream().filter(type::isInstance).map(type::cast).findFirst();
    }

    @Override
    public <S, T> T call(Class<S> type, String operation, Action<S, T> action) throws InterruptedException {
        return action.run(find(type)
                .orElseThrow(
                        () -> SkepException.state(ErrorCodes.BUNDLE_STOPPED, "cannot run '" + operation + "'", "")));
    }
}
