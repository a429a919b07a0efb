package org.skep.volumes.move;

import static org.assertj.core.api.Assertions.assertThat;
import static org.skep.control.server.ManagerFixture.assertRefused;

import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.time.Instant;
import java.util.EnumSet;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.osgi.service.component.ComponentConstants;
import org.skep.api.ErrorCodes;
import org.skep.api.SkepException;
import org.skep.api.check.Finding;
import org.skep.control.server.ManagerFixture;
import org.skep.control.server.volume.VolumeLockExpiry;
import org.skep.control.server.volume.VolumeOperations;
import org.skep.control.server.volume.VolumeSearch;
import org.skep.control.server.volume.VolumeSurvey;
import org.skep.protocol.FeatureLevel;
import org.skep.protocol.Mount;
import org.skep.protocol.Node;
import org.skep.protocol.NodeStatus;
import org.skep.protocol.Service;
import org.skep.protocol.ServiceSpec;
import org.skep.protocol.Task;
import org.skep.protocol.TaskState;
import org.skep.protocol.Volume;
import org.skep.protocol.VolumeLocations;
import org.skep.protocol.control.FindVolumeCopiesRequest;
import org.skep.protocol.control.RemoveVolumeRequest;
import org.skep.protocol.control.UpdateVolumeRequest;
import org.skep.protocol.control.VolumeRemoval;
import org.skep.protocol.session.Inbox;
import org.skep.protocol.volume.VolumeLocation;
import org.skep.protocol.volume.VolumeMove;
import org.skep.rules.volume.OldCopies;
import org.skep.rules.volume.VolumeLease;
import org.skep.rules.volume.VolumeSummary;
import org.skep.store.Change;
import org.skep.store.Kind;
import org.skep.store.Store;
import org.skep.store.loop.StoreLoop;
import org.skep.store.testing.ManualLoops;
import org.skep.store.testing.TestStore;
import org.skep.volumes.oldcopy.UnusedDataCheck;

/** Tests the leader's work on the data of a volume: the search, moves and locks. A task appends to the volume. */
class VolumeDataTest {
    private static final class Swarm {
        final ManagerFixture manager = ManagerFixture.leading();
        final TestStore store = manager.store;
        final ManualLoops loops = new ManualLoops();
        final FakeVolumeNodes nodes = new FakeVolumeNodes();
        final VolumeOperations volumes = new VolumeOperations(manager.access, manager.drivers);
        final VolumeMoveOperations moves = new VolumeMoveOperations(manager.access);
        String acknowledged = "rows";

        Swarm() {
            manager.access.bindBroker(nodes);
            for (String id : List.of("a", "b")) {
                Node.Builder node = manager.givenNode(id, "host-" + id).toBuilder();
                node.getDescriptionBuilder().setFeatureLevel(FeatureLevel.KNOWN);
                store.write(tx -> tx.update(node.build()));
            }
            ServiceSpec.Builder spec = ManagerFixture.spec("db").toBuilder();
            spec.getTaskBuilder()
                    .getContainerBuilder()
                    .addMountsBuilder()
                    .setType(Mount.Type.VOLUME)
                    .setSource("data");
            store.write(tx -> {
                tx.create(Service.newBuilder().setId("s").setSpec(spec).build());
                VolumeOperations.createMounted(ServiceSpec.getDefaultInstance(), spec.build(), tx);
            });
            nodes.content.put("a", acknowledged);
            manager.givenTask(ManagerFixture.task("t", "s", "db", 1, TaskState.RUNNING)
                    .setNodeId("a")
                    .setSpec(spec.getTask()));
            nodes.onStep = node -> writeRow();
        }

        Swarm searched() throws InterruptedException {
            new VolumeSearch(store, nodes).resync(store.view());
            return this;
        }

        Volume volume() {
            return store.view().volumes().named("data").orElseThrow();
        }

        Task task() {
            return store.view().tasks().get("t").orElseThrow();
        }

