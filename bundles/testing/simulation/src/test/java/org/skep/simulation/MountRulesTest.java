package org.skep.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.skep.protocol.VolumeLocations;
import org.skep.rules.ConstraintRejection;
import org.skep.simulation.manager.Clients;
import org.skep.volumes.oldcopy.UnusedDataCheck;

/** Fixed examples of the rules that {@link MountRun} checks, with their messages. The stack starts on host1. */
@Tag("slow")
class MountRulesTest extends StackFixture {

    private static final String BIND = "volumes: ['/srv/db:/data']";
    private static final String MOVABLE =
            "volumes: ['/srv/db:/files'], deploy: {placement: {constraints: [node.hostname!=x]}}";
    private static final String VOLUME = "volumes: ['data:/data']";

    MountRulesTest() throws IOException {
        super(2);
    }

    @Test
    void labelLetsReplacementStartEmpty() {
        start(db("db", "volumes: ['/srv/db:/files']"));
        first.powerOff(/* orderly= */ false);
        world.time.advance(60);

        run("service update --label-add skep.bind.relocate=empty app_db");

        assertThat(hostsOf("db")).containsExactly("host2");
    }

    @Test
    void serviceWithOnlySystemPathsFailsOver() {
        for (String path : List.of("/var/run/docker.sock", "/etc/localtime")) {
            world.hosts.forEach(host -> host.write(path, host.open(path).with("system")));
        }
        start(db("db", "volumes: ['/var/run/docker.sock:/sock', '/etc/localtime:/etc/localtime:ro']"));

        first.powerOff(/* orderly= */ false);
        world.time.advance(30);

        assertThat(hostsOf("db")).containsExactly("host2");
    }

    @Test
    void recreatedStackFindsItsDirectory() {
        start(db("db", BIND));
        run("stack rm app");
        run("service create -d --no-resolve-image --name load --replicas 3 --constraint node.hostname==host1 load");

        deploy(db("db", BIND));

        assertThat(hostsOf("db")).containsExactly("host1");
    }

    @ParameterizedTest
    @CsvSource({"data, service app_agent also mounts volume app_data", "/srv/db, bind mount /srv/db"})
    void globalReaderDoesNotEndProtection(String source, String message) {
        start(db("db", "volumes: ['" + source + ":/data']") + "  agent: {image: agent, volumes: ['" + source
                + ":/backup:ro'], deploy: {mode: global}}");
        assertThat(hostsOf("agent")).hasSize(2);

        assertThat(run("node drain --dry-run host1")).contains("can block the drain", message);
        assertFails("node drain --wait host1", message);
        assertThat(hostsOf("db")).containsExactly("host1");
    }

    @ParameterizedTest
    @ValueSource(strings = {"/srv/db", "/srv/db/"})
    void directoryOfRemovedServiceIsNotACopy(String source) {
        start(db("db", BIND) + "  agent: {image: agent, volumes: ['" + source + ":/b:ro'], deploy: {mode: global}}");
        run("stack rm app");
        world.time.advance(20);
        start(db("db", BIND));

        assertFails("node drain --wait host1", "bind mount /srv/db");
    }

    @Test
    void writersOnSharedStorageFailOver() {
        startWorkerOnSecondHost("/mnt/db");
        start(db("db", "volumes: ['/mnt/db:/files']"));

        first.powerOff(/* orderly= */ false);
        world.time.advance(30);

        assertThat(hostsOf("db")).containsExactly("host2");
    }

    private void startWorkerOnSecondHost(String path) {
        run("service create --no-resolve-image --name worker --constraint node.hostname==host2"
                + " --mount type=bind,source=" + path + ",target=/files,bind-create-src worker");
    }

    @ParameterizedTest
    @ValueSource(strings = {"pause", "drain"})
    void recreatedStackWaitsForNodeWithItsDirectory(String availability) {
        start(db("db", BIND));
        run("stack rm app");
        run("node update --availability " + availability + " host1");

        deploy(db("db", BIND));
        assertThat(reasons()).contains("bind mount /srv/db is on node host1", "volume update /srv/db --start-empty");

        run("node update --availability active host1");
        world.time.advance(5);
        assertThat(hostsOf("db")).containsExactly("host1");
    }

