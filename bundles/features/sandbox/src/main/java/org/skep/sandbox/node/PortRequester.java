package org.skep.sandbox.node;

import java.io.IOException;
import java.util.EnumSet;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Deactivate;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ReferencePolicyOption;
import org.osgi.service.component.propertytypes.SatisfyingConditionTarget;
import org.skep.api.swarm.ServiceDefinition;
import org.skep.api.swarm.ServiceExtension;
import org.skep.api.swarm.ServiceInfo;
import org.skep.api.swarm.Swarm;
import org.skep.api.util.Threads;
import org.skep.protocol.Names;
import org.skep.store.Kind;
import org.skep.store.Store;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Requests a port on localhost for each published port and for routes. The last request outlasts its leader. */
@Component(enabled = false)
@SatisfyingConditionTarget("(osgi.condition.id=skep.leader)")
public final class PortRequester {

    private static final Logger LOG = LoggerFactory.getLogger(PortRequester.class);

    private final Sandbox sandbox;
    private final Store store;
    private final Swarm swarm;
    private final List<ServiceExtension> extensions;
    private final ExecutorService executor = Threads.scheduler("sandbox-ports");
    private final Store.Watch watch;

    @Activate
    public PortRequester(
            @Reference Sandbox sandbox,
            @Reference Store store,
            @Reference Swarm swarm,
            @Reference(policyOption = ReferencePolicyOption.GREEDY) List<ServiceExtension> extensions) {
        this.sandbox = sandbox;
        this.store = store;
        this.swarm = swarm;
        this.extensions = extensions;
        watch = store.watch(EnumSet.of(Kind.SERVICE, Kind.PLUGIN_RESOURCE), changes -> executor.execute(this::request));
    }

    private void request() {
        try {
            sandbox.request(Stream.concat(routePorts(), servicePorts()).toList());
        } catch (IOException | RuntimeException e) {
            LOG.warn("Cannot update the sandbox's ports on localhost", e);
        }
    }

    private Stream<LocalPort> servicePorts() {
        return store.view().services().all().stream()
                .flatMap(service -> service.getEndpoint().getPortsList().stream()
                        .filter(sandbox::forwards)
                        .map(port -> new LocalPort(LocalPort.format(port), Names.of(service), "")));
    }

    private Stream<LocalPort> routePorts() {
        List<ServiceDefinition> services = swarm.localView().services().stream()
                .map(ServiceInfo::definition)
                .toList();
        return extensions.stream()
                .flatMap(extension -> extension.reservedPorts(services).keySet().stream())
                .sorted()
                .map(port -> new LocalPort(port + "/tcp", LocalPort.ROUTES, ""));
    }

    @Deactivate
    void close() throws InterruptedException {
        watch.close();
        executor.shutdownNow();
        executor.awaitTermination(5, TimeUnit.SECONDS);
    }
}
