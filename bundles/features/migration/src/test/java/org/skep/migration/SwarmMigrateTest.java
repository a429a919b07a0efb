package org.skep.migration;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.skep.migration.EngineJson.child;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.skep.api.SkepException;
import org.skep.protocol.Annotations;
import org.skep.protocol.ConfigSpec;
import org.skep.protocol.HostPaths;
import org.skep.protocol.Node;
import org.skep.protocol.ServiceSpec;
import org.skep.protocol.Volume;
import org.skep.protocol.VolumeLocations;
import org.skep.protocol.control.MigrationObjects;
import org.skep.protocol.volume.VolumeLocation;
import org.skep.template.Json;

class SwarmMigrateTest {

    private static final String ANONYMOUS = "a".repeat(64);
    private static final String DISCARD = "--discard-anonymous-volumes";
    private static final List<Object> DATABASE_MOUNTS = List.of(
            Map.of("Type", "volume", "Name", "shop_data", "Destination", "/data"),
            Map.of("Type", "bind", "Source", "/etc", "Destination", "/host"),
            Map.of("Type", "volume", "Name", ANONYMOUS, "Destination", "/var/lib/db"));
    private static final String LOSS =
            "service shop_db has the anonymous volume " + ANONYMOUS + " at /var/lib/db on node host2";

    @TempDir
    Path stateDir;

    private MigrationFixture fixture;

    @BeforeEach
    void createSwarms() {
        fixture = new MigrationFixture(stateDir);
    }

    private void assertFails(String fragment, String... arguments) {
        assertThatThrownBy(() -> fixture.run(arguments))
                .isInstanceOfSatisfying(
                        SkepException.class, e -> assertThat(e.line()).contains(fragment));
    }

    @Test
    void migratesThereBackAndThereAgain() {
        assertThat(fixture.run("--force"))
                .containsPattern("shop_db +0\\.\\ds +0\\.\\ds")
                .contains("shop_web");
        fixture.assertRunsInSkep();

        assertThat(fixture.run("--rollback", "--force")).contains("DOWNTIME", "The services run in swarm mode.");
        fixture.assertRunsInSwarmMode();

        fixture.run("--force");
        fixture.assertRunsInSkep();
    }

    @Test
    void stopsATaskThatSwarmModeMissedWhenScalingDown() {
        fixture.swarmMode.conflictingService = "shop_db";

        fixture.run("--force");

        fixture.assertRunsInSkep();
    }

    @Test
    void readsSecretsOnAHostWithSelinux() {
        fixture.swarmMode.enforcesSelinux = true;

        fixture.run("--force");

        fixture.assertRunsInSkep();
    }

    @Test
    void convertsObjects() throws IOException {
        fixture.run("--force");

        MigrationObjects created = fixture.leader.created;
        ServiceSpec database = created.getServices(0);
        assertThat(database.getTask().getNetworks(0).getTarget()).isEqualTo("shop_back");
        assertThat(database.getTask().getContainer().getSecrets(0).getSecretId())
                .isEmpty();
        ServiceSpec web = created.getServices(1);
        assertThat(web.getEndpoint().getPorts(0).getPublishedPort()).isEqualTo(30_000);
        assertThat(web.getTask().getPlacement().getConstraintsList()).containsExactly("node.id==skep-n1");
        assertThat(created.getNetworks(0).getIpam().getConfigs(0).getSubnet()).isEqualTo("10.0.1.0/24");
        assertThat(created.getNetworks(0).getDriverConfig().getOptionsMap()).isEmpty();
        assertThat(created.getNodes(1).getLabelsMap()).containsEntry("rack", "r2");
        assertThat(fixture.control
                        .configs()
                        .get("shop_site")
                        .getSpec()
                        .getData()
                        .toStringUtf8())
                .isEqualTo("blue");
        assertThat(Files.readString(stateDir.resolve("migration.json")))
                .contains("\"Phase\":\"migrated\"")
                .doesNotContain(Base64.getEncoder().encodeToString(FakeSwarmMode.PASSWORD.toByteArray()));
    }

    @Test
    void dryRunChangesNothing() {
        assertThat(fixture.run("--dry-run")).contains("Ready to migrate", "services: 2", "volumes: 1");

        assertThat(fixture.swarmMode.changes).isEmpty();
        assertThat(fixture.leader.journal().getSequence()).isZero();
        assertThat(fixture.control.secrets.all).isEmpty();
    }