    @ParameterizedTest
    @CsvSource({"true, false, db", "false, true, db", "true, true, db", "true, false, renamed"})
    void outdatedDirectoryStaysUnusedAfterRemovals(boolean removeStack, boolean removeNode, String name) {
        startAndMoveToSecondHost();
        if (removeStack) {
            run("stack rm app");
            world.time.advance(20);
        }
        second.powerOff(/* orderly= */ false);
        world.time.advance(60);
        if (removeNode) {
            run("node rm --force host2");
        }

        deploy(db(name, MOVABLE));
        world.time.advance(60);

        assertThat(hostsOf(name)).isEmpty();
        assertThat(reasons()).contains("on node host2");
    }

    @ParameterizedTest
    @CsvSource({"renamed, false", "db, true"})
    void newServiceDoesNotPreferOutdatedDirectory(String name, boolean deleteDirectory) {
        startAndMoveToSecondHost();
        run("stack rm app");
        run("service create -d --no-resolve-image --name load --replicas 3 --constraint node.hostname==host2 web");
        world.time.advance(20);
        if (deleteDirectory) {
            second.directories.remove("/srv/db");
        }

        deploy(db(name, MOVABLE));
        world.time.advance(20);

        assertThat(hostsOf(name)).containsExactly("host2");
    }

    @Test
    void newServiceIgnoresTheDirectoriesOfARemovedGlobalService() {
        start(db("db", MOVABLE));
        first.write("/srv/db", first.open("/srv/db").with("row"));
        deploy(db("db", MOVABLE) + "  agent: {image: agent, volumes: ['/srv/db:/files'], deploy: {mode: global}}");
        run("node update --availability drain host2");
        world.time.advance(20);
        run("node update --availability active host2");
        world.time.advance(20);
        run("stack rm app");
        world.time.advance(20);
        second.powerOff(/* orderly= */ false);
        world.time.advance(60);

        deploy(db("renamed", MOVABLE));
        world.time.advance(20);

        assertThat(hostsOf("renamed")).containsExactly("host1");
    }

    @Test
    void newServiceFollowsAServiceThatHasMovedItsDirectory() {
        startAndMoveToSecondHost();
        run("node update --availability pause host2");

        deploy(db("db", MOVABLE) + "  other: {image: other, " + MOVABLE + "}");
        world.time.advance(20);
        assertThat(hostsOf("other")).isEmpty();

        run("node update --availability active host2");
        world.time.advance(20);
        assertThat(hostsOf("other")).containsExactly("host2");
    }

    @ParameterizedTest
    @ValueSource(strings = {"rw", "ro"})
    void jobFollowsTheServiceThatWritesItsDirectory(String access) {
        String job = "  job: {image: job, command: finite, environment: [RUN=%d], volumes: ['/srv/db:/files:" + access
                + "'], deploy: {mode: replicated-job}}";
        first.open("/srv/db");
        start(db("db", MOVABLE));
        first.write("/srv/db", first.open("/srv/db").with("row"));
        second.write("/srv/db", first.open("/srv/db"));

        deploy(db("db", MOVABLE) + job.formatted(1));
        world.time.advance(60);
        assertThat(nodesOfJob()).containsOnly(first.nodeId);

        run("volume update /srv/db --use-node host2");
        deploy(db("db", MOVABLE) + job.formatted(2));
        world.time.advance(60);
        assertThat(nodesOfJob()).contains(second.nodeId);
    }

    @ParameterizedTest
    @ValueSource(strings = {"host1", "host2"})
    void firstJobRunsWhereTheServiceThatWaitsForItMustRun(String host) {
        deploy(dbAfterJob(host, 1));
        world.time.advance(60);

        assertThat(hostsOf("db")).containsExactly(host);
        assertThat(nodesOfJob()).containsExactly(host.equals("host1") ? first.nodeId : second.nodeId);
    }

    @Test
    void jobWaitsWhileNoNodeMeetsTheConstraintsOfItsService() {
        deploy(dbAfterJob("host3", 1));
        world.time.advance(60);

        assertThat(nodesOfJob()).containsExactly("");
        assertThat(reasons()).contains("no node meets the constraints of all services that share bind mount /srv/db");
    }

