package org.skep.stacks;

import static org.assertj.core.api.Assertions.assertThat;
import static org.skep.control.server.ManagerFixture.assertRefused;
import static org.skep.control.server.ManagerFixture.spec;
import static org.skep.control.testing.Users.ANN;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.skep.api.SkepException;
import org.skep.api.swarm.ServiceDefinition;
import org.skep.api.swarm.ServiceExtension;
import org.skep.api.swarm.ServiceOption;
import org.skep.control.Stacks;
import org.skep.control.plugin.PluginServices;
import org.skep.control.server.ManagerFixture;
import org.skep.control.server.network.NetworkOperations;
import org.skep.control.server.service.PlacementStrategyRegistry;
import org.skep.control.server.service.ServiceExtensions;
import org.skep.control.server.service.ServiceOperations;
import org.skep.control.server.volume.VolumeOperations;
import org.skep.protocol.Names;
import org.skep.protocol.Network;
import org.skep.protocol.PortConfig;
import org.skep.protocol.Service;
import org.skep.protocol.ServiceSpec;
import org.skep.protocol.TaskPorts;
import org.skep.protocol.control.Explanation;
import org.skep.protocol.stack.StackSpec;
import org.skep.stacks.StackOperations.DeployRequest;

/** Tests how the operations on services and stacks call the extensions of plug-ins. */
class ServiceExtensionsTest {

    private static final ServiceOption ROUTE = ServiceOption.value("route", "HOST", "Host name");

    private final ManagerFixture manager = ManagerFixture.leading();
    private final PluginServices<ServiceExtension> plugins = new PluginServices<>(Duration.ofMinutes(1));
    private final ServiceExtensions extensions = new ServiceExtensions(plugins);
    private final ServiceOperations services =
            new ServiceOperations(manager.access, new PlacementStrategyRegistry(), manager.drivers, extensions);
    private final StackOperations stacks = new StackOperations(
            manager.access,
            new NetworkOperations(manager.access, manager.drivers),
            new VolumeOperations(manager.access, manager.drivers),
            new PlacementStrategyRegistry(),
            manager.drivers,
            extensions);
    private final UniqueRoutes routes = new UniqueRoutes();

    /** Requires that no two services have the same route. */
    private static final class UniqueRoutes implements ServiceExtension {

        private final List<String> validated = new CopyOnWriteArrayList<>();

        @Override
        public List<ServiceOption> options() {
            return List.of(ROUTE);
        }

        @Override
        public void validate(ServiceDefinition service, List<ServiceDefinition> others) {
            validated.add(service.name());
            if (service.option(ROUTE).orElseThrow().equals("crash")) {
                throw new IllegalStateException("a bug");
            }
            if (others.stream().anyMatch(other -> other.option(ROUTE).equals(service.option(ROUTE)))) {
                throw SkepException.user("ROUTE_TAKEN", "the route is in use", "");
            }
        }

        @Override
        public Map<Integer, String> reservedPorts(List<ServiceDefinition> all) {
            return all.stream().anyMatch(service -> service.name().equals("site")) ? Map.of(443, "routes") : Map.of();
        }

        @Override
        public List<String> explain(String serviceId) {
            return List.of("routed to\n" + serviceId);
        }
    }

    private static final class Broken implements ServiceExtension {

        @Override
        public List<ServiceOption> options() {
            throw new IllegalStateException("no options");
        }

        @Override
        public List<String> explain(String serviceId) {
            throw new IllegalStateException("no explanation");
        }
    }

    @BeforeEach
    void install() {
        plugins.add("org.example.routes", routes);
    }

    private static ServiceSpec routed(String name, String route) {
        ServiceSpec.Builder spec = spec(name).toBuilder();
        spec.getAnnotationsBuilder().putLabels(ROUTE.label(), route).putLabels(Stacks.LABEL, "shop");
        return spec.build();
    }

    private void deploy(boolean prune, boolean dryRun, ServiceSpec... specs) {
        StackSpec stack = StackSpec.newBuilder().addAllServices(List.of(specs)).build();
        stacks.deploy(new DeployRequest("shop", stack, prune, ANN), dryRun);
    }

    @Test
    void validatesOnlyServicesWithAnOption() {
        services.create(spec("plain"), ANN);
        services.create(routed("web", "a"), ANN);

        assertRefused(
                "ROUTE_TAKEN", "service api: the route is in use", () -> services.create(routed("api", "a"), ANN));

        assertThat(routes.validated).containsExactly("web", "api");
        assertThat(services.list()).extracting(Names::of).containsExactly("plain", "web");
    }

    @Test
    void storesTheTaskPortsThatAnOptionRequires() {
        ServiceOption scrape = ServiceOption.value("scrape", "PORT", "Port of the metrics");
        AtomicBoolean faulty = new AtomicBoolean();
        plugins.add("org.example.scraper", new ServiceExtension() {
            @Override
            public List<ServiceOption> options() {
                return List.of(scrape);
            }

            @Override
            public Set<Integer> taskPorts(ServiceDefinition service, ServiceOption option) {
                assertThat(faulty).isFalse();
                return Set.of(Integer.parseInt(service.option(option).orElseThrow()));
            }
        });
        ServiceSpec.Builder spec = routed("web", "a").toBuilder();
        spec.getAnnotationsBuilder().putLabels(scrape.label(), "9100");
        Network.Builder ingress = Network.newBuilder().setId("ingress");
        ingress.getSpecBuilder().setIngress(true).getAnnotationsBuilder().setName("ingress");
        manager.store.write(tx -> tx.create(ingress.build()));

        deploy(false, false, spec.build());
        Service stored = services.get("web");
        assertThat(TaskPorts.of(stored.getSpec().getAnnotations())).containsExactly(9100);

        faulty.set(true);
        deploy(false, false, spec.build());
        assertThat(services.get("web")).isEqualTo(stored);

        faulty.set(false);
        spec.getAnnotationsBuilder().putLabels(scrape.label(), "9200");
        Service updated =
                services.update(stored.getId(), stored.getMeta().getVersion().getIndex(), spec.build(), ANN);
        assertThat(TaskPorts.of(updated.getSpec().getAnnotations())).containsExactly(9200);
    }