        void writeRow() {
            if (task().getStatus().getState() == TaskState.RUNNING) {
                acknowledged += ".";
                nodes.content.merge(task().getNodeId(), ".", String::concat);
            }
        }

        /** Does the work of the orchestrator, the scheduler and the agents. */
        void reconcileTask() {
            writeRow();
            Task.Builder task = task().toBuilder()
                    .setNodeId(VolumeLocations.current(volume()).get(0).getNodeId());
            task.getStatusBuilder()
                    .setState(volume().getLock().getStopsTasks() ? TaskState.SHUTDOWN : TaskState.RUNNING);
            store.write(tx -> tx.update(task.build()));
        }

        /** @param onStep runs before and after each write of the leader */
        Store leader(Runnable onStep) {
            return (Store) Proxy.newProxyInstance(
                    getClass().getClassLoader(), new Class<?>[] {Store.class}, (proxy, method, arguments) -> {
                        boolean write = method.getName().equals("update");
                        if (write) {
                            onStep.run();
                        }
                        try {
                            Object result = method.invoke(store, arguments);
                            if (write) {
                                reconcileTask();
                                onStep.run();
                            }
                            return result;
                        } catch (InvocationTargetException e) {
                            throw e.getCause();
                        }
                    });
        }

        void runMove(Runnable onWrite) {
            new VolumeMover(leader(onWrite), nodes, loops.open("moves"), Runnable::run).resync(store.view());
        }

        void survey() throws InterruptedException {
            new LeftoverCleaner(store, nodes, loops.clock()).run();
            new VolumeSurvey(store, nodes, loops.clock()).run();
        }

        /** Lets a healthy leader finish, and returns the node with the only copy. */
        String assertOneCompleteCopy() throws InterruptedException {
            nodes.onStep = node -> writeRow();
            runMove(() -> {});
            survey();
            assertThat(VolumeLease.isIdle(volume())).isTrue();
            assertThat(volume().getLocationsList())
                    .extracting(VolumeLocation::getState)
                    .containsExactly(VolumeLocation.State.CURRENT);
            String holder = volume().getLocations(0).getNodeId();
            assertThat(nodes.content).isEqualTo(Map.of(holder, acknowledged));
            assertThat(nodes.staged).isEmpty();
            assertThat(task().getStatus().getState()).isEqualTo(TaskState.RUNNING);
            assertThat(volume().getMove().getPhase())
                    .isEqualTo(holder.equals("b") ? VolumeMove.Phase.COMPLETED : VolumeMove.Phase.FAILED);
            return holder;
        }
    }

    /** Fails from the given step on, or only at that step. */
    private static final class Fault implements Runnable {
        private final int step;
        private final boolean lasting;
        private int count;

        Fault(int step, boolean lasting) {
            this.step = step;
            this.lasting = lasting;
        }

        @Override
        public void run() {
            count++;
            if (count == step || lasting && happened()) {
                throw SkepException.state("CRASHED", "crashed at step " + step, "");
            }
        }

        boolean happened() {
            return count >= step;
        }
    }

    private final Swarm swarm = new Swarm();

    @ParameterizedTest
    @CsvSource({"a, true", "a, false", "b, true", "b, false", "leader, true", "leader, false"})
    @Tag("slow")
    void crashAtAnyStepLeavesOneCompleteCopy(String victim, boolean lasting) throws InterruptedException {
        int step = 0;
        for (boolean crashed = true; crashed; ) {
            Swarm run = new Swarm().searched();
            Fault fault = new Fault(++step, lasting);
            run.nodes.onStep = node -> {
                run.writeRow();
                if (node.equals(victim)) {
                    fault.run();
                }
            };
            run.moves.move("data", "host-b");

            run.runMove(victim.equals("leader") ? fault : () -> {});

            crashed = fault.happened();
            String holder = run.assertOneCompleteCopy();
            if (!crashed || victim.equals("leader") && lasting) {
                assertThat(holder).isEqualTo("b");
            }
        }
        assertThat(step).isGreaterThan(8);
    }