    @Test
    void stopDoesNotResumeAnUpdateThatLeavesNoDirectory() {
        pauseUpdateAndScaleDownAndUp(MOVABLE.replace("!=x", "!=y")
                .replace("deploy: {", "deploy: {resources: {reservations: {cpus: '9'}}, "));

        assertThat(hostsOf("db")).containsExactly("host1");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void scalingToZeroReturnsWhenTheWriterHasStopped(boolean updateIsPaused) {
        first.stopSeconds = 25;
        start(db("db", MOVABLE + ", stop_grace_period: 30s"));
        first.write("/srv/db", first.open("/srv/db").with("row"));
        if (updateIsPaused) {
            deploy(db("db", MOVABLE.replace("!=x", "==host2")));
            world.time.advance(90);
        }

        run("service scale app_db=0");

        assertThat(world.view().tasks().all()).noneMatch(ConstraintRejection::isOnNode);
    }

    @ParameterizedTest
    @ValueSource(strings = {"service wait app_db", "stack deploy --resolve-image never -c - app"})
    void otherWaitsAtZeroReplicasEndWhenTheWriterHasStopped(String command) {
        first.stopSeconds = 25;
        String db = db("db", BIND + ", stop_grace_period: 30s, deploy: {replicas: %d}");
        start(db.formatted(1));
        deploy(db.formatted(0));

        assertThat(world.run(Clients.ADMIN, command, file(db.formatted(0))).succeeded())
                .isTrue();

        assertThat(world.view().tasks().all()).noneMatch(ConstraintRejection::isOnNode);
    }

    private void pauseUpdateAndScaleDownAndUp(String keys) {
        start(db("db", MOVABLE));
        first.write("/srv/db", first.open("/srv/db").with("row"));
        deploy(db("db", keys));
        world.time.advance(90);
        run("service scale -d app_db=0");
        world.time.advance(20);
        run("service scale -d app_db=1");
        world.time.advance(60);
    }

    @Test
    void constraintOfAJobTakesPrecedenceOverThatOfItsService() {
        deploy(dbAfterJob("host1", 1)
                .replace(
                        "mode: replicated-job",
                        "mode: replicated-job, placement: {constraints: [node.hostname==host2]}"));
        world.time.advance(60);

        assertThat(nodesOfJob()).containsExactly(second.nodeId);
    }

    private static String dbAfterJob(String host, int run) {
        return """
                  db: {image: db, depends_on: {job: {condition: service_completed_successfully}},
                    volumes: ['/srv/db:/files'], deploy: {replicas: 1, placement: {constraints: [node.hostname==%s]}}}
                  job: {image: job, command: finite, environment: [RUN=%d], volumes: ['/srv/db:/job'],
                    deploy: {mode: replicated-job}}
                """.formatted(host, run);
    }

    private List<String> nodesOfJob() {
        return world.manager.control.store().view().tasks().all().stream()
                .filter(task -> task.getServiceAnnotations().getName().equals("app_job"))
                .map(task -> task.getNodeId())
                .toList();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void newReaderPrefersTheDirectoryOfAWriter(boolean writerIsRemoved) {
        start(db("db", MOVABLE));
        first.write("/srv/db", first.open("/srv/db").with("row"));
        run("service create -d --no-resolve-image --name load --replicas 3 --constraint node.hostname==host1 load");
        if (writerIsRemoved) {
            run("service rm app_db");
            world.time.advance(20);
        }

        deploy((writerIsRemoved ? "" : db("db", MOVABLE)) + "  reader: {image: reader, volumes: ['/srv/db:/b:ro']}");
        world.time.advance(20);

        assertThat(hostsOf("reader")).containsExactly("host1");
    }

    @Test
    void failedDrainDoesNotStartAWaitingTaskOnTheCopyOfAnotherService() {
        String other = "  other: {image: other, volumes: ['data:/other'], " + on("host2") + "}";
        deploy(db("db", VOLUME + ", " + on("host1")) + other);
        world.time.advance(50);
        assertThat(hostsOf("other")).containsExactly("host2");
        deploy(db("db", VOLUME + ", deploy: {placement: {constraints: [node.hostname!=host1]}}") + other);
        world.time.advance(40);

        assertFails("node drain --wait --timeout 2m host2", "cannot move");

        assertThat(hostsOf("db")).isEmpty();
    }

    @Test
    void stoppedServiceWithItsOwnCopyBlocksTheMoveOfAnotherCopy() {
        deploy(db("db", VOLUME + ", " + on("host1")) + "  other: {image: other, volumes: ['data:/other'], "
                + on("host2") + "}");
        world.time.advance(50);
        assertThat(hostsOf("other")).containsExactly("host2");
        run("service scale app_db=0");

        assertFails("node drain --wait --timeout 2m host2", "service app_db also mounts volume app_data");
    }

    @Test
    void newServiceWaitsForTheDirectoryOfARemovedNode() {
        start(db("db", MOVABLE));
        run("stack rm app");
        world.time.advance(20);
        first.powerOff(/* orderly= */ false);
        world.time.advance(60);
        run("node rm --force host1");

        deploy(db("db", MOVABLE));
        world.time.advance(60);

        assertThat(hostsOf("db")).isEmpty();
        assertThat(reasons()).contains("on node host1", "volume update /srv/db --start-empty");
    }

    private void startAndMoveToSecondHost() {
        first.open("/srv/db");
        start(db("db", MOVABLE));
        first.write("/srv/db", first.open("/srv/db").with("row"));
        second.write("/srv/db", first.open("/srv/db"));
        run("volume update /srv/db --use-node host2");
        world.time.advance(20);
    }

    @Test
    void recreatedReplicasPreferTheirDirectories() {
        start(db("db", "volumes: ['/srv/db:/files']"));
        first.write("/srv/db", first.open("/srv/db").with("row"));
        run("stack rm app");
        run("service create -d --no-resolve-image --name load --replicas 3 --constraint node.hostname==host1 load");

        deploy(db("db", "volumes: ['/srv/db:/files'], deploy: {replicas: 2}"));

        assertThat(world.working("app_db"))
                .filteredOn(task -> task.slot().endsWith(".1"))
                .extracting(task -> task.host)
                .containsExactly(first);
    }

    @Test
    void recreatedStackFindsItsNewestDirectory() {
        start(db("db", "volumes: ['/srv/db:/files']"));
        second.write("/srv/db", first.open("/srv/db"));
        run("volume update /srv/db --use-node host2");
        world.time.advance(20);
        run("stack rm app");
        run("service create -d --no-resolve-image --name load --replicas 3 --constraint node.hostname==host2 load");

        deploy(db("db", "volumes: ['/srv/db:/files']"));

        assertThat(hostsOf("db")).containsExactly("host2");
    }

    @Test
    void renameSucceedsAfterSlowStopOfPreviousWriter() {
        first.stopSeconds = 25;
        start(db("db", VOLUME + ", stop_grace_period: 30s"));

        Clients.Result result = world.run(Clients.ADMIN, DEPLOY.replace(" -d", ""), file(db("postgres", VOLUME)));

        assertThat(result.succeeded()).as(result.output()).isTrue();
    }

    @ParameterizedTest
    @ValueSource(strings = {"environment: [SITE=%s]", "volumes: ['/srv/%s:/html:ro'], deploy: {labels: [backup=no]}"})
    void unrelatedServiceWithSameImageIsNotARename(String keys) {
        start(db("db", keys.formatted("blog")));

        assertThat(deploy(db("shop", keys.formatted("shop") + ", depends_on: [cache]") + "  cache: {image: cache}")
                        .output())
                .contains("Creating service app_shop");
    }

    @Test
    void serviceIsRenamedWithItsDependency() {
        start(db("db", VOLUME) + "  web: {image: web, depends_on: [db]}");

        deploy(db("postgres", VOLUME) + "  site: {image: web, depends_on: [postgres]}");
        world.time.advance(20);

        assertThat(hostsOf("site")).hasSize(1);
    }

    @Test
    void updateKeepsTaskWhileEngineDoesNotFindItsVolume() {
        world.hosts.forEach(host -> host.volumes.ofPlugin.add("app_data"));
        start(db("db", VOLUME));
        world.hosts.forEach(host -> host.volumes.ofPlugin.clear());

        assertFails("service update --force app_db", "volume app_data");

        assertThat(world.observed.interrupted).isEmpty();
    }

    @Test
    void twoDrainsAreBlockedBySeparateCopiesOfOneVolume() {
        String files = "volumes: ['data:/files']";
        deploy(db("db", files + ", " + on("host1")) + db("other", files + ", " + on("host2")));
        world.time.advance(20);
        assertThat(hostsOf("db")).doesNotContainAnyElementsOf(hostsOf("other"));

        assertFails("node drain --wait --timeout 1m host1", "also mounts volume app_data");
        assertFails("node drain --wait --timeout 1m host2", "also mounts volume app_data");
    }

    @Test
    void replicatedReadersMoveWithTheData() {
        start(db("db", VOLUME) + "  web: {image: web, volumes: ['data:/html:ro'], deploy: {replicas: 2}}");

        run("node drain --wait host1");

        assertThat(hostsOf("db")).containsExactly("host2");
        assertThat(hostsOf("web")).containsExactly("host2", "host2");
    }

    @Test
    void existingVolumeOfPluginIsSharedStorage() {
        world.hosts.forEach(host -> host.volumes.ofPlugin.add("app_data"));
        start(db("db", VOLUME));
        assertThat(VolumeLocations.driver(
                                world.view().volumes().named("app_data").orElseThrow())
                        .getName())
                .isEqualTo("plugin");
        assertFails("volume move app_data --to host2", "does not manage");

        first.powerOff(/* orderly= */ false);
        world.time.advance(30);

        assertThat(hostsOf("db")).containsExactly("host2");
        assertThat(new UnusedDataCheck(world.manager.control.store()).run()).isEmpty();
    }

    @Test
    void moveRequiresBindSourcesOnDestination() {
        first.open("/etc/db");
        start(
                db(
                        "db",
                        "volumes: ['data:/data', {type: bind, source: /etc/db, target: /etc/db, bind: {create_host_path: false}}]"));

        assertFails("volume move app_data --to host2", "bind mount /etc/db");
        assertFails("node drain --wait host1", "bind mount /etc/db");

        assertThat(world.observed.interrupted).isEmpty();
    }

    @Test
    void slowStopDoesNotCountAsSlowStartOfMovedTask() {
        start(db("db", VOLUME));
        run("service update -d --update-max-wait 5s app_db");
        first.stopSeconds = 8;
        second.maxStartSeconds = 2;

        run("volume move app_data --to host2");

        assertThat(hostsOf("db")).containsExactly("host2");
    }

    @Test
    void moveReturnsToSourceIfTaskDoesNotRun() {
        start(db("db", VOLUME));
        second.failingServices.add("app_db");

        assertFails("volume move app_data --to host2", "has failed");

        world.time.advance(60);
        assertThat(hostsOf("db")).containsExactly("host1");
    }

    @ParameterizedTest
    @ValueSource(strings = {VOLUME, BIND})
    void renamedServiceWaitsForPreviousWriter(String mount) {
        first.stopSeconds = 8;
        start(db("db", mount));

        assertThat(deploy(db("postgres", mount)).succeeded()).isTrue();
        assertThat(reasons()).contains("task app_db.1 still writes");

        world.time.advance(30);
        assertThat(hostsOf("postgres")).containsExactly("host1");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "  db: {image: db, deploy: {mode: global, placement: {constraints: [node.hostname==none]}}}",
                "  renamed: {image: db, deploy: {resources: {reservations: {cpus: '9'}}}}",
                "  renamed: {image: db, volumes: [{type: bind, source: /none, target: /x, bind: {create_host_path: false}}]}",
                "  renamed: {image: db, environment: [A=1], depends_on: {migrate: {condition: service_completed_successfully}}}\n"
                        + "  migrate: {image: 'migrate:crash', command: finite, deploy: {mode: replicated-job}}"
            })
    void newNameOrModeIsRefusedIfReplacementMayNotStart(String services) {
        start(db("db", ""));

        Clients.Result result = deploy(services);

        assertThat(result.output()).contains("could not start again", "nothing has changed", "service rm app_db");
        assertThat(result.succeeded()).isFalse();
        assertThat(world.observed.interrupted).isEmpty();
    }

    @Test
    void rollbackDoesNotSeparateTaskFromVolume() {
        String pinned = VOLUME + ", deploy: {placement: {constraints: [node.hostname==%s]}}";
        start(db("db", pinned.formatted("host1")));
        deploy(db("db", pinned.formatted("host2")));
        run("volume move app_data --to host2");
        world.time.advance(30);

        assertFails("stack rollback --dry-run app", "volume app_data");
        assertFails("stack rollback app", "volume app_data");
        assertThat(world.run("stack rollback app").output()).doesNotContain("a name or a mode");
        assertFails("service rollback app_db", "volume app_data");

        assertThat(hostsOf("db")).containsExactly("host2");
    }
}
