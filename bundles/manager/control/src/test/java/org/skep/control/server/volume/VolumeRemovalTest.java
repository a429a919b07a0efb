package org.skep.control.server.volume;

import static org.assertj.core.api.Assertions.assertThat;
import static org.skep.control.server.ManagerFixture.assertRefused;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.skep.api.SkepException;
import org.skep.control.server.ManagerFixture;
import org.skep.protocol.Annotations;
import org.skep.protocol.Driver;
import org.skep.protocol.Mount;
import org.skep.protocol.Service;
import org.skep.protocol.ServiceSpec;
import org.skep.protocol.TaskState;
import org.skep.protocol.Volume;
import org.skep.protocol.VolumeSpec;
import org.skep.protocol.control.RemoveVolumeRequest;
import org.skep.protocol.reach.FromNode;
import org.skep.protocol.reach.ReachRequest;
import org.skep.protocol.reach.ToNode;
import org.skep.protocol.reach.VolumeAnswer;
import org.skep.protocol.reach.VolumeDeletion;
import org.skep.protocol.session.MessageSink;
import org.skep.protocol.session.NodeRequestBroker;

/** Tests that removing a volume deletes its data on the nodes. */
class VolumeRemovalTest {

    private final ManagerFixture manager = ManagerFixture.leading();
    private final VolumeOperations volumes = new VolumeOperations(manager.access, manager.drivers);
    private final Nodes nodes = new Nodes();

    /** Nodes that respond immediately or are unreachable. */
    private static final class Nodes implements NodeRequestBroker {
        private final Map<String, VolumeAnswer> answers = new HashMap<>();
        private final List<VolumeDeletion> requests = new ArrayList<>();

        @Override
        public MessageSink<ToNode> ask(String nodeId, ReachRequest request, MessageSink<FromNode> to) {
            requests.add(request.getVolume());
            VolumeAnswer answer = answers.get(nodeId);
            if (answer == null) {
                to.fail(SkepException.state("NODE_UNREACHABLE", "node " + nodeId + " is down", ""));
            } else {
                to.take(FromNode.newBuilder().setVolume(answer).build());
                to.end();
            }
            return new Listener();
        }
    }

    private static final class Listener implements MessageSink<ToNode> {
        @Override
        public CompletionStage<Void> take(ToNode message) {
            return CompletableFuture.completedStage(null);
        }

        @Override
        public void end() {
            // The response has already been sent.
        }

        @Override
        public void fail(RuntimeException why) {
            throw why;
        }
    }

    @BeforeEach
    void swarm() {
        manager.access.bindBroker(nodes);
        manager.givenNode("n1", "alpha");
        manager.givenNode("n2", "beta");
        manager.store.write(tx -> tx.create(Volume.newBuilder()
                .setId("v1")
                .setSpec(VolumeSpec.newBuilder()
                        .setAnnotations(Annotations.newBuilder().setName("data"))
                        .setDriver(Driver.newBuilder().setName("local").putOptions("type", "tmpfs")))
                .build()));
    }

    @Test
    void everyNodeDeletesItsData() {
        nodes.answers.put("n1", VolumeAnswer.getDefaultInstance());
        nodes.answers.put("n2", VolumeAnswer.getDefaultInstance());
        assertThat(volumes.remove(RemoveVolumeRequest.newBuilder()
                                .setReference("data")
                                .build())
                        .getLeftList())
                .isEmpty();
        assertThat(volumes.list()).isEmpty();
        assertThat(nodes.requests)
                .hasSize(2)
                .containsOnly(VolumeDeletion.newBuilder()
                        .setName("data")
                        .setDriver("local")
                        .putOptions("type", "tmpfs")
                        .build());
    }

    @ParameterizedTest
    @CsvSource({
        "data-{{.Task.Slot}}, 0, data-12, true",
        "{{.Service.Name}}1{{.Task.Slot}}, 0, db12, true",
        "data-{{.Node.Hostname}}, 0, data-alpha, true",
        "data-{{.Task.Slot}}, 2, data-2, true",
        "data {{- .Task.Slot}}, 2, data2, true",
        "data-{{.Task.Slot}}, 2, data-3, false",
        "data-{{.Task.Slot}}, 0, data-old, false"
    })
    void serviceWithoutTasksKeepsItsTemplatedVolumes(String template, int replicas, String name, boolean kept) {
        ServiceSpec.Builder spec = ManagerFixture.spec("db").toBuilder();
        spec.getReplicatedBuilder().setReplicas(replicas);
        spec.getTaskBuilder()
                .getContainerBuilder()
                .addMountsBuilder()
                .setType(Mount.Type.VOLUME)
                .setSource(template);
        Volume.Builder volume = Volume.newBuilder().setId("v2");
        volume.getSpecBuilder().getAnnotationsBuilder().setName(name);
        volume.addLocationsBuilder().setNodeId("n1");
        manager.store.write(tx -> {
            tx.create(Service.newBuilder().setId("s").setSpec(spec).build());
            tx.create(volume.build());
        });

        if (kept) {
            assertRefused(
                    "IN_USE",
                    "in use by service db",
                    () -> volumes.remove(
                            RemoveVolumeRequest.newBuilder().setReference(name).build()));
        } else {
            volumes.remove(RemoveVolumeRequest.newBuilder().setReference(name).build());
        }

        assertThat(manager.store.view().volumes().named(name).isPresent()).isEqualTo(kept);
    }

    @Test
    void reportsDataLeftOnNodes() {
        nodes.answers.put(
                "n1", VolumeAnswer.newBuilder().setProblem("permission denied").build());
        assertThat(volumes.remove(RemoveVolumeRequest.newBuilder()
                                .setReference("data")
                                .build())
                        .getLeftList())
                .containsExactly("alpha: permission denied", "node n2 is down");
        assertThat(volumes.list()).isEmpty();
    }

    @Test
    void stoppingTaskBlocksRemoval() {
        manager.givenTask(ManagerFixture.task("t1", "s", "web", 1, TaskState.SHUTDOWN));
        nodes.answers.put("n1", VolumeAnswer.getDefaultInstance());
        nodes.answers.put("n2", VolumeAnswer.newBuilder().addTaskIds("t1").build());
        assertRefused(
                "IN_USE_BRIEFLY",
                "until web.1.t1 has ended",
                () -> volumes.remove(
                        RemoveVolumeRequest.newBuilder().setReference("data").build()));
        assertThat(volumes.list()).hasSize(1);
    }
}