    /** The queries use a node's main connection, and the copy uses a second connection. */
    @ParameterizedTest
    @EnumSource(
            value = VolumeMove.Phase.class,
            names = {"QUEUED", "COPYING"})
    void waitsForNodesToConnectToNewLeader(VolumeMove.Phase phase) throws InterruptedException {
        swarm.searched().moves.move("data", "host-b");
        Iterator<String> unconnected = List.of("first", "second").iterator();
        swarm.nodes.onStep = node -> {
            if (swarm.volume().getMove().getPhase() == phase && unconnected.hasNext()) {
                throw SkepException.state("NODE_UNREACHABLE", unconnected.next() + " request failed", "");
            }
        };

        swarm.runMove(() -> {});

        assertThat(unconnected).isExhausted();
        assertThat(swarm.assertOneCompleteCopy()).isEqualTo("b");
    }

    @Test
    @Timeout(120)
    void stoppedBundleReleasesTasksAndContinuesTheMoveLater() throws Exception {
        swarm.searched().moves.move("data", "host-b");
        CompletableFuture<Void> lastCopy = new CompletableFuture<>();
        MoveController controller =
                new MoveController(swarm.leader(() -> {}), swarm.loops, (node, request, responses) -> {
                    if (request.getVolumeTransfer().getLast()) {
                        lastCopy.complete(null);
                        return new Inbox<>();
                    }
                    return swarm.nodes.ask(node, request, responses);
                });
        controller.start();
        swarm.loops.settle();
        lastCopy.get();
        assertThat(swarm.task().getStatus().getState()).isEqualTo(TaskState.SHUTDOWN);

        controller.close(ComponentConstants.DEACTIVATION_REASON_BUNDLE_STOPPED);

        assertThat(swarm.task().getStatus().getState()).isEqualTo(TaskState.RUNNING);
        assertThat(swarm.assertOneCompleteCopy()).isEqualTo("b");
    }

    @Test
    void givesUpOnUnreachableNode() throws InterruptedException {
        swarm.searched().moves.move("data", "host-b");
        swarm.nodes.onStep = node -> {
            throw SkepException.state("NODE_UNREACHABLE", "the node is not connected", "");
        };

        swarm.runMove(() -> {});

        assertThat(swarm.assertOneCompleteCopy()).isEqualTo("a");
    }

    @Test
    void rejectsInvalidMoves() throws InterruptedException {
        assertRefused("VOLUME_UNCHANGED", "no node has current data", () -> swarm.moves.move("data", "host-b"));
        swarm.searched();
        assertRefused("NOT_FOUND", "no such node: nosuch", () -> swarm.moves.move("data", "nosuch"));
        assertThat(swarm.moves.move("data", "host-a")).isEmpty();
        try (VolumeLease lease = VolumeLease.acquire(swarm.store, swarm.volume().getId(), "backup")) {
            lease.keepAlive();
            assertRefused("VOLUME_BUSY", "a backup is in progress", () -> swarm.moves.move("data", "host-b"));
        }
        swarm.moves.move("data", "host-b");
        assertRefused("VOLUME_BUSY", "a move is in progress", () -> swarm.moves.move("data", "host-b"));
        assertRefused(
                "VOLUME_BUSY",
                "a move is in progress",
                () -> swarm.volumes.remove(
                        RemoveVolumeRequest.newBuilder().setReference("data").build()));
    }

    @Test
    void neverOverwritesOtherData() throws InterruptedException {
        swarm.searched().nodes.content.put("b", "other");
        swarm.moves.move("data", "host-b");

        swarm.runMove(() -> {});
        swarm.survey();

        assertThat(swarm.volume().getMove().getError()).contains("node host-b already has other data");
        assertThat(swarm.nodes.content).isEqualTo(Map.of("a", swarm.acknowledged, "b", "other"));
    }

    @Test
    void refusesMoveBetweenNodesThatShareAnEngine() throws InterruptedException {
        swarm.searched().nodes.shareEngine = true;
        swarm.nodes.onStep = node -> {};
        swarm.nodes.content.put("a", "");
        swarm.moves.move("data", "host-b");

        new VolumeMover(swarm.store, swarm.nodes, swarm.loops.open("moves"), Runnable::run).resync(swarm.store.view());

        assertThat(swarm.volume().getMove().getError()).contains("share the directory of volume data");
        assertThat(swarm.volume().getLocationsList()).hasSize(1);
    }