    @Test
    void createsSwarmBesideSwarmModeExceptInDryRun() {
        fixture.swarm.inactive();
        assertThat(fixture.run("--dry-run")).contains("not checked yet");
        assertThat(fixture.swarm.creation).isNull();

        fixture.run("--prepare");

        assertThat(fixture.swarm.creation.addresses().advertise()).contains("192.0.2.1:2477");
        assertThat(fixture.swarm.creation.addressPools()).containsExactly("10.128.0.0/9");
        assertThat(fixture.control.secrets.all).hasSize(1);
        fixture.assertRunsInSwarmMode();
    }

    @Test
    void stopsNothingWithoutConfirmation() {
        fixture.session.typing("n");

        assertThat(fixture.run()).startsWith("Cancelled");
        fixture.assertRunsInSwarmMode();
    }

    @Test
    void reportsAllRefusalsBeforeAnyChange() {
        fixture.control.nodes.remove(2);
        fixture.control
                .configs()
                .create(ConfigSpec.newBuilder()
                        .setAnnotations(Annotations.newBuilder().setName("shop_site"))
                        .build());
        fixture.control.registries.failure = Optional.of(SkepException.user("DENIED", "access denied", ""));
        fixture.leader.dryRunProblems.add("port 30000 is already in use");
        fixture.leader.standaloneContainers.add(Map.of(
                "Names", List.of("/debug"), "NetworkSettings", Map.of("Networks", Map.of("shop_back", Map.of()))));
        fixture.swarmMode.secrets.add(
                Map.of("ID", "s2", "Spec", Map.of("Name", "dsn", "Templating", Map.of("Name", "golang"))));
        fixture.swarmMode.services.get("shop_web").put("UpdateStatus", Map.of("State", "updating"));
        fixture.swarmMode.createService("""
                {"Name": "job", "Mode": {"ReplicatedJob": {}}, "TaskTemplate": {"ContainerSpec": {"Image": "db:1"}}}
                """);
        fixture.swarmMode.createService("""
                {"Name": "cache", "TaskTemplate": {"Placement": {"Constraints": ["engine.labels.disk==ssd"]},
                 "ContainerSpec": {"Image": "private/cache:1",
                   "Mounts": [{"Type": "volume", "Source": "v-{{.Node.ID}}", "Target": "/v"}]}},
                 "Mode": {"Replicated": {"Replicas": 1}}}
                """);
        fixture.swarmMode.createService("""
                {"Name": "iis", "TaskTemplate": {"ContainerSpec": {"Image": "web:1",
                 "Privileges": {"CredentialSpec": {"File": "spec.json"}}}}}
                """);
        fixture.swarmMode.pluginServices.add(Map.of("Spec", Map.of("Name", "storage")));

        assertFails("no service was stopped", "--force");

        assertThat(fixture.session.stderr())
                .contains(
                        "refused: node host3 has no ready Skep node",
                        "skep swarm join --listen-addr 0.0.0.0:2477 --token SWMTKN-1-digest-w",
                        "refused: config shop_site already exists in Skep",
                        "refused: port 30000 is already in use",
                        "refused: container debug on node host1 is attached to network shop_back",
                        "refused: secret dsn is a template",
                        "refused: service shop_web is being updated",
                        "refused: job job is running",
                        "refused: service cache names volume v-{{.Node.ID}}",
                        "refused: service cache runs on node host1, but Skep's node does not meet",
                        "refused: service cache: image private/cache:1 is missing",
                        "refused: service iis: TaskTemplate.ContainerSpec.Privileges.CredentialSpec is not supported",
                        "refused: service storage runs an engine plug-in");
        assertThat(fixture.swarmMode.changes).isEmpty();
    }

    @Test
    void losesAnAnonymousVolumeOnlyWithTheFlag() {
        fixture.containers.mounts.put("shop_db", DATABASE_MOUNTS);

        assertFails("1 problem", "--force");
        assertThat(fixture.session.stderr()).contains("refused: " + LOSS).containsSubsequence("named volume", DISCARD);
        assertThat(fixture.swarmMode.changes).isEmpty();

        fixture.run("--force", DISCARD);
        assertThat(fixture.session.stderr()).contains("warning: " + LOSS);
        fixture.assertRunsInSkep();
    }

