package org.skep.volumes;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import org.skep.api.SkepException;
import org.skep.control.server.ManagerFixture;
import org.skep.control.server.service.ServiceOperations;
import org.skep.protocol.Mount;
import org.skep.protocol.Node;
import org.skep.protocol.NodeSpec;
import org.skep.protocol.Service;
import org.skep.protocol.ServiceSpec;
import org.skep.protocol.Task;
import org.skep.protocol.Volume;
import org.skep.protocol.VolumeLocations;
import org.skep.protocol.VolumeSummary;
import org.skep.protocol.control.RemoveVolumeRequest;
import org.skep.protocol.control.UpdateVolumeRequest;
import org.skep.protocol.revision.Requester;
import org.skep.protocol.volume.RelocatePolicy;
import org.skep.protocol.volume.SnapshotRetention;
import org.skep.protocol.volume.SnapshotSelection;
import org.skep.protocol.volume.VolumeBackupPolicy;
import org.skep.protocol.volume.VolumeBackupRequest;
import org.skep.store.View;

/**
 * Checks the rules for data against random sequences of commands and faults. A failure prints its seed and its steps.
 * {@code -Dskep.seed} sets the first seed, and {@code -Dskep.sequences} the number of sequences.
 */
class VolumeDataModelTest {

    private static final String VOLUME = SimulatedHosts.VOLUME;
    private static final int STEPS = 40;
    private static final int STORED_KEEP_LAST = 3;
    private static final Requester USER = Requester.newBuilder().setUser("test").build();

    @Test
    void noSequenceLosesDataOrUsesOutdatedDataSilently() {
        long first = Long.getLong("skep.seed", 1);
        Set<String> succeeded = ConcurrentHashMap.newKeySet();
        for (long seed = first; seed < first + Integer.getInteger("skep.sequences", 150); seed++) {
            Model model = new Model(new Random(seed), succeeded);
            try (model) {
                for (int step = 0; step < STEPS; step++) {
                    model.step();
                }
            } catch (AssertionError | RuntimeException e) {
                throw new AssertionError("seed " + seed + ":\n" + String.join("\n", model.log), e);
            }
        }
        assertThat(succeeded)
                .as("the commands that had an effect")
                .contains(
                        "deploy",
                        "remove",
                        "scale",
                        "drain",
                        "move",
                        "backup",
                        "retention",
                        "restore",
                        "start-empty",
                        "use-node",
                        "volume rm",
                        "swarm restore",
                        "force-new-cluster");
    }

    private static final class Model implements SimulatedHosts.Observer, AutoCloseable {

        final List<String> log = new CopyOnWriteArrayList<>();
        private final Random random;
        private final Set<String> succeeded;
        private final VolumeSwarm swarm = new VolumeSwarm(this);
        private final ExecutorService client = Executors.newSingleThreadExecutor();

        private final RelocatePolicy policy;
        private final List<String> violations = new CopyOnWriteArrayList<>();
        private final List<View> swarmBackups = new ArrayList<>();
        /** The writes that this step may remove. */
        private final Set<Integer> named = ConcurrentHashMap.newKeySet();
        /** The contents on which a task may start without a warning; any content if the set is empty. */
        private final Set<Set<Integer>> upToDate = ConcurrentHashMap.newKeySet();

        private final AtomicInteger requestsUntilFault = new AtomicInteger();
        private volatile int fault;
        private volatile boolean hostLost;
        private boolean recordsLost;

        Model(Random random, Set<String> succeeded) {
            this.random = random;
            this.succeeded = succeeded;
            // The first value of a Random depends little on a small seed.
            random.nextInt();
            policy = pick(List.of(RelocatePolicy.COPY, RelocatePolicy.COPY, RelocatePolicy.EMPTY, RelocatePolicy.WAIT));
            if (random.nextBoolean()) {
                SimulatedHosts.Host migrated = swarm.hosts.hosts.get("host1");
                migrated.external = true;
                migrated.data = new SimulatedHosts.Data(new Object(), Set.of(0));
            }
            run("deploy", this::deploy);
        }

        void step() {
            swarm.hosts.write().ifPresent(this::setUpToDate);
            Set<Integer> before = swarm.hosts.storedWrites();
            boolean wasRunning = isRunning();
            named.clear();
            hostLost = false;
            fault = random.nextInt(3);
            requestsUntilFault.set(random.nextInt(3) == 0 ? 1 + random.nextInt(30) : 0);

            boolean mustKeepRunning = act(pick(VolumeSwarm.NODES)) && wasRunning;
            swarm.advance(Duration.ofSeconds(15));
            requestsUntilFault.set(0);

            log.add("    "
                    + volume().map(VolumeSummary::new)
                            .map(summary -> summary.nodes() + " " + summary.status())
                            .orElse("no volume")
                    + (isRunning() ? ", running" : ""));
            before.removeAll(named);
            assertThat(swarm.hosts.storedWrites()).as("the stored writes").containsAll(before);
            assertThat(violations).isEmpty();
            assertThat(isRunning() || !mustKeepRunning || hostLost)
                    .as("the task still runs")
                    .isTrue();
            // A restored or removed volume has no record of its earlier operations.
            if (!recordsLost) {
                swarm.hosts.hosts.forEach((name, host) -> assertThat(host.up ? host.downloaded : null)
                        .as("the files of a restore on %s", name)
                        .isNull());
            }
        }

