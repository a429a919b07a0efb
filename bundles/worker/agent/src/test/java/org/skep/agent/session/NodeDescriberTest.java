package org.skep.agent.session;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Test;
import org.skep.agent.support.DriverRegistry;
import org.skep.api.network.HostNetworking;
import org.skep.api.node.NodeConfig;
import org.skep.api.runtime.GenericResource;
import org.skep.api.runtime.NodeRuntime;
import org.skep.api.runtime.PublishedPort;
import org.skep.api.runtime.RuntimeDriver;
import org.skep.api.runtime.RuntimeInfo;
import org.skep.api.runtime.TaskController;
import org.skep.api.runtime.TaskDescription;
import org.skep.daemon.Endpoint;
import org.skep.daemon.NodeAddresses;
import org.skep.protocol.FeatureLevel;
import org.skep.protocol.NodeDescription;
import org.skep.protocol.upgrade.HostVersion;
import org.skep.template.task.TaskTemplates;

class NodeDescriberTest {

    private static NodeConfig config(GenericResource... resources) {
        return new NodeConfig(
                "0.1.0",
                Path.of("/nowhere"),
                "host1",
                InetSocketAddress.createUnresolved("127.0.0.1", 8022),
                NodeConfig.RuntimeChoice.AUTO,
                Optional.empty(),
                Map.of(),
                NodeConfig.LogLevel.INFO,
                List.of(resources),
                InetSocketAddress.createUnresolved("127.0.0.1", 8023),
                NodeConfig.ApiEndpoints.NONE,
                Optional.empty());
    }

    private static NodeDescriber describer(NodeConfig config) {
        DriverRegistry drivers = new DriverRegistry(config);
        drivers.setRuntime(new Engine());
        return new NodeDescriber(config, drivers, List::of, () -> true, List::of, HostVersion::getDefaultInstance);
    }

    private static List<String> generic(NodeDescription description) {
        return description.getResources().getGenericList().stream()
                .map(resource -> resource.hasNamedResourceSpec()
                        ? resource.getNamedResourceSpec().getKind() + "="
                                + resource.getNamedResourceSpec().getValue()
                        : resource.getDiscreteResourceSpec().getKind() + "="
                                + resource.getDiscreteResourceSpec().getValue())
                .toList();
    }

    @Test
    void reportsLogDriversAndGenericResources() {
        NodeDescription description = describer(config()).describe();
        assertThat(description.getEngine().getPluginsList())
                .filteredOn(plugin -> plugin.getType().equals("Log"))
                .extracting(plugin -> plugin.getName())
                .containsExactly("json-file", "gelf");
        assertThat(generic(description)).containsExactly("gpu=a", "ssd=3");
        assertThat(description.getGivesFiles()).isTrue();
        assertThat(description.getSkepVersion()).isEqualTo("0.1.0");
        assertThat(description.getFeatureLevel()).isEqualTo(FeatureLevel.KNOWN);
    }

    @Test
    void prefersConfiguredResourcesOverEngineResources() {
        NodeDescriber describer =
                describer(config(GenericResource.named("gpu", "x"), GenericResource.named("gpu", "y")));
        assertThat(generic(describer.describe())).containsExactly("gpu=x", "gpu=y", "ssd=3");
    }

    @Test
    void reportsHostNetworking() {
        NodeConfig config = config();
        DriverRegistry drivers = new DriverRegistry(config);
        drivers.addHostNetworking(() -> List.of("port 80 is in use"));
        drivers.addHostNetworking(new HostNetworking() {
            @Override
            public List<String> warnings() {
                return List.of("nft is missing");
            }

            @Override
            public String publicKey() {
                return "key";
            }

            @Override
            public String obstacle() {
                return "no nft";
            }

            @Override
            public List<PublishedPort> portsTaken() {
                return List.of(new PublishedPort(PublishedPort.Protocol.UDP, 0, 53));
            }
        });
        NodeDescriber describer =
                new NodeDescriber(config, drivers, List::of, () -> true, List::of, HostVersion::getDefaultInstance);
        describer.set(new NodeAddresses(new Endpoint("0.0.0.0", 2377), new Endpoint("192.0.2.1", 2377), "127.0.0.7"));
        assertThat(describer.describe().getNetworking())
                .returns("127.0.0.7", org.skep.protocol.HostNetworking::getDataAddress)
                .returns("key", org.skep.protocol.HostNetworking::getPublicKey)
                .returns("no nft", org.skep.protocol.HostNetworking::getObstacle)
                .returns(53, networking -> networking.getPortsTaken(0).getPublishedPort())
                .returns(
                        List.of("nft is missing", "port 80 is in use"),
                        networking -> List.copyOf(networking.getWarningsList()));
    }

    @Test
    void providesTemplateValues() {
        NodeDescriber describer = describer(config());
        describer.describe();
        assertThat(describer.templateValues()).isEqualTo(new TaskTemplates.NodeFields("host1", "linux", "s390x"));
    }

    @Test
    void listsImagesEveryFiveMinutes() {
        Engine engine = new Engine();
        DriverRegistry drivers = new DriverRegistry(config());
        drivers.setRuntime(engine);
        AtomicReference<Instant> now = new AtomicReference<>(Instant.EPOCH);
        NodeDescriber describer = new NodeDescriber(
                config(), drivers, List::of, () -> true, List::of, HostVersion::getDefaultInstance, now::get);
        assertThat(describer.describe().getLocalImagesList()).containsExactly("app:1");

        engine.images = Set.of("app:2");
        now.set(Instant.EPOCH.plusSeconds(299));
        assertThat(describer.describe().getLocalImagesList()).containsExactly("app:1");

        now.set(Instant.EPOCH.plusSeconds(300));
        assertThat(describer.describe().getLocalImagesList()).containsExactly("app:2");
    }

    private static final class Engine implements NodeRuntime, RuntimeDriver {
        private Set<String> images = Set.of("app:1");

        @Override
        public Set<String> localImages() {
            return images;
        }

        @Override
        public String name() {
            return "docker";
        }

        @Override
        public RuntimeDriver driver() {
            return this;
        }

        @Override
        public RuntimeInfo info() {
            return new RuntimeInfo(
                    "27",
                    "linux",
                    "s390x",
                    1,
                    1,
                    List.of("json-file", "gelf"),
                    List.of(GenericResource.named("gpu", "a"), GenericResource.discrete("ssd", 3)));
        }

        @Override
        public TaskController controller(TaskDescription task) {
            throw new AssertionError();
        }

        @Override
        public void retain(Set<String> taskIds) {
            throw new AssertionError();
        }
    }
}