    @Test
    void rollbackLosesAnAnonymousVolumeOnlyWithTheFlag() {
        fixture.run("--force");
        fixture.containers.mounts.put("shop_db", DATABASE_MOUNTS);

        assertFails("1 problem", "--rollback", "--force");
        assertThat(fixture.session.stderr()).contains("refused: " + LOSS);
        fixture.assertRunsInSkep();

        fixture.run("--rollback", "--force", DISCARD);
        fixture.assertRunsInSwarmMode();
    }

    @Test
    void finishDeletesTheAnonymousVolumeOfAStoppedTaskOnlyWithTheFlag() {
        fixture.run("--force");
        Map<String, String> labels =
                Map.of("com.docker.swarm.task.id", "t1", "com.docker.swarm.service.name", "shop_db");
        fixture.leader.stoppedContainers.add(Map.of("Labels", labels, "Mounts", DATABASE_MOUNTS));
        fixture.leader.stoppedContainers.add(
                Map.of("Mounts", List.of(Map.of("Type", "volume", "Name", "b".repeat(64), "Destination", "/v"))));

        assertFails("1 problem", "--finish", "--force");
        assertThat(fixture.session.stderr()).contains("refused: " + LOSS);
        assertThat(fixture.swarmMode.departed).isEmpty();

        fixture.run("--finish", "--force", DISCARD);
        assertThat(fixture.swarmMode.departed).hasSize(3);
    }

    @Test
    void refusesNodeThatIsDown() {
        child(fixture.swarmMode.nodes.get("n3"), "Status").put("State", "down");

        assertFails("1 problem", "--force");
        assertThat(fixture.session.stderr()).contains("node host3 is down in swarm mode");
    }

    @Test
    void completedJobRunsOnNeitherSide() {
        fixture.swarmMode.createService("""
                {"Name": "shop_schema", "Mode": {"ReplicatedJob": {}},
                 "TaskTemplate": {"Networks": [{"Target": "net1"}], "ContainerSpec": {"Image": "db:1"}}}
                """);
        fixture.swarmMode.completeTasks("shop_schema");

        fixture.run("--force");
        assertThat(fixture.leader.created.getServicesList()).hasSize(3);
        assertThat(fixture.leader.created.getCompletedTasksList())
                .extracting(task -> task.getService())
                .containsExactly("shop_schema");
        fixture.run("--rollback", "--force");

        assertThat(Json.compact(fixture.swarmMode.services.get("shop_schema")))
                .contains(SwarmModeService.PARKED_CONSTRAINT);
        assertThat(fixture.session.stderr()).contains("service shop_schema has ended, and stays parked");
    }

    @Test
    void failedStartNamesRollbackAndPreventsFinish() {
        fixture.leader.tasksFail = true;

        assertFails("service shop_db runs 0 of 1 tasks (no such image)", "--force");
        assertFails("--rollback", "--force");
        assertFails("cannot finish the migration: 2 problems", "--finish", "--force");

        fixture.run("--rollback", "--force");
        fixture.assertRunsInSwarmMode();
    }

    @Test
    void migratesServiceThatIsScaledToZero() {
        fixture.swarmMode.createService("""
                {"Name": "report", "Mode": {"Replicated": {"Replicas": 1}},
                 "TaskTemplate": {"RestartPolicy": {"Condition": "on-failure"}, "ContainerSpec": {"Image": "db:1"}}}
                """);
        fixture.swarmMode.completeTasks("report");
        assertThat(fixture.run("--dry-run")).contains("services: 2");

        SwarmModeService.setReplicas(child(fixture.swarmMode.services.get("report"), "Spec"), 0);
        assertThat(fixture.run("--dry-run")).contains("services: 3");
    }

    @Test
    void rollbackStopsTaskThatSwarmModeMovesAwayFromItsData() {
        fixture.run("--force");
        fixture.swarmMode.failingService = "shop_db";

        assertFails("moved a task of service shop_db to a node without its data", "--rollback", "--force");
        assertThat(fixture.containers.running(false)).doesNotContain("shop_db");

        fixture.containers.violations.clear();
        fixture.run("--rollback", "--force");
        fixture.assertRunsInSwarmMode();
    }

    @Test
    void finishIsRefusedWhileSwarmModeRunsTask() {
        fixture.run("--force");
        fixture.swarmMode.setAvailability("n1", "active");
        fixture.swarmMode.createService("""
                {"Name": "late", "TaskTemplate": {"ContainerSpec": {"Image": "web:1"}}}
                """);

        assertFails("cannot finish the migration: 1 problem", "--finish", "--force");

        assertThat(fixture.session.stderr()).contains("container late on node host1 is a task of swarm mode");
        assertThat(fixture.swarmMode.departed).isEmpty();
    }