    @Test
    void keepsLeftoverThatIsTheCurrentData() throws InterruptedException {
        swarm.searched().nodes.shareEngine = true;
        swarm.store.write(tx -> tx.update(VolumeLocations.with(
                swarm.volume(), tx.nodes().get("b").orElseThrow(), VolumeLocation.State.INCOMPLETE)));

        swarm.survey();

        assertThat(swarm.nodes.content).isEqualTo(Map.of("a", swarm.acknowledged));
        assertThat(swarm.volume().getLocationsList()).hasSize(1);
    }

    @Test
    void keepsExternalSourceUntilVolumeMovesBack() throws InterruptedException {
        swarm.nodes.external.add("a");
        swarm.searched().moves.move("data", "host-b");
        swarm.runMove(() -> {});

        assertThat(swarm.nodes.content).containsKeys("a", "b");
        assertThat(new VolumeSummary(swarm.volume()).status()).isEqualTo("outdated data on host-a");

        swarm.moves.move("data", "host-a");
        swarm.runMove(() -> {});

        assertThat(swarm.nodes.content).isEqualTo(Map.of("a", swarm.acknowledged));
    }

    @Test
    void drainDoesNotOverwriteKeptExternalSource() throws InterruptedException {
        swarm.nodes.external.add("a");
        swarm.searched().moves.move("data", "host-b");
        swarm.runMove(() -> {});
        String kept = swarm.nodes.content.get("a");
        Volume.Builder draining = swarm.volume().toBuilder()
                .setMove(VolumeMove.newBuilder()
                        .setId("m")
                        .setFromNodeId("b")
                        .setToNodeId("a")
                        .setDrain(true));
        swarm.store.write(tx -> tx.update(draining.build()));

        swarm.runMove(() -> {});

        assertThat(swarm.nodes.setAside).containsExactly(kept);
        assertThat(swarm.nodes.content).containsEntry("b", swarm.acknowledged);
    }

    @Test
    void lockExpiresUnlessRenewed() throws InterruptedException {
        swarm.searched();
        try (StoreLoop expiry = new StoreLoop(
                swarm.loops.open("locks"), swarm.store, EnumSet.of(Kind.VOLUME), new VolumeLockExpiry(swarm.store))) {
            VolumeLease lease =
                    VolumeLease.acquire(swarm.leader(() -> {}), swarm.volume().getId(), "backup");
            swarm.loops.advance(VolumeLease.TIMEOUT.minusSeconds(1));
            lease.stopTasks();
            swarm.loops.advance(VolumeLease.TIMEOUT.minusSeconds(1));
            assertThat(swarm.volume().getLock().getStopsTasks())
                    .as("at %s", expiry.now())
                    .isTrue();

            swarm.loops.advance(Duration.ofSeconds(1));

            assertThat(swarm.volume().hasLock()).isFalse();
            assertRefused("VOLUME_LOCK_LOST", "the backup stalled", () -> lease.update(volume -> volume));
        }
    }

    @Test
    void choosesWhichDataTasksUse() throws InterruptedException {
        swarm.searched();
        UpdateVolumeRequest.Builder request = UpdateVolumeRequest.newBuilder().setReference("data");
        assertRefused(
                "IN_USE",
                "task db.1",
                () -> swarm.volumes.update(request.setStartEmpty(true).build()));
        assertRefused(
                "VOLUME_UNCHANGED",
                "host-b has no data",
                () -> swarm.volumes.update(request.setUseNode("host-b").build()));
        swarm.store.write(tx -> tx.delete(Kind.TASK, "t"));
        swarm.nodes.onStep = node -> {};

        assertThat(new VolumeSummary(
                                swarm.volumes.update(request.setStartEmpty(true).build()))
                        .status())
                .isEqualTo("outdated data on host-a");
        assertThat(new VolumeSummary(swarm.volumes.update(
                                request.setUseNode("host-a").build()))
                        .nodes())
                .containsExactly("host-a");
    }

