package org.skep.allocator;

import static org.assertj.core.api.Assertions.assertThat;
import static org.skep.allocator.AllocatorFixture.port;
import static org.skep.allocator.AllocatorFixture.publishing;
import static org.skep.allocator.AllocatorFixture.taskSpecOn;

import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.skep.api.SkepException;
import org.skep.api.network.Cidr;
import org.skep.protocol.IPAMConfig;
import org.skep.protocol.PortConfig;
import org.skep.protocol.Service;
import org.skep.protocol.Task;
import org.skep.protocol.TaskState;
import org.skep.store.Kind;

/** Checks invariants of address and port allocation under random sequences of changes. */
@Tag("seeded")
@Tag("slow")
class AddressPropertiesTest {

    private static final List<String> NETWORKS = List.of("small", "large");

    static LongStream seeds() {
        long first = Long.getLong("skep.seed", 1);
        return LongStream.range(first, first + Integer.getInteger("skep.sequences", 300));
    }

    @ParameterizedTest(name = "seed {0}")
    @MethodSource("seeds")
    void neverAllocatesAddressTwiceAndReleasesAll(long seed) {
        SplittableRandom random = new SplittableRandom(seed);
        List<Integer> script = Stream.generate(() -> random.nextInt(10_000))
                .limit(random.nextInt(81))
                .toList();
        int batchSize = 1 + random.nextInt(9);
        AllocatorFixture swarm = new AllocatorFixture(3);
        swarm.network("ingress", spec -> spec.setIngress(true));
        createNetworks(swarm);
        for (int i = 0; i < script.size(); i++) {
            swarm.delayEvents(i % batchSize != 0);
            applyAction(swarm, script.get(i));
            swarm.holders();
            assertNoPortIsPublishedTwice(swarm);
        }
        swarm.delayEvents(false);

        createNetworks(swarm);
        swarm.view().tasks().all().forEach(task -> swarm.end(task.getId()));
        swarm.view().services().all().forEach(service -> swarm.remove(Kind.SERVICE, service.getId()));
        swarm.advance(Duration.ofMinutes(1));
        assertThat(Set.copyOf(swarm.holders().values())).containsExactlyInAnyOrder("node1", "node2", "node3");
        // Subtract the gateway, the service's VIP and the addresses of at most two nodes.
        assertThat(countTasksThatFit(swarm, "small")).isEqualTo(6 - 1 - 1 - 2);
        assertThat(countTasksThatFit(swarm, "large")).isEqualTo(30 - 1 - 1 - 3 - containerRangeSize(swarm, "large"));
    }

    private static void createNetworks(AllocatorFixture swarm) {
        if (swarm.view().networks().get("small").isEmpty()) {
            swarm.network("small", "10.200.0.0/29");
        }
        if (swarm.view().networks().get("large").isEmpty()) {
            swarm.network(
                    "large",
                    spec -> spec.setAttachable(true)
                            .setIpv6Enabled(true)
                            .getIpamBuilder()
                            .addConfigs(IPAMConfig.newBuilder().setSubnet("10.200.1.0/27")));
        }
    }

    private static int containerRangeSize(AllocatorFixture swarm, String network) {
        return swarm.ranges(network).stream()
                .flatMap(range -> Cidr.parse(range).stream())
                .filter(range -> range.bits() == Cidr.IPV4_BITS)
                .mapToInt(range -> 1 << range.bits() - range.prefix())
                .sum();
    }

    /** Returns how many tasks of one service can be allocated on the network. */
    private static long countTasksThatFit(AllocatorFixture swarm, String network) {
        swarm.service("filling-" + network, network);
        return swarm.tasks("filling-" + network, 30).stream()
                .filter(swarm::isAllocated)
                .count();
    }