    @Test
    void sendsTheNodesOfTasksWithMountsAndRemovesTheirRecords() {
        fixture.swarmMode.createService("""
                {"Name": "files", "Mode": {"Replicated": {"Replicas": 1}},
                 "TaskTemplate": {"Placement": {"Constraints": ["node.id==n1"]}, "ContainerSpec": {"Image": "web:1",
                   "Mounts": [{"Type": "bind", "Source": "/srv/files", "Target": "/files"}]}}}
                """);

        fixture.run("--force");
        assertThat(fixture.leader.created.getTasksList())
                .extracting(task -> task.getService() + "." + task.getSlot() + " " + task.getNodeId())
                .containsExactlyInAnyOrder(
                        "files.1 " + FakeMigrations.PREFIX + "n1", "shop_db.1 " + FakeMigrations.PREFIX + "n2");

        fixture.run("--rollback", "--force");
        assertThat(fixture.leader.removedVolumes).containsExactlyInAnyOrder("shop_data", HostPaths.id("/srv/files"));
    }

    @Test
    void rollbackFollowsMovedVolume() {
        fixture.run("--force");
        moveDataTo(0);

        fixture.run("--rollback", "--force");

        fixture.assertRunsInSwarmMode();
    }

    @Test
    void rollbackIsRefusedIfDataIsOnDrainedNode() {
        fixture.run("--force");
        moveDataTo(2);

        assertFails("no service was stopped", "--rollback", "--force");

        assertThat(fixture.session.stderr()).contains("no active node of swarm mode has the data of service shop_db");
        fixture.assertRunsInSkep();
    }

    private void moveDataTo(int nodeIndex) {
        Node node = fixture.control.nodes.get(nodeIndex);
        fixture.control.volumes.replaceAll(volume ->
                VolumeLocations.with(VolumeLocations.withoutCurrent(volume), node, VolumeLocation.State.CURRENT));
        fixture.containers.dataNode = "n" + (nodeIndex + 1);
    }

    @Test
    void rollbackListsChangesThatItDiscards() {
        fixture.run("--force");
        fixture.control.services.replaceAll(service -> service.getId().equals("shop_web")
                ? service.toBuilder().setPreviousSpec(service.getSpec()).build()
                : service);

        assertThat(fixture.run("--rollback")).startsWith("Cancelled");

        assertThat(fixture.session.stderr())
                .contains("service shop_web was changed")
                .doesNotContain("shop_db was changed");
        fixture.assertRunsInSkep();
    }

    @Test
    void rollbackListsTheBackupSchedulesThatItRemoves() {
        fixture.run("--force");
        fixture.control.volumes.replaceAll(volume -> {
            Volume.Builder scheduled = volume.toBuilder();
            scheduled.getSpecBuilder().getBackupBuilder().setTarget("s3").setSchedule("0 3 * * *");
            return scheduled.build();
        });

        fixture.run("--rollback", "--dry-run");

        assertThat(fixture.session.stderr())
                .contains("warning: volume shop_data got the backup schedule \"0 3 * * *\" for target s3");
    }

    @Test
    void rollbackListsTheCopiesThatMovesHaveKept() {
        fixture.run("--force");
        moveDataTo(0);
        Node source = fixture.control.nodes.get(1);
        fixture.control.volumes.replaceAll(volume -> VolumeLocations.with(volume, source, VolumeLocation.State.MOVED));

        fixture.run("--rollback", "--dry-run");

        assertThat(fixture.session.stderr())
                .contains("warning: node host2 has an outdated copy of volume shop_data")
                .doesNotContain("node host1 has an outdated copy");
    }

    @Test
    void finishRequiresCutOverAndPreventsRollback() {
        assertFails("the services do not run in Skep", "--finish", "--force");
        fixture.run("--force");
        fixture.run("--finish", "--force");

        assertFails("a rollback is impossible after --finish", "--rollback", "--force");
    }

    @Test
    void noticeAppearsOnlyInSwarmMode() throws InterruptedException {
        SwarmModeClient client = new SwarmModeClient(fixture.swarmMode);
        assertThat(SwarmModeNotice.of(client).orElseThrow()).contains("swarm migrate");

        fixture.swarmMode.departed.add("n1");
        assertThat(SwarmModeNotice.of(client)).isEmpty();
    }
}
