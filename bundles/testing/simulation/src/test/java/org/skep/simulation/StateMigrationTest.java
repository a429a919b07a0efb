package org.skep.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import java.io.IOException;
import java.time.Instant;
import java.util.List;
import java.util.function.Consumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.skep.protocol.HostPaths;
import org.skep.protocol.Times;
import org.skep.protocol.Volume;
import org.skep.protocol.former.FormerHostPath;
import org.skep.protocol.former.FormerNode;
import org.skep.protocol.former.FormerService;
import org.skep.protocol.volume.RelocatePolicy;
import org.skep.rules.migration.StateMigration;
import org.skep.simulation.host.Container;
import org.skep.simulation.host.Host;
import org.skep.store.Kind;
import org.skep.store.Transaction;

/** A new leader takes over the state of an earlier version. Version 0.6.0 has no records of host paths. */
@Tag("slow")
class StateMigrationTest extends StackFixture {
    private static final String PATH = "/srv/db";
    private static final String FILES = "volumes: ['/srv/db:/files']";

    StateMigrationTest() throws IOException {
        super(3);
    }

    @ParameterizedTest
    @ValueSource(strings = {"data", PATH})
    void tasksOnSeveralNodesKeepTheirNodes(String source) {
        String mount = "volumes: ['" + source + ":/files']";
        deploy(db("db", mount + ", " + on("host1")) + db("worker", mount + ", " + on("host2")));
        run("service update --constraint-rm node.hostname==host1 app_db");
        run("service update --constraint-rm node.hostname==host2 app_worker");
        List<Container> before = working();

        upgrade(tx -> {});
        assertThat(working()).isEqualTo(before);
        run("service update --force app_db");
        run("service update --force app_worker");

        assertThat(hostsOf("db")).containsExactly("host1");
        assertThat(hostsOf("worker")).containsExactly("host2");
    }

    @Test
    void replicasOnSeveralNodesStaySeparateBesideAnotherUser() {
        String web = db("web", FILES + ", deploy: {replicas: 3}");
        deploy(web);
        deploy(web + db("rotate", FILES + ", " + on("host2")));
        world.time.advance(10);

        upgrade(tx -> {});
        first.powerOff(/* orderly= */ false);
        world.time.advance(60);

        assertThat(hostsOf("web")).hasSize(3);
    }

    @Test
    void runningTaskIsProtectedAgainstAnUnmountedDisk() {
        start(db("db", FILES));

        upgrade(tx -> {});
        first.powerOff(/* orderly= */ true);
        first.unmountDisk(/* leavesDirectories= */ true);
        first.startDaemon();
        world.time.advance(60);

        assertThat(hostsOf("db")).isEmpty();
    }

    @Test
    void stoppedServiceReturnsToItsFormerRecord() {
        start(db("db", FILES));
        run("service scale app_db=0");
        world.hosts.forEach(host -> host.write(PATH, host.open(PATH).with("rows")));

        upgrade(tx -> {
            FormerService.Builder former = FormerService.newBuilder();
            former.addUsedSourcesBuilder()
                    .setSource(PATH)
                    .setNodeId(second.nodeId)
                    .setHostname("host2")
                    .addSlots(1);
            tx.update(with(tx.services().named("app_db").orElseThrow(), former.build()));
        });
        run("service scale app_db=2");

        assertThat(hostsOf("db")).containsExactly("host2", "host2");
    }

    @Test
    void newServiceGoesToTheNewestWriterOfARemovedService() {
        world.hosts.forEach(host -> host.write(PATH, host.open(PATH).with("rows")));

        upgrade(tx -> {
            for (Host host : List.of(first, second)) {
                FormerNode.Builder former = FormerNode.newBuilder();
                former.addMountedPathsBuilder()
                        .setPath(PATH)
                        .putWriters("app_db", Times.timestamp(Instant.ofEpochSecond(host.equals(second) ? 2 : 1)));
                tx.update(with(tx.nodes().get(host.nodeId).orElseThrow(), former.build()));
            }
        });
        run("node update --availability pause host2");
        deploy(db("db", FILES));

        assertThat(reasons()).contains("bind mount /srv/db is on node host2");
        world.manager.store.write(StateMigration::complete);
        assertThat(world.view().nodes().all())
                .allMatch(node -> node.getUnknownFields().asMap().isEmpty());
    }

    @Test
    void volumeWithoutAPolicyWaits() {
        start(db("db", "volumes: ['data:/files']"));

        upgrade(tx -> {
            Volume.Builder volume = tx.volumes().named("app_data").orElseThrow().toBuilder();
            volume.getSpecBuilder().clearRelocate();
            tx.update(volume.build());
        });

        assertThat(world.view()
                        .volumes()
                        .named("app_data")
                        .orElseThrow()
                        .getSpec()
                        .getRelocate())
                .isEqualTo(RelocatePolicy.WAIT);
    }

