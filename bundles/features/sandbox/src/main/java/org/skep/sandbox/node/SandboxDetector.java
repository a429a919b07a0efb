package org.skep.sandbox.node;

import java.nio.file.Path;
import java.util.Optional;
import org.osgi.framework.ServiceRegistration;
import org.osgi.service.component.ComponentContext;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Deactivate;
import org.osgi.service.component.annotations.Reference;
import org.skep.api.node.NodeConfig;

/** Enables the other components of this bundle if {@code skep-sandbox} has started the node. */
@Component
public final class SandboxDetector {

    private final Optional<ServiceRegistration<Sandbox>> registration;

    @Activate
    public SandboxDetector(ComponentContext component, @Reference NodeConfig config) {
        registration = Optional.ofNullable(System.getenv("SKEPD_SANDBOX"))
                .map(exchange -> new Sandbox(Path.of(exchange), config.runtime() == NodeConfig.RuntimeChoice.PROCESS))
                .map(sandbox -> component.getBundleContext().registerService(Sandbox.class, sandbox, null));
        registration.ifPresent(present -> component.enableComponent(null));
    }

    @Deactivate
    void close() {
        registration.ifPresent(ServiceRegistration::unregister);
    }
}