    @Test
    void findsDataOfHostThatJoinedAgain() throws InterruptedException {
        swarm.searched().nodes.onStep = node -> {};
        Node old = swarm.store.view().nodes().get("a").orElseThrow();
        swarm.store.write(tx -> tx.delete(Kind.NODE, "a"));
        swarm.store.write(
                tx -> tx.create(old.toBuilder().clearMeta().setId("again").build()));
        swarm.nodes.content.put("again", "rows");

        swarm.survey();
        swarm.survey();

        assertThat(VolumeLocations.current(swarm.volume()))
                .extracting(VolumeLocation::getNodeId)
                .containsExactly("again");
        assertThat(new VolumeSummary(swarm.volume()).sizeBytes()).contains(4L);
    }

    @Test
    void followsTheIdOfAHostInsteadOfItsName() throws InterruptedException {
        swarm.searched().nodes.onStep = node -> {};
        Node.Builder host = swarm.store.view().nodes().get("a").orElseThrow().toBuilder();
        host.getDescriptionBuilder().setHostId("first");
        swarm.store.write(tx -> tx.update(host.build()));
        swarm.survey();
        swarm.store.write(tx -> tx.delete(Kind.NODE, "a"));

        host.clearMeta().setId("namesake").getDescriptionBuilder().setHostId("second");
        swarm.store.write(tx -> tx.create(host.build()));
        swarm.nodes.content.put("namesake", "other rows");
        swarm.survey();
        assertThat(VolumeLocations.current(swarm.volume()))
                .extracting(VolumeLocation::getNodeId)
                .containsExactly("a");

        host.setId("renamed").getDescriptionBuilder().setHostId("first").setHostname("new-name");
        swarm.store.write(tx -> tx.create(host.build()));
        swarm.nodes.content.put("renamed", "rows");
        swarm.survey();
        assertThat(VolumeLocations.current(swarm.volume()))
                .extracting(VolumeLocation::getNodeId)
                .containsExactly("renamed");
    }

    @Test
    void deletesExternalVolumesOnlyOnConfirmedNodes() {
        swarm.nodes.onStep = node -> {};
        swarm.nodes.content.put("b", "other");
        swarm.nodes.external.addAll(List.of("a", "b"));
        swarm.store.write(tx -> {
            tx.delete(Kind.TASK, "t");
            tx.delete(Kind.SERVICE, "s");
        });

        swarm.volumes.remove(RemoveVolumeRequest.newBuilder()
                .setReference("data")
                .addExternalNodeIds("a")
                .build());

        assertThat(swarm.nodes.content).containsOnlyKeys("b");
    }

    @Test
    void marksKeptSourceAndKeepsItsLaterChanges() throws InterruptedException {
        swarm.nodes.external.add("a");
        swarm.searched().moves.move("data", "host-b");
        swarm.runMove(() -> {});
        assertThat(swarm.nodes.markers.get("a").hasOutdatedAt()).isTrue();

        swarm.nodes.content.put("a", "written by docker run");
        swarm.nodes.modifiedAt = Instant.EPOCH.plusSeconds(1);
        swarm.moves.move("data", "host-a");
        swarm.runMove(() -> {});

        assertThat(swarm.nodes.setAside).containsExactly("written by docker run");
        assertThat(swarm.nodes.content).containsOnly(Map.entry("a", swarm.acknowledged));
    }

