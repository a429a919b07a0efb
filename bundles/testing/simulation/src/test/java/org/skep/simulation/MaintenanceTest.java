package org.skep.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.skep.protocol.NodeSpec;
import org.skep.protocol.TaskState;
import org.skep.protocol.UpdateStatus;
import org.skep.simulation.host.Host;
import org.skep.simulation.manager.Clients;

/** Fixed examples of the rules that {@link RandomRun} checks, on three simulated hosts. */
@Tag("slow")
class MaintenanceTest {

    private static final String VOLUME = "--mount source=data,target=/data";

    private final World world;
    private final Host first;

    MaintenanceTest() throws IOException {
        world = new World(1, 3);
        first = world.hosts.get(0);
    }

    @AfterEach
    void close() throws IOException {
        world.close();
        assertThat(world.violations).isEmpty();
    }

    @Test
    void drainMovesTaskWithItsDataAndSecret() {
        world.run(Clients.ADMIN, "secret create key -", "content");
        createOnFirstHost("db", VOLUME + " --secret key");

        run("node drain --wait host1");

        assertThat(hostsOf("db")).hasSize(1).doesNotContain("host1");
    }

    @ParameterizedTest
    @ValueSource(strings = {"--generic-resource-add gpu=3", "--publish-add mode=host,target=80,published=80"})
    void updateKeepsTaskWhoseReplacementFitsNowhere(String change) {
        world.run(Clients.ADMIN, "stack deploy -d --resolve-image never -c - app", """
                services:
                  other: {image: other, deploy: {mode: global}, ports: [{mode: host, target: 80, published: 80, host_ip: 127.0.0.1}]}
                """);
        createOnFirstHost("web", "--replicas 1");

        assertFails("service update " + change + " web", "no suitable node");

        assertThat(world.observed.interrupted).isEmpty();
    }

    @Test
    void updateKeepsTaskWhoseDataIsOnPausedNode() {
        createOnFirstHost("db", VOLUME);
        run("node update --availability pause host1");

        assertFails("service update --force db", "host1");

        assertThat(world.observed.interrupted).isEmpty();
    }