    @Test
    void nextDeployAddsThePortsOfALabelThatWasSetWithoutItsPlugin() {
        ServiceOption scrape = ServiceOption.value("scrape", "PORT", "Port of the metrics");
        ServiceSpec.Builder spec = routed("web", "a").toBuilder();
        spec.getAnnotationsBuilder().putLabels(scrape.label(), "9100");
        Network.Builder ingress = Network.newBuilder().setId("ingress");
        ingress.getSpecBuilder().setIngress(true).getAnnotationsBuilder().setName("ingress");
        manager.store.write(tx -> tx.create(ingress.build()));
        deploy(false, false, spec.build());
        plugins.add("org.example.scraper", new ServiceExtension() {
            @Override
            public List<ServiceOption> options() {
                return List.of(scrape);
            }

            @Override
            public Set<Integer> taskPorts(ServiceDefinition service, ServiceOption option) {
                return Set.of(9100);
            }
        });

        deploy(false, false, spec.build());

        assertThat(TaskPorts.of(services.get("web").getSpec().getAnnotations())).containsExactly(9100);
    }

    @Test
    void rejectsReservedTcpPorts() {
        PortConfig tcp = ManagerFixture.port(443, PortConfig.PublishMode.HOST);
        ServiceSpec.Builder spec = spec("web").toBuilder();
        spec.getEndpointBuilder().addPorts(tcp);
        services.create(spec("site"), ANN);

        assertRefused(
                "PORT_CONFLICT", "port 443 is already in use by routes", () -> services.create(spec.build(), ANN));

        spec.getEndpointBuilder().setPorts(0, tcp.toBuilder().setProtocol(PortConfig.Protocol.UDP));
        assertThat(services.create(spec.build(), ANN).getSpec().hasEndpoint()).isTrue();
    }

    @Test
    void rejectsRollbackToReservedPort() {
        ServiceSpec.Builder spec = spec("web").toBuilder();
        spec.getEndpointBuilder().addPorts(ManagerFixture.port(443, PortConfig.PublishMode.HOST));
        Service created = services.create(spec.build(), ANN);
        String id = created.getId();
        Service updated = services.update(id, created.getMeta().getVersion().getIndex(), spec("web"), ANN);
        long version = updated.getMeta().getVersion().getIndex();
        services.create(spec("site"), ANN);

        assertRefused("PORT_CONFLICT", "port 443", () -> services.rollback(id, version, OptionalLong.empty(), ANN));
    }

    @Test
    void validatesUpdateAndNamesFailingPlugin() {
        Service web = services.create(routed("web", "a"), ANN);
        long version = web.getMeta().getVersion().getIndex();

        assertRefused(
                "PLUGIN_FAILED",
                "plug-in org.example.routes failed",
                () -> services.update(web.getId(), version, routed("web", "crash"), ANN));

        assertThat(services.get("web").getSpec()).isEqualTo(web.getSpec());
    }

    @Test
    void deployValidatesTheStateAfterTheChange() {
        deploy(false, false, routed("shop_a", "a"), routed("shop_b", "b"));

        deploy(false, false, routed("shop_a", "b"), routed("shop_b", "a"));
        assertRefused("ROUTE_TAKEN", "shop_c", () -> deploy(false, true, routed("shop_c", "a")));
        deploy(true, false, routed("shop_c", "a"));

        assertThat(services.list()).extracting(Names::of).containsExactly("shop_c");
    }

    @Test
    void deploySkipsUnchangedServices() {
        deploy(false, false, routed("shop_a", "a"), routed("shop_b", "b"));
        routes.validated.clear();

        deploy(false, false, routed("shop_a", "a"), routed("shop_b", "c"));

        assertThat(routes.validated).containsExactly("shop_b");
    }

    @Test
    void stoppedPluginHasNoOptionsAndValidatesNothing() {
        assertThat(extensions.all()).containsExactly(ROUTE);

        plugins.remove(routes);
        services.create(routed("web", "crash"), ANN);

        assertThat(extensions.all()).isEmpty();
        assertThat(routes.validated).isEmpty();
    }

    @Test
    void brokenPluginAddsOneLineAndAffectsNoOtherPlugin() {
        plugins.add("org.example.broken", new Broken());
        String id = services.create(routed("web", "a"), ANN).getId();

        List<Explanation> lines = services.explain("web").stream()
                .filter(line -> line.getSubject().startsWith("org.example."))
                .toList();

        assertThat(extensions.all()).containsExactly(ROUTE);
        assertThat(lines).hasSize(2);
        assertThat(lines.get(0).getReasonsList().get(0)).contains("org.example.broken", "no explanation");
        assertThat(lines.get(1))
                .isEqualTo(Explanation.newBuilder()
                        .setSubject("org.example.routes")
                        .addReasons("routed to " + id)
                        .build());
    }
}