        /** @return whether a running task must still run afterwards */
        private boolean act(String node) {
            switch (random.nextInt(21)) {
                case 0, 1 -> run("deploy", this::deploy);
                case 2 -> run("remove", () -> swarm.services.remove("db"));
                case 3 -> {
                    int replicas = random.nextInt(2);
                    run("scale", () -> scale(replicas));
                }
                case 4 -> {
                    run("drain", node, () -> setAvailability(node, NodeSpec.Availability.DRAIN));
                    return policy == RelocatePolicy.COPY;
                }
                case 5, 6 ->
                    run(
                            "activate",
                            () -> VolumeSwarm.NODES.forEach(
                                    each -> setAvailability(each, NodeSpec.Availability.ACTIVE)));
                case 7, 8 -> {
                    run("move", node, () -> swarm.moves.move(VOLUME, node));
                    return true;
                }
                case 9 -> {
                    VolumeBackupPolicy.Builder backup = backupPolicy(1).setModeValue(random.nextInt(2));
                    run("backup", backup.getMode().name(), () -> swarm.backups.backUp(VOLUME, backup.build()));
                    return true;
                }
                case 10, 11 -> {
                    restore(node);
                    return true;
                }
                case 12 -> {
                    run(
                            "start-empty",
                            () -> update(UpdateVolumeRequest.newBuilder().setStartEmpty(true), Set.of()));
                }
                case 13 -> {
                    SimulatedHosts.Data data = swarm.hosts.hosts.get(node).data;
                    run(
                            "use-node",
                            node,
                            () -> update(
                                    UpdateVolumeRequest.newBuilder().setUseNode(node),
                                    data == null ? Set.of() : data.writes()));
                }
                case 14 -> removeVolume();
                case 15 -> swarmBackup();
                case 16 -> returnToBackup("swarm restore", swarm::restore);
                case 17 -> {
                    log.add("power off " + node);
                    swarm.setPower(node, false);
                }
                case 18 -> {
                    log.add("power on all");
                    VolumeSwarm.NODES.stream()
                            .filter(each -> !swarm.hosts.hosts.get(each).up)
                            .forEach(each -> swarm.setPower(each, true));
                }
                case 19 -> returnToBackup("force-new-cluster", swarm::forceNewCluster);
                default -> {
                    log.add("leader change");
                    swarm.changeLeader();
                    return true;
                }
            }
            return false;
        }

        private void deploy() {
            ServiceSpec.Builder spec = ManagerFixture.spec("db").toBuilder();
            spec.getTaskBuilder()
                    .getContainerBuilder()
                    .addMountsBuilder()
                    .setType(Mount.Type.VOLUME)
                    .setSource(VOLUME)
                    .setTarget("/data");
            if (swarm.view().services().named("db").isEmpty()) {
                swarm.services.create(spec.build(), USER);
            } else {
                scale(1);
            }
            swarm.volumes.update(UpdateVolumeRequest.newBuilder()
                    .setReference(VOLUME)
                    .setRelocate(policy)
                    .build());
            swarm.backups.setPolicy(VolumeBackupRequest.newBuilder()
                    .setReference(VOLUME)
                    .setPolicy(backupPolicy(STORED_KEEP_LAST).setSchedule("* * * * *"))
                    .build());
        }

        private static VolumeBackupPolicy.Builder backupPolicy(int keepLast) {
            return VolumeBackupPolicy.newBuilder()
                    .setTarget("offsite")
                    .setKeep(SnapshotRetention.newBuilder().setLast(keepLast));
        }

        private void scale(int replicas) {
            Service service = ServiceOperations.find(swarm.view(), "db");
            ServiceSpec.Builder spec = service.getSpec().toBuilder();
            spec.getReplicatedBuilder().setReplicas(replicas);
            swarm.services.update(
                    service.getId(), service.getMeta().getVersion().getIndex(), spec.build(), USER);
        }

        private void setAvailability(String id, NodeSpec.Availability availability) {
            Node node = swarm.view().nodes().get(id).orElseThrow();
            swarm.nodes.update(
                    id,
                    node.getMeta().getVersion().getIndex(),
                    node.getSpec().toBuilder().setAvailability(availability).build());
        }

        /** The task may start on the chosen content before the command returns. */
        private void update(UpdateVolumeRequest.Builder request, Set<Integer> chosen) {
            boolean added = !upToDate.isEmpty() && upToDate.add(chosen);
            try {
                swarm.volumes.update(request.setReference(VOLUME).build());
            } catch (SkepException e) {
                if (added) {
                    upToDate.remove(chosen);
                }
                throw e;
            }
        }

