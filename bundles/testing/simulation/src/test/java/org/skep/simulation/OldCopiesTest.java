package org.skep.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.skep.simulation.host.Container;
import org.skep.simulation.host.Data;
import org.skep.simulation.host.Host;
import org.skep.simulation.manager.InitialState;
import org.skep.store.View;

/** Fixed examples of the data that stays as old copies. */
class OldCopiesTest extends StackFixture {
    private static final String ANONYMOUS = "  db: {image: 'cache:good'}\n";
    private static final String NAMED = db("db", "volumes: ['data:/data']");

    OldCopiesTest() throws IOException {
        super(2);
    }

    private List<String> copies(String format) {
        world.time.advance(15);
        return world.clients.oldCopies(format);
    }

    private List<String> copies() {
        return copies("Node Service Path Reason");
    }

    private String onlyId() {
        List<String> ids = copies("ID");
        assertThat(ids).hasSize(1);
        return ids.getFirst();
    }

    private List<Object> origins(String service) {
        return world.working(service).stream()
                .sorted(Comparator.comparing(Container::slot))
                .map(container -> container
                        .host
                        .read(Container.source(container.mounts().getLast()))
                        .orElseThrow()
                        .origin())
                .toList();
    }

    @Test
    void replicasGetTheirVolumesBack() {
        start(ANONYMOUS);
        run("service scale app_db=3");
        List<Object> before = origins("app_db");
        assertThat(copies()).isEmpty();

        assertThat(run("service scale app_db=1")).contains("old-copy ls", "old-copy rm");
        assertThat(copies()).hasSize(2);
        assertThat(origins("app_db")).containsExactly(before.getFirst());
        run("service scale app_db=0");
        assertThat(copies("Reason Expires")).hasSize(3).containsOnly("replica removed never");

        run("service scale app_db=3");
        assertThat(origins("app_db")).isEqualTo(before);
        assertThat(copies()).isEmpty();
    }

    @Test
    void drainLeavesACopyThatACommandDeletes() {
        start(ANONYMOUS);
        run("node drain --wait host1");

        assertThat(copies()).containsExactly("host1 app_db /image/volume replica moved");
        assertThat(run("node drain --dry-run host1")).contains("old copy " + onlyId() + " of service app_db stays");

        run("old-copy rm -f " + onlyId());
        assertThat(first.volumes.all()).isEmpty();
        assertThat(copies()).isEmpty();
    }

    @Test
    void volumeOfAWaitingReplicaIsNoOldCopy() {
        start(ANONYMOUS);
        List<Object> before = origins("app_db");
        first.failingServices.add("app_db");
        world.working("app_db").getFirst().end(1);
        for (int second = 0; second < 10; second++) {
            world.time.advance(1);
            assertThat(world.clients.oldCopies("ID")).isEmpty();
        }
        first.failingServices.clear();
        run("stack stop app");
        assertThat(copies()).isEmpty();

        run("stack start app");
        assertThat(origins("app_db")).isEqualTo(before);
    }

    @Test
    void volumeOfARemovedServiceExpiresSevenDaysAfterTheRemoval() {
        start(ANONYMOUS);
        run("service scale app_db=0");
        skip(Duration.ofDays(30));
        run("stack rm app");
        assertThat(copies("Reason")).containsExactly("service removed");

        skip(Duration.ofDays(6));
        assertThat(first.volumes.all()).hasSize(1);

        skip(Duration.ofDays(1));
        assertThat(first.volumes.all()).isEmpty();
    }

    @Test
    void copyOfAServiceThatARestoreBringsBackGetsANewPeriod() {
        start(ANONYMOUS);
        run("service scale app_db=0");
        View backup = world.view();
        run("stack rm app");
        world.time.advance(15);
        world.replaceManager(InitialState.forced(backup));
        skip(Duration.ofDays(30));

        run("stack rm app");

        assertThat(copies("Reason")).containsExactly("service removed");
    }

    @ParameterizedTest
    @CsvSource({"stack stop app, stack start app", "service scale app_db=0, service scale app_db=1"})
    void volumeOfAnAbortedCanaryDoesNotReplaceTheReplicasVolume(String stop, String start) {
        start("  db: {image: 'cache:good', x-skep: {update: {canary: 1}}, " + on("host1") + "}\n");
        List<Object> before = origins("app_db");
        run("service update -d --no-resolve-image --image cache:good2 app_db");
        world.time.advance(20);
        assertThat(origins("app_db")).hasSize(2);
        assertFails("stack stop app", "service rollback app_db");
        run("service rollback app_db");
        world.time.advance(20);

        run(stop);
        skip(Duration.ofDays(8));
        run(start);

        assertThat(origins("app_db")).isEqualTo(before);
    }