    @Test
    void moveUsesTheConstraintsOfTheService() throws InterruptedException {
        swarm.searched();
        Service unconstrained = swarm.store.view().services().get("s").orElseThrow();
        Service.Builder pinned = unconstrained.toBuilder();
        pinned.getSpecBuilder().getTaskBuilder().getPlacementBuilder().addConstraints("node.hostname==host-a");
        swarm.store.write(tx -> tx.update(pinned.build()));
        swarm.nodes.content.put("b", "other");
        assertRefused("VOLUME_UNCHANGED", "constraints not satisfied", () -> swarm.moves.move("data", "host-b"));
        assertRefused(
                "VOLUME_UNCHANGED",
                "constraints not satisfied",
                () -> swarm.volumes.update(UpdateVolumeRequest.newBuilder()
                        .setReference("data")
                        .setUseNode("host-b")
                        .build()));

        swarm.store.write(tx -> {
            tx.update(tx.services().get("s").orElseThrow().toBuilder()
                    .setSpec(unconstrained.getSpec())
                    .build());
            tx.update(
                    swarm.task().toBuilder().setSpec(pinned.getSpec().getTask()).build());
        });
        assertThat(swarm.moves.move("data", "host-b")).hasSize(1);
    }

    @Test
    void moveBesideOtherContainerStopsNoTask() throws InterruptedException {
        swarm.searched().nodes.withOtherContainer.add("a");

        swarm.moves.move("data", "host-b");
        swarm.runMove(() -> assertThat(swarm.volume().getLock().getStopsTasks()).isFalse());

        assertThat(swarm.volume().getMove().getError()).contains("in use by container psql");
    }

    @Test
    void nameDoesNotMatchTheStartOfAnId() {
        assertRefused(
                "NOT_FOUND",
                "no such volume",
                () -> swarm.volumes.remove(RemoveVolumeRequest.newBuilder()
                        .setReference(swarm.volume().getId().substring(0, 2))
                        .build()));
    }

    @Test
    void searchesANodeThatWasDownWhenItReturns() throws InterruptedException {
        swarm.nodes.onStep = node -> {};
        swarm.nodes.content.put("b", "other");
        Node ready = swarm.store.view().nodes().get("b").orElseThrow();
        Node.Builder down = ready.toBuilder();
        down.getStatusBuilder().setState(NodeStatus.State.DOWN);
        swarm.store.write(tx -> tx.update(down.build()));
        assertThat(swarm.searched().volume().getLocationsList()).hasSize(1);

        swarm.store.write(tx -> tx.update(tx.nodes().get("b").orElseThrow().toBuilder()
                .setStatus(ready.getStatus())
                .build()));
        new VolumeSearch(swarm.store, swarm.nodes)
                .changed(swarm.store.view(), List.of(new Change(Kind.NODE, "b", down.build(), ready)));

        assertThat(swarm.volume().getUnsearchedNodeIdsList()).isEmpty();
        assertThat(VolumeLocations.current(swarm.volume()))
                .extracting(VolumeLocation::getNodeId)
                .containsExactly("a");
        assertThat(new UnusedDataCheck(swarm.manager.access).run())
                .extracting(Finding::fix)
                .containsExactly("To use that data, run \"volume update data --use-node host-b\". Otherwise, "
                        + OldCopies.COMMANDS + ".");
    }

    @Test
    void findsCopiesThatAreNotRecorded() throws InterruptedException {
        swarm.searched().nodes.onStep = node -> {};
        swarm.nodes.content.put("b", "other");
        FindVolumeCopiesRequest.Builder request =
                FindVolumeCopiesRequest.newBuilder().addVolumeIds(swarm.volume().getId());

        assertThat(swarm.volumes.findCopies(request.build()).get(0).getLocationsList())
                .extracting(copy -> copy.getHostname() + " " + copy.getState() + " "
                        + copy.getData().getSizeBytes())
                .containsExactly("host-a CURRENT " + swarm.acknowledged.length(), "host-b OUTDATED 5");
        assertThat(swarm.volumes.findCopies(request.setOnlyUnused(true).build()))
                .isEmpty();
    }