        private void restore(String node) {
            boolean overwrite = random.nextInt(4) == 0;
            SimulatedHosts.Data replaced = swarm.hosts.hosts.get(node).data;
            if (replaced != null
                    && (overwrite
                            || volume().filter(volume -> VolumeLocations.isCurrentOn(volume, node))
                                    .isPresent())) {
                named.addAll(replaced.writes());
            }
            List<SimulatedHosts.Snapshot> snapshots = swarm.hosts.snapshots;
            String id = snapshots.isEmpty() || random.nextBoolean()
                    ? ""
                    : pick(snapshots).listed().getId();
            run(
                    "restore",
                    node + (overwrite ? " --overwrite" : ""),
                    () -> swarm.backups.restore(
                            VOLUME,
                            SnapshotSelection.newBuilder()
                                    .setTarget("offsite")
                                    .setNode(node)
                                    .setSnapshot(id)
                                    .setOverwrite(overwrite)
                                    .build()));
        }

        private void removeVolume() {
            List<Integer> writes = swarm.hosts.hosts.values().stream()
                    .filter(host -> host.data != null && !host.external)
                    .flatMap(host -> host.data.writes().stream())
                    .toList();
            if (run(
                    "volume rm",
                    () -> swarm.volumes.remove(RemoveVolumeRequest.newBuilder()
                            .setReference(VOLUME)
                            .build()))) {
                named.addAll(writes);
                recordsLost = true;
                upToDate.clear();
            }
        }

        private void swarmBackup() {
            if (volume().isPresent()) {
                log.add("swarm backup " + swarmBackups.size());
                swarmBackups.add(swarm.view());
            }
        }

        private void returnToBackup(String name, Consumer<View> command) {
            if (!swarmBackups.isEmpty()) {
                int number = random.nextInt(swarmBackups.size());
                log.add(name + " " + number);
                command.accept(swarmBackups.get(number));
                succeeded.add(name);
                recordsLost = true;
            }
        }

        private boolean run(String name, Runnable command) {
            return run(name, "", command);
        }

        /** @return whether the leader accepted the command */
        private boolean run(String name, String arguments, Runnable command) {
            log.add(name + " " + arguments);
            CompletableFuture<Boolean> accepted = CompletableFuture.supplyAsync(
                    () -> {
                        try {
                            command.run();
                            succeeded.add(name);
                            return true;
                        } catch (SkepException e) {
                            log.add("    refused: " + e.getMessage());
                            return false;
                        }
                    },
                    client);
            swarm.settle(accepted);
            return accepted.join();
        }

        /** Injects the step's fault into a move, a backup or a restore. */
        @Override
        public boolean onRequest(String nodeId) {
            if (!Thread.currentThread().getName().startsWith("skep-volume")
                    || requestsUntilFault.decrementAndGet() != 0) {
                return true;
            }
            log.add("    fault: "
                    + List.of("leader change", "power loss of " + nodeId, "error on " + nodeId)
                            .get(fault));
            if (fault == 0) {
                swarm.loops.open("fault").execute(swarm::changeLeader);
                return false;
            }
            if (fault == 1) {
                hostLost = true;
                swarm.setPower(nodeId, false);
            }
            throw SkepException.state("VOLUME_FAILED", "injected fault", "");
        }

        @Override
        public void onStart(Task task, SimulatedHosts.Data data) {
            if (!upToDate.isEmpty()
                    && !upToDate.contains(data.writes())
                    && task.getVolumeWarning().isEmpty()) {
                violations.add("a task started on " + task.getNodeId() + " with " + data.writes() + " instead of "
                        + upToDate + ", without a warning");
            }
            setUpToDate(data);
        }

        private void setUpToDate(SimulatedHosts.Data data) {
            upToDate.clear();
            upToDate.add(data.writes());
        }

        @Override
        public void onRestore(SimulatedHosts.Data data) {
            if (!upToDate.isEmpty()) {
                upToDate.add(data.writes());
            }
        }

        @Override
        public void onExpire(SimulatedHosts.Snapshot expired, SimulatedHosts.Data current, long remainingOfOrigin) {
            succeeded.add("retention");
            if (expired.data().origin() != current.origin()) {
                violations.add("retention removed a snapshot of other data");
            } else if (remainingOfOrigin < STORED_KEEP_LAST) {
                violations.add("a backup shortened the stored retention");
            }
            named.addAll(expired.data().writes());
        }

        private Optional<Volume> volume() {
            return swarm.view().volumes().named(VOLUME);
        }

        private boolean isRunning() {
            return swarm.hosts.hosts.values().stream().anyMatch(host -> !host.runningTaskIds.isEmpty());
        }

        private <T> T pick(List<T> values) {
            return values.get(random.nextInt(values.size()));
        }

        @Override
        public void close() {
            client.shutdownNow();
            swarm.close();
        }
    }
}