    @Test
    void volumeThatAServiceMountsByItsNameIsNoOldCopy() {
        start(ANONYMOUS);
        String name =
                Container.source(world.working("app_db").getFirst().mounts().getLast());
        run("service rm app_db");
        run("service create --no-resolve-image --replicas 0 --name next --mount source=" + name + ",target=/data db");

        skip(Duration.ofDays(8));

        assertThat(copies()).isEmpty();
        assertThat(first.read(name)).isPresent();
    }

    private void skip(Duration duration) {
        world.time.advance(15);
        world.time.loops.stall(duration);
        world.time.advance(60);
    }

    @Test
    void replicaKeepsOnlyItsNewestRenewedVolume() {
        run("swarm update --task-history-limit 0");
        start("  db: {image: 'cache:filled', " + on("host1") + "}\n");
        Object last = null;
        for (int update = 0; update < 3; update++) {
            last = origins("app_db").getFirst();
            run("service update --force app_db");
        }

        assertThat(copies("Reason")).containsExactly("renewed");
        assertThat(first.volumes.all())
                .extracting(Data::origin)
                .containsExactlyInAnyOrder(last, origins("app_db").getFirst());
    }

    @Test
    void copyBecomesAVolumeForRescue() {
        start(ANONYMOUS);
        List<Object> before = origins("app_db");
        assertThat(run("service rm app_db")).contains("7 days", "old-copy ls");

        run("old-copy recover " + onlyId() + " rescued");
        run("service create --no-resolve-image --name rescue --mount source=rescued,target=/rescued shell");

        assertThat(origins("rescue")).isEqualTo(before);
        assertThat(copies()).isEmpty();
    }

    @Test
    void anonymousVolumeWithFilesBlocksTheMoveWhereverItIsMounted() {
        start("  db: {image: 'cache:good', volumes: ['data:/image/volume/data']}\n");
        String obstacle = "has an anonymous volume at /image/volume";
        Container running = world.working("app_db").getFirst();

        assertThat(run("node drain --dry-run host1")).contains(obstacle);
        assertThat(run("volume data")).contains("blocks");
        assertFails("volume move app_data --to host2", obstacle);
        assertThat(running.isWorking()).isTrue();

        first.write(Container.source(running.mounts().getLast()), new Data(new Object(), List.of()));
        run("volume move app_data --to host2");
        assertThat(hostsOf("db")).containsExactly("host2");
    }

    private Data leaveCopyOn(Host host) {
        start(NAMED);
        run("volume backup --target offsite --mode live app_data");
        Data old = host.read("app_data").orElseThrow();
        assertThat(run("volume restore -f --target offsite --to host2 app_data"))
                .contains("stays on host1", "old-copy rm");
        assertThat(copies()).containsExactly("host1 app_db /data earlier data of volume app_data");
        return old;
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "volume move app_data --to host1",
                "node drain --wait host2",
                "volume restore -f --target offsite --to host1 app_data"
            })
    void oldCopyDoesNotBlockItsNode(String command) {
        Data old = leaveCopyOn(first);

        run(command);
        world.time.advance(10);

        assertThat(hostsOf("db")).containsExactly("host1");
        assertThat(copies()).contains("host1 app_db /data earlier data of volume app_data");
        run("old-copy recover " + copies("ID").getFirst() + " rescued");
        assertThat(first.read("rescued")).contains(old);
    }

    @Test
    void deletionOfAnOldCopyKeepsTheCurrentData() {
        leaveCopyOn(first);

        run("old-copy rm -f " + onlyId());

        assertThat(first.read("app_data")).isEmpty();
        assertThat(second.read("app_data")).isPresent();
        assertThat(world.view().volumes().named("app_data").orElseThrow().getLocationsList())
                .hasSize(1);
    }

    @Test
    void planListsTheDataWithoutATask() {
        start(NAMED + "  files: {image: files, volumes: ['/srv/files:/files']}\n");
        run("service scale app_db=0 app_files=0");

        assertThat(run("node drain --dry-run host1"))
                .contains(
                        "no service is interrupted",
                        "volume app_data stays on the node",
                        "volume move app_data",
                        "bind mount /srv/files stays on the node");
    }

    @Test
    void drainPlanListsTheAnonymousVolumeOfAStoppedService() {
        start(ANONYMOUS);
        run("stack stop app");

        assertThat(run("node drain --dry-run host1"))
                .contains("stopped service app_db at /image/volume stays on the node");
    }
}