    private static void applyAction(AllocatorFixture swarm, int action) {
        int target = action / 10;
        String service = "service" + target % 4;
        List<Task> tasks = swarm.view().tasks().all().stream()
                .filter(task -> task.getStatus().getState().getNumber() <= TaskState.RUNNING_VALUE)
                .toList();
        Task task = tasks.isEmpty() ? null : tasks.get(target % tasks.size());
        boolean known = swarm.view().services().get(service).isPresent();
        switch (action % 10) {
            case 0, 1 -> change(swarm, service, target);
            case 2, 3 -> {
                if (known) {
                    swarm.tasks(service, 1 + target % 4);
                }
            }
            case 4, 5 -> {
                if (task != null && task.getStatus().getState() == TaskState.PENDING) {
                    swarm.assign(task.getId(), "node" + (1 + target % 3));
                }
            }
            case 6 -> {
                if (task != null) {
                    swarm.end(task.getId());
                }
            }
            case 7 -> {
                if (task != null) {
                    swarm.remove(Kind.TASK, task.getId());
                }
            }
            case 8 -> {
                if (target % 3 == 0) {
                    removeUnused(swarm, NETWORKS.get(target % 2));
                } else if (known) {
                    swarm.remove(Kind.SERVICE, service);
                }
            }
            default -> disruptLeader(swarm, target % 4);
        }
    }

    private static void change(AllocatorFixture swarm, String id, int variant) {
        String[] networks = NETWORKS.stream()
                .filter(network -> (variant / 4 & (1 + NETWORKS.indexOf(network))) != 0)
                .filter(network -> swarm.view().networks().get(network).isPresent())
                .toArray(String[]::new);
        Service.Builder service = swarm.view()
                .services()
                .get(id)
                .map(Service::toBuilder)
                .orElseGet(() -> Service.newBuilder().setId(id));
        publishing(port(variant % 5 == 0 ? 30_000 + variant % 2 : 0, 80)).accept(service.getSpecBuilder());
        service.getSpecBuilder()
                .setTask(taskSpecOn(networks))
                .getAnnotationsBuilder()
                .setName(id);
        if (variant % 7 == 0) {
            service.getSpecBuilder().getTaskBuilder().getNetworksBuilderList().stream()
                    .filter(network -> network.getTarget().equals("large"))
                    .forEach(network -> network.addAddresses("10.200.1." + (2 + variant % 3)));
        }
        swarm.write(service.build());
    }

    /** Removes the network if it is unused, as the Control API does. */
    private static void removeUnused(AllocatorFixture swarm, String network) {
        boolean used = swarm.view().services().all().stream()
                        .flatMap(service -> service.getSpec().getTask().getNetworksList().stream())
                        .anyMatch(config -> config.getTarget().equals(network))
                || swarm.view().tasks().all().stream()
                        .filter(task -> task.getStatus().getState().getNumber() <= TaskState.RUNNING_VALUE)
                        .flatMap(task -> task.getSpec().getNetworksList().stream())
                        .anyMatch(config -> config.getTarget().equals(network));
        if (!used) {
            swarm.remove(Kind.NETWORK, network);
        }
    }

    private static void disruptLeader(AllocatorFixture swarm, int variant) {
        if (variant == 0) {
            swarm.store.failWrites(SkepException.resource("LOG_UNWRITABLE", "no space left", "", null));
            swarm.loops.settle();
            swarm.store.failWrites(null);
            swarm.advance(Duration.ofSeconds(1));
            return;
        }
        swarm.stopLeader();
        if (variant == 1) {
            // A leader of the first release drops unknown fields from services.
            for (Service service : swarm.view().services().all()) {
                Service.Builder changed = service.toBuilder();
                changed.getEndpointBuilder().clearPorts().clearVirtualIps();
                swarm.write(changed.build());
            }
        }
        swarm.startLeader();
    }

    private static void assertNoPortIsPublishedTwice(AllocatorFixture swarm) {
        assertThat(swarm.view().services().all().stream()
                        .flatMap(service -> service.getEndpoint().getPortsList().stream())
                        .map(PortConfig::getPublishedPort))
                .doesNotHaveDuplicates();
    }
}