    @Test
    void moveRequiresGenericResources() {
        createOnFirstHost("db", VOLUME + " --generic-resource gpu=1");

        assertFails("volume move data --to host2", "insufficient resources");

        assertThat(hostsOf("db")).containsExactly("host1");
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 5})
    void blockedDrainOutlastsTaskHistory(int limit) {
        run("swarm update --task-history-limit " + limit);
        createOnFirstHost("app", "--replicas 3 --restart-max-attempts 5 --restart-delay 200ms");
        world.hosts.forEach(host -> host.failingServices.add("app"));

        assertFails("node drain --wait host1", "the task keeps running");
        world.manager.electLeader();
        world.time.advance(120);

        assertThat(hostsOf("app")).containsExactly("host1", "host1");
    }

    @ParameterizedTest
    @ValueSource(strings = {"--replicas 1", VOLUME})
    void drainWaitsUntilDestinationHasImage(String flags) {
        createOnFirstHost("app", flags);
        world.hosts.forEach(host -> host.reachesRegistry = false);

        assertFails("node drain --wait host1", "cannot get the image");
        assertThat(world.observed.interrupted).isEmpty();

        new Faults(world).endAll();
        run("node drain --wait host1");
        assertThat(hostsOf("app")).hasSize(1).doesNotContain("host1");
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2})
    void drainUsesNodeThatCanGetImage(int index) {
        createOnFirstHost("app", "--replicas 2");
        world.hosts.get(index).reachesRegistry = false;

        run("node drain --wait host1");

        assertThat(world.view().tasks().onNode(world.hosts.get(index).nodeId)).isEmpty();
    }

    @Test
    void globalServiceStaysUntilReplicasHaveLeft() {
        createOnFirstHost("shipper", "--mode global");
        createOnFirstHost("app", "--update-order start-first");
        world.hosts.forEach(host -> host.failingServices.add("app"));

        assertFails("node drain --wait host1", "the task keeps running");
        assertThat(hostsOf("shipper")).contains("host1");

        new Faults(world).endAll();
        run("node drain --wait host1");
        assertThat(hostsOf("shipper")).containsExactly("host2", "host3");
    }

    @ParameterizedTest
    @ValueSource(strings = {"stop-first", "start-first"})
    void replicaWithoutNodeDoesNotBlockUpdate(String order) {
        createOnFirstHost("web", "--replicas 4 --replicas-max-per-node 1 --update-order " + order);

        run("service update -d --no-resolve-image --image web:2 web");
        for (int second = 0; second < 60; second++) {
            world.time.advance(1);
            assertThat(hostsOf("web")).hasSizeGreaterThanOrEqualTo(2);
        }

        assertThat(world.working("web"))
                .extracting(container -> container.image())
                .containsExactly("web:2", "web:2", "web:2");
        assertThat(world.services().get(0).getUpdateStatus().getState()).isEqualTo(UpdateStatus.UpdateState.COMPLETED);
    }

    @Test
    void rebootOfPausedNodeRestartsItsServices() {
        createOnFirstHost("db", VOLUME);
        createOnFirstHost("shipper", "--mode global");
        run("node update --availability pause host1");

        run("node reboot -f host1");

        assertThat(hostsOf("db")).containsExactly("host1");
        assertThat(hostsOf("shipper")).contains("host1");
        assertThat(world.node(first).getAvailability()).isEqualTo(NodeSpec.Availability.PAUSE);
    }

    @ParameterizedTest
    @ValueSource(strings = {"stop-first", "start-first"})
    void rebootGivesUpWhenReplacementFails(String order) {
        createOnFirstHost("app", "--update-order " + order);
        world.hosts.subList(1, 3).forEach(host -> host.failingServices.add("app"));

        assertFails("node reboot -f --timeout 1h host1", "the reboot stopped");

        assertThat(first.boots).isZero();
        assertThat(world.node(first).getAvailability()).isEqualTo(NodeSpec.Availability.ACTIVE);
    }

    @Test
    void planNamesEachServiceThatLosesTasks() {
        createOnFirstHost("pinned", "--constraint node.hostname==host1");
        createOnFirstHost("app", "--update-order start-first --depends-on pinned");
        createOnFirstHost("once", "--mode global --restart-condition none");
        createOnFirstHost("spread", "--replicas 3 --replicas-max-per-node 1");
        createOnFirstHost("web", "--update-order start-first");

        assertThat(run("node reboot --dry-run host1"))
                .contains("service pinned ", "service app ", "service once ", "service spread ")
                .doesNotContain("service web ");
    }

    @ParameterizedTest
    @CsvSource({"5, FAILED", "20, COMPLETE"})
    void jobFailsIfShutdownMayHaveInterruptedIt(int seconds, TaskState result) {
        run(
                "service create -d --no-resolve-image --name job --mode replicated-job --constraint node.hostname==host1 job finite");
        world.time.advance(seconds);

        first.powerOff(/* orderly= */ true);
        world.time.advance(5);
        first.startDaemon();
        world.time.advance(60);

        assertThat(world.log).filteredOn(line -> line.contains("starts: job")).hasSize(1);
        assertThat(world.view().tasks().all())
                .extracting(task -> task.getStatus().getState())
                .containsExactly(result);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void volumeIsFoundOnHostThatHasJoinedAgain(boolean hasData) {
        if (!hasData) {
            first.dataObserver = (container, volume, data) -> {};
        }
        createOnFirstHost("db", VOLUME);

        new Faults(world).rejoin(first, /* removesOldNode= */ false);
        world.time.advance(20);

        assertThat(hostsOf("db")).containsExactly("host1");
    }

    @Test
    void adviceNamesTheActivationOfTheNode() {
        createOnFirstHost("db", VOLUME);
        run("volume update --relocate wait data");

        assertThat(run("node drain --wait host1")).contains("node update --availability active host1");
    }

    @ParameterizedTest
    @ValueSource(strings = {"move --to host2", "backup --target offsite --mode stop", "restore -f --target offsite"})
    void volumeOperationRequiresTheDependenciesOfTheTask(String command) {
        createOnFirstHost("queue", "--replicas 1");
        createOnFirstHost("db", VOLUME + " --depends-on queue:healthy");
        run("volume backup --target offsite data");
        crashFromNowOn("queue");
        world.time.advance(30);

        assertFails("volume " + command + " data", "waits until queue");

        assertThat(hostsOf("db")).containsExactly("host1");
    }

    @Test
    void rebootStopsAtNewErrorOfDoctor() {
        first.losesNetworkAtBoot = true;

        assertFails("node reboot -f --timeout 1m --all", "host1 drops overlay traffic");
        assertThat(world.hosts).extracting(host -> host.boots).containsExactly(1, 0, 0);

        run("node reboot -f --timeout 1m host2");
    }

    @ParameterizedTest
    @ValueSource(strings = {"node drain --dry-run host1", "volume move --dry-run data --to host2"})
    void dryRunNamesTheServiceAndChangesNothing(String command) {
        createOnFirstHost("db", VOLUME);
        long index = world.view().index();

        assertThat(run(command)).contains("service db stops while volume data (4KiB) moves");

        assertThat(world.view().index()).isEqualTo(index);
    }

    @Test
    void dryRunOfMoveFailsAsTheMoveWould() {
        createOnFirstHost("db", VOLUME + " --generic-resource gpu=1");

        assertFails("volume move --dry-run data --to host2", "insufficient resources");
    }

    @Test
    void updateOfGlobalServiceWaitsForEveryNode() {
        createOnFirstHost("agent", "--mode global --update-delay 20s");

        run("service update --no-resolve-image --image agent:2 agent");

        assertThat(world.working("agent"))
                .extracting(container -> container.image())
                .containsExactly("agent:2", "agent:2", "agent:2");
    }

    @ParameterizedTest
    @ValueSource(strings = {"--replicas 1", "--mode global", VOLUME})
    void replacementGetsTheRoomOfItsOldTask(String flags) {
        String large = "--constraint node.hostname==host1 --reserve-cpu 3 ";
        createOnFirstHost("web", large + flags);
        run("service create -d --no-resolve-image --name other " + large + "other");
        world.time.advance(10);

        run("service update --force web");

        assertThat(hostsOf("web")).containsExactly("host1");
    }

    @Test
    void updateRequiresImageOnDrainedNodeThatKeepsTheTask() {
        createOnFirstHost("db", VOLUME + " --constraint node.hostname==host1");
        assertFails("node drain --wait host1", "cannot move");

        assertFails("service update --no-resolve-image --image db:missing db", "cannot get the image");
        assertThat(world.observed.interrupted).isEmpty();
    }

    @Test
    void restoreRequiresImageOnDestination() {
        createOnFirstHost("db", VOLUME);
        run("volume backup --target offsite data");
        world.hosts.get(1).reachesRegistry = false;

        assertFails("volume restore -f --target offsite --to host2 data", "cannot get the image");
        assertThat(world.observed.interrupted).isEmpty();
    }

    @Test
    void planNamesVolumeThatBlocksTheDrain() {
        createOnFirstHost("db", VOLUME + " --constraint node.hostname==host1");

        assertThat(run("node drain --dry-run host1")).contains("service db can block the drain");
    }

    @Test
    void moveWaitsForDependencyThatIsRestarting() {
        createOnFirstHost("queue", "--replicas 1");
        createOnFirstHost("db", VOLUME + " --depends-on queue:healthy");
        crashFromNowOn("queue");

        assertFails("volume move data --to host2", "waits until queue");
        assertThat(hostsOf("db")).containsExactly("host1");
    }

    @ParameterizedTest
    @ValueSource(strings = {"--mode global", VOLUME})
    void rebootRequiresTheDependenciesOfTasksThatStay(String flags) {
        run("service create --no-resolve-image --name queue --constraint node.hostname==host2 queue");
        createOnFirstHost("app", flags + " --depends-on queue:healthy");
        crashFromNowOn("queue");

        assertFails("node reboot -f --timeout 1m host1", "waits until queue");
        assertThat(hostsOf("app")).contains("host1");
    }

    @ParameterizedTest
    @ValueSource(strings = {"stop-first", "start-first"})
    void drainKeepsTaskWhoseDependencyHadNoNodeBefore(String order) {
        run("service create --no-resolve-image --name queue --constraint node.hostname==host2 queue");
        createOnFirstHost("app", "--depends-on queue --update-order " + order);
        world.hosts.get(1).powerOff(/* orderly= */ true);
        world.time.advance(60);

        assertFails("node drain --wait host1", "waits until queue");
        assertThat(hostsOf("app")).containsExactly("host1");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "volume backup --target offsite --mode stop data",
                "service update --force db",
                "node reboot -f --timeout 1m host1"
            })
    void restartRequiresThatTheNodeStillHasTheImage(String command) {
        createOnFirstHost("db", VOLUME);
        first.removeImages();
        first.reachesRegistry = false;

        assertFails(command, "cannot get the image");
        assertThat(world.observed.interrupted).isEmpty();
    }

    @Test
    void drainRequiresImageWhereTasksCompeteForRoom() {
        createOnFirstHost("app", "--replicas 2 --reserve-cpu 2 --update-parallelism 2");
        run("service create --no-resolve-image --name other --reserve-cpu 2 --constraint node.hostname==host3 other");
        world.hosts.get(1).reachesRegistry = false;

        assertFails("node drain --wait host1", "cannot get the image");
        assertThat(hostsOf("app")).hasSize(2);
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2})
    void repeatedDrainTriesAnotherDestination(int index) {
        createOnFirstHost("db", VOLUME);
        world.hosts.get(index).reachesRegistry = false;
        world.run("node drain --wait host1");

        run("node drain --wait host1");
        assertThat(hostsOf("db")).containsExactly(world.hosts.get(3 - index).name);
    }

    @Test
    void earlierShortageDoesNotFailTheCommand() {
        createOnFirstHost("web", "--replicas 4 --replicas-max-per-node 1 --update-delay 15s");

        assertThat(run("service update --no-resolve-image --image web:2 web"))
                .contains("3 of 4 tasks are running")
                .doesNotContain("converged");
        assertThat(world.working("web"))
                .hasSize(3)
                .allMatch(container -> container.image().equals("web:2"));
        assertFails("service update --force --replicas 5 web", "no suitable node");
    }

    @Test
    void globalTaskRestartsDuringBlockedDrain() {
        createOnFirstHost("shipper", "--mode global");
        createOnFirstHost("app", "--replicas 1");
        world.hosts.forEach(host -> host.reachesRegistry = false);
        assertFails("node drain --wait host1", "the task keeps running");

        world.working("shipper").get(0).end(1);
        world.time.advance(15);
        assertThat(hostsOf("shipper")).contains("host1");
    }

    @Test
    void stoppedTaskKeepsItsRoomDuringBackup() {
        String large = "--constraint node.hostname==host1 --reserve-cpu 3 ";
        createOnFirstHost("db", large + VOLUME);
        run("service create -d --no-resolve-image --name other " + large + "other");

        run("volume backup --target offsite --mode stop data");
        world.time.advance(10);
        assertThat(hostsOf("db")).containsExactly("host1");
    }

    @Test
    void updateDoesNotPromiseTheSameRoomTwice() {
        createOnFirstHost(
                "web", "--replicas 2 --reserve-cpu 3 --constraint node.hostname!=host3 --update-parallelism 2");
        for (String paused : List.of("host1", "host2")) {
            run("node update --availability pause " + paused);
            assertFails("service update --force web", "no suitable node");
            assertThat(hostsOf("web")).containsExactly("host1", "host2");
            run("node update --availability active " + paused);
        }
    }

    @Test
    void taskRestartsWhileItsDependencyRunsPreStartStep() {
        String file =
                "services: {db: {image: 'IMAGE', pre_start: [{command: finite}]}, web: {image: web, depends_on: [db]}}";
        for (String image : List.of("db:good", "db:hang")) {
            world.run(Clients.ADMIN, "stack deploy -d --resolve-image never -c - app", file.replace("IMAGE", image));
            world.time.advance(30);
        }

        world.working("app_web").get(0).end(1);
        world.time.advance(15);
        assertThat(hostsOf("app_web")).hasSize(1);
    }

    @Test
    void updateDoesNotTrustTheStartsOfACrashLoop() {
        createOnFirstHost("queue", "--replicas 1");
        createOnFirstHost("app", "--depends-on queue");
        world.hosts.forEach(host -> host.maxStartSeconds = 2);
        crashFromNowOn("queue");

        run("service update -d --force app");
        world.time.advance(120);
        assertThat(world.observed.interrupted).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({"--replicas 1, stop-first", "--mode global, start-first"})
    void drainKeepsTaskWhoseDependencyHasLeftAnotherNode(String mode, String order) {
        run("service create --no-resolve-image --name queue --constraint node.hostname==host2 " + mode + " queue");
        createOnFirstHost("app", "--depends-on queue --update-order " + order);
        run("node drain --wait host2");

        assertFails("node drain --wait host1", "waits until queue");
        assertThat(hostsOf("app")).containsExactly("host1");
    }

    @Test
    void updateWaitsUntilCrashingDependencyKeepsRunning() {
        createOnFirstHost("queue", "--replicas 1");
        createOnFirstHost("app", "--depends-on queue");
        crashFromNowOn("queue");
        world.time.advance(30);
        run("service update -d --force app");
        new Faults(world).endAll();
        for (int second = 0; second < 60 && hostsOf("queue").isEmpty(); second++) {
            world.time.advance(1);
        }

        world.time.advance(3);
        assertThat(world.observed.interrupted).isEmpty();
        world.time.advance(10);
        assertThat(world.observed.interrupted).containsExactly("app");
    }

    @Test
    void addedReplicaWithoutRoomDoesNotBlockUpdate() {
        createOnFirstHost("web", "--replicas 3 --replicas-max-per-node 1");

        assertFails("service update --no-resolve-image --replicas 4 --image web:2 web", "3 of 4 tasks are running");
        assertThat(world.working("web"))
                .hasSize(3)
                .allMatch(container -> container.image().equals("web:2"));
    }

    @Test
    void updateNamesGlobalTaskThatKeepsItsRevision() {
        createOnFirstHost("agent", "--mode global");
        run("node update --availability pause host2");
        assertThat(run("service update --no-resolve-image --image agent:2 agent"))
                .contains("agent.host2 keeps its old revision");
        run("node update --availability active host2");
        world.time.advance(20);
        assertThat(world.working("agent"))
                .hasSize(3)
                .allMatch(container -> container.image().equals("agent:2"));
    }

    @Test
    void rebootRequiresNoLocalImageForTaskThatMoves() {
        createOnFirstHost("db", VOLUME);
        first.removeImages();
        first.reachesRegistry = false;
        run("node reboot -f --move-volumes host1");
        assertThat(hostsOf("db")).hasSize(1).doesNotContain("host1");
    }

    @Test
    void simultaneousUpdatesKeepTheirOwnRoom() {
        world.run(Clients.ADMIN, "secret create key -", "old");
        String flags = "--secret key --publish mode=host,target=80,published=80 --update-parallelism 2 ";
        run("service create --no-resolve-image --name a --replicas 2 --generic-resource gpu=1 " + flags + "a");
        run("service create -d --no-resolve-image --name b --replicas 3 " + flags + "b");
        for (int version = 0; version < 5; version++) {
            world.time.advance(30);
            assertThat(hostsOf("a")).containsExactly("host1", "host3");
            assertThat(hostsOf("b")).containsExactly("host2");
            world.run(Clients.ADMIN, "secret update -d key -", "version " + version);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"--replicas 1", VOLUME})
    void taskGetsItsRoomBackAfterReboot(String flags) {
        String large = "--constraint node.hostname==host1 --reserve-cpu 3 ";
        createOnFirstHost("db", large + flags);
        run("service create -d --no-resolve-image --name other " + large + "other");
        world.time.advance(10);
        run("node reboot -f --timeout 1m host1");
        assertThat(hostsOf("db")).containsExactly("host1");
    }

    @Test
    void repeatedCreationFailsWhileItsCauseLasts() {
        String create = "service create --if-not-exists --no-resolve-image --name web web:crash";
        assertFails(create, "did not converge");
        assertFails(create, "did not converge");
        run("service update --no-resolve-image --image web:good web");
        run(create);
    }

    private void crashFromNowOn(String service) {
        world.hosts.forEach(host -> host.failingServices.add(service));
        world.working(service).get(0).end(1);
        world.time.advance(1);
    }

    private void createOnFirstHost(String name, String flags) {
        Stream.of("host2", "host3").forEach(host -> run("node update --availability pause " + host));
        run("service create -d --no-resolve-image --name " + name + " " + flags + " " + name + ":good");
        world.time.advance(10);
        Stream.of("host2", "host3").forEach(host -> run("node update --availability active " + host));
        world.time.advance(10);
        assertThat(hostsOf(name)).contains("host1");
    }

    private List<String> hostsOf(String service) {
        return world.working(service).stream()
                .map(container -> container.host.name)
                .toList();
    }

    private String run(String line) {
        Clients.Result result = world.run(line);
        assertThat(result.succeeded()).as(result.output()).isTrue();
        return result.output();
    }

    private void assertFails(String line, String message) {
        Clients.Result result = world.run(line);
        assertThat(result.output()).contains(message);
        assertThat(result.succeeded()).isFalse();
    }
}