    @ParameterizedTest
    @ValueSource(ints = {4, 5})
    void programIsRemovedIfTheHistoryHasItsVersion(int level) {
        start(db("db", FILES));

        resumeAtLevel(
                level,
                tx -> tx.update(tx.services().named("app_db").orElseThrow().toBuilder()
                        .addAllCompletedPrograms(List.of("new/2", "new", "new/1", "old"))
                        .build()));

        assertThat(world.view().services().named("app_db").orElseThrow().getCompletedProgramsList())
                .containsExactly("new/2", "new/1", "old");
    }

    @ParameterizedTest
    @ValueSource(ints = {4, 5})
    void sourcesAreConvertedOnlyBelowLevel5(int level) {
        start(db("db", "volumes: ['data:/files']"));
        run("service scale app_db=0");

        resumeAtLevel(level, tx -> {
            Volume.Builder volume = tx.volumes().named("app_data").orElseThrow().toBuilder();
            volume.getLocationsBuilder(0).clearServices();
            tx.update(volume.clearSingleNode().build());
        });

        assertThat(world.view().volumes().named("app_data").orElseThrow().getSingleNode())
                .isEqualTo(level < 5);
    }

    @Test
    void readersBelowAnUnrelatedParentKeepTheirNodes() {
        world.hosts.forEach(host -> host.open("/srv/all/site"));
        String site = db("site", "volumes: ['/srv/all/site:/files:ro'], deploy: {replicas: 3}");
        deploy(site);
        world.time.advance(10);
        deploy(site + db("db", "volumes: ['/srv/all:/files']"));
        world.time.advance(10);
        run("service rm app_db");

        resumeAtLevel(5, tx -> {
            Volume record = tx.volumes().get(HostPaths.id("/srv/all/site")).orElseThrow();
            Message former =
                    FormerHostPath.newBuilder().addUnrelatedParents("/srv/all").build();
            tx.update(record.toBuilder()
                    .setField(Volume.getDescriptor().findFieldByName("host_path"), with(record.getHostPath(), former))
                    .build());
        });
        world.manager.store.write(StateMigration::complete);
        run("service update --force app_site");

        assertThat(hostsOf("site")).containsExactlyInAnyOrder("host1", "host2", "host3");
        assertThat(world.view().volumes().all())
                .allMatch(record ->
                        record.getHostPath().getUnknownFields().asMap().isEmpty());
    }

    private List<Container> working() {
        return world.hosts.stream().flatMap(host -> host.working().stream()).toList();
    }

    private static Message with(Message object, Message formerFields) {
        try {
            return object.toBuilder().mergeFrom(formerFields.toByteString()).build();
        } catch (InvalidProtocolBufferException e) {
            throw new AssertionError(e);
        }
    }

    /** Removes what version 0.6.0 does not store, and starts a new leader. */
    private void upgrade(Consumer<Transaction> formerFields) {
        resumeAtLevel(4, tx -> {
            for (Volume volume : List.copyOf(tx.volumes().all())) {
                Volume.Builder former = volume.toBuilder().clearSingleNode();
                former.getLocationsBuilderList()
                        .forEach(location -> location.clearServices().clearDirectory());
                tx.update(former.build());
                if (volume.hasHostPath()) {
                    tx.delete(Kind.VOLUME, volume.getId());
                }
            }
            formerFields.accept(tx);
        });
    }

    private void resumeAtLevel(int level, Consumer<Transaction> change) {
        world.manager.store.write(tx -> {
            tx.update(tx.cluster().orElseThrow().toBuilder()
                    .setFeatureLevel(level)
                    .build());
            change.accept(tx);
        });
        world.manager.electLeader();
        world.time.advance(20);
    }

    @Test
    void stoppedServiceIsProtectedAgainstAnUnmountedDisk() {
        start(db("db", FILES));
        run("service scale app_db=0");
        upgrade(tx -> {
            FormerService.Builder former = FormerService.newBuilder();
            former.addUsedSourcesBuilder()
                    .setSource(PATH)
                    .setNodeId(first.nodeId)
                    .setHostname("host1")
                    .addSlots(1);
            tx.update(with(tx.services().named("app_db").orElseThrow(), former.build()));
        });

        first.unmountDisk(/* leavesDirectories= */ true);
        run("service scale -d app_db=1");
        world.time.advance(20);

        assertThat(hostsOf("db")).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"/mnt/db", Host.MACHINE_PATH})
    void serviceOnSharedStorageDoesNotBlockADrain(String path) {
        start(db("db", "volumes: ['" + path + ":/files']"));

        upgrade(tx -> tx.tasks().all().stream()
                .toList()
                .forEach(task -> tx.update(task.toBuilder()
                        .setStatus(task.getStatus().toBuilder().clearDirectories())
                        .build())));
        run("node drain --wait host1");

        assertThat(hostsOf("db")).hasSize(1).doesNotContain("host1");
    }
}