    @Test
    void removalOfOneCopyKeepsTheVolumeForTheOtherCopy() throws InterruptedException {
        swarm.searched().nodes.content.put("b", "other");
        swarm.store.write(tx -> {
            tx.update(swarm.task().toBuilder().clearSpec().clearStatus().build());
            tx.delete(Kind.SERVICE, "s");
            tx.update(swarm.volume().toBuilder()
                    .addLocations(VolumeLocation.newBuilder().setNodeId("b"))
                    .build());
        });
        RemoveVolumeRequest.Builder request =
                RemoveVolumeRequest.newBuilder().setReference("data").setKeepUnlisted(true);
        request.getListedBuilder().addNodeIds("a");

        assertThat(swarm.volumes.remove(request.build()).getKeptOnList()).containsExactly("host-b");

        assertThat(swarm.nodes.content).containsOnlyKeys("b");
        assertThat(swarm.volume().getLocationsList())
                .extracting(VolumeLocation::getNodeId)
                .containsExactly("b");
    }

    @Test
    void removalKeepsDataThatThePromptDidNotList() throws InterruptedException {
        swarm.searched().nodes.content.put("b", "other");
        swarm.store.write(tx -> {
            tx.delete(Kind.TASK, "t");
            tx.delete(Kind.SERVICE, "s");
        });
        RemoveVolumeRequest request = RemoveVolumeRequest.newBuilder()
                .setReference("data")
                .setListed(RemoveVolumeRequest.ListedCopies.newBuilder().addNodeIds("a"))
                .build();
        AtomicBoolean slow = new AtomicBoolean();
        swarm.nodes.onStep = node -> {
            if (node.equals("b") && slow.getAndSet(false)) {
                throw SkepException.state(ErrorCodes.UNREACHABLE, "timed out", "");
            }
        };

        assertRefused(
                "VOLUME_UNCHANGED", "node host-b has data that was not listed", () -> swarm.volumes.remove(request));
        assertThat(swarm.nodes.content).containsOnlyKeys("a", "b");

        slow.set(true);
        VolumeRemoval removal = swarm.volumes.remove(request);
        assertThat(removal.getDeletedOnList()).containsExactly("host-a");
        assertThat(removal.getLeftList()).containsExactly("node host-b did not report its data");
        assertThat(swarm.nodes.content).containsOnlyKeys("b");

        slow.set(false);
        RemoveVolumeRequest.Builder again = RemoveVolumeRequest.newBuilder().setReference("data");
        assertRefused("NOT_FOUND", "data", () -> swarm.volumes.remove(again.build()));
        assertThat(swarm.volumes.remove(again.setLeftovers(true).build()).getDeletedOnList())
                .containsExactly("host-b");
        assertThat(swarm.nodes.content).isEmpty();
        assertRefused("NOT_FOUND", "data", () -> swarm.volumes.remove(again.build()));
    }

    @Test
    void refusesMoveToNodeWithoutRoomForTheTask() throws InterruptedException {
        swarm.searched();
        Service.Builder large = swarm.store.view().services().get("s").orElseThrow().toBuilder();
        large.getSpecBuilder()
                .getTaskBuilder()
                .getResourcesBuilder()
                .getReservationsBuilder()
                .setMemoryBytes(1 << 30);
        swarm.store.write(tx -> tx.update(large.build()));

        assertRefused("VOLUME_UNCHANGED", "insufficient resources", () -> swarm.moves.move("data", "host-b"));
    }

    @Test
    void runningTaskIsNotSeparatedFromItsOtherVolume() throws InterruptedException {
        swarm.searched().nodes.content.put("b", "other");
        Volume.Builder logs = swarm.volume().toBuilder().clearMeta().setId("logs");
        logs.getSpecBuilder().getAnnotationsBuilder().setName("logs");
        Task.Builder task = swarm.task().toBuilder();
        task.getSpecBuilder()
                .getContainerBuilder()
                .addMountsBuilder()
                .setType(Mount.Type.VOLUME)
                .setSource("logs");
        swarm.store.write(tx -> {
            tx.create(logs.build());
            tx.update(task.build());
        });

        assertRefused(
                "VOLUME_UNCHANGED",
                "also needs volume logs",
                () -> swarm.volumes.update(UpdateVolumeRequest.newBuilder()
                        .setReference("data")
                        .setUseNode("host-b")
                        .build()));
    }
}
