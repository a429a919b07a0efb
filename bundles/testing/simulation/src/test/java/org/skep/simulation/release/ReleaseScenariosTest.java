package org.skep.simulation.release;

import static org.assertj.core.api.Assertions.assertThat;
import static org.skep.control.server.ManagerFixture.assertRefused;
import static org.skep.simulation.release.Shop.ADMIN;
import static org.skep.simulation.release.Shop.LIMITED;
import static org.skep.simulation.release.ShopFiles.STACK;
import static org.skep.simulation.release.ShopFiles.WEB;

import com.google.protobuf.ByteString;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.skep.api.command.ListOptions;
import org.skep.api.stack.StackSource;
import org.skep.api.swarm.SecretValue;
import org.skep.backups.SampleServices;
import org.skep.backups.repository.BackupContent;
import org.skep.control.LeaderStub;
import org.skep.control.server.ManagerFixture;
import org.skep.control.server.content.ContentMethods;
import org.skep.control.server.network.FakeOverlayDriver;
import org.skep.control.server.service.CheckedUpdateWriter;
import org.skep.control.testing.CommandRunner;
import org.skep.control.testing.FakeSession;
import org.skep.git.GitSecrets;
import org.skep.git.GitStackSource;
import org.skep.git.SyncController;
import org.skep.ingress.route.Site;
import org.skep.protocol.Cluster;
import org.skep.protocol.Mount;
import org.skep.protocol.Node;
import org.skep.protocol.PortConfig;
import org.skep.protocol.RestartPolicy;
import org.skep.protocol.ServiceSpec;
import org.skep.protocol.Task;
import org.skep.protocol.TaskSpec;
import org.skep.protocol.UpdateConfig;
import org.skep.protocol.VolumeSpec;
import org.skep.protocol.access.UserRole;
import org.skep.protocol.control.CreateServiceRequest;
import org.skep.protocol.revision.StackRelease;
import org.skep.protocol.revision.StackRelease.Result;
import org.skep.protocol.stack.StackChange;
import org.skep.protocol.stack.StackSpec;
import org.skep.protocol.volume.BackupSettingUser;
import org.skep.protocol.volume.VolumeBackupPolicy;
import org.skep.releases.StackPromote;
import org.skep.rules.CheckedUpdates;
import org.skep.rules.Revisions;
import org.skep.rules.SpecsInUse;
import org.skep.simulation.host.SimulatedOverlay;
import org.skep.stacks.StackMembers;

/** The combinations that the random sequences of {@link ReleaseModelTest} do not reach, or reach rarely. */
@Tag("slow")
class ReleaseScenariosTest {
    private static final Facts FIRST =
            Facts.NONE.with(Key.IMAGE, "good1").with(Key.CONFIG, "config1").with(Key.SECRET, "secret1");
    private static final Facts CANARY = FIRST.with(Key.IMAGE, "good2").with(Key.CANARY, "1");

    private final SimulatedRepository repository = new SimulatedRepository(this::deployCommit);
    private Shop shop;

    @BeforeEach
    void start() throws IOException, InterruptedException {
        shop = new Shop(new SyncController(repository, repository));
    }

    @AfterEach
    void close() {
        shop.close();
    }

    private void deployCommit(String user) {
        shop.deploy(user, ShopFiles.stack(FIRST), false, repository.commit);
    }

    private void deploy(Facts files) throws InterruptedException {
        deploy(ADMIN, ShopFiles.stack(files));
    }

    private void deploy(String user, StackSpec.Builder stack) throws InterruptedException {
        shop.deploy(user, stack, true, "");
        shop.swarm.settle();
    }

    private void rollBack() throws InterruptedException {
        shop.rollBackStack(ADMIN, STACK);
        shop.swarm.settle();
    }

    private StackRelease release() {
        return shop.history().get(0).getRelease();
    }

    /** Releases that were stored below feature level 4 have no record. */
    private void removeRecords() {
        shop.swarm.store.write(tx -> shop.history()
                .forEach(
                        revision -> tx.update(revision.toBuilder().clearRecord().build())));
    }

    private static StackSpec.Builder withWeb(Facts files, Consumer<ServiceSpec.Builder> change) {
        StackSpec.Builder stack = ShopFiles.stack(files);
        change.accept(stack.getServicesBuilder(0));
        return stack;
    }

    private static void mountHost(ServiceSpec.Builder service) {
        service.getTaskBuilder()
                .getContainerBuilder()
                .addMountsBuilder()
                .setType(Mount.Type.BIND)
                .setSource("/")
                .setTarget("/host");
    }

    @Test
    void rollbackOfAnAdminDoesNotApproveARemovedConfigOfALimitedUser() throws InterruptedException {
        StackSpec.Builder files = ShopFiles.stack(FIRST);
        files.getConfigsBuilder(1).setData(ByteString.copyFromUtf8("script of ci"));
        deploy(LIMITED, files);
        deploy(ADMIN, ShopFiles.stack(FIRST.with(Key.IMAGE, "good2")).removeConfigs(1));
        rollBack();

        assertRefused(
                "RESTRICTED_CONTENT",
                "config shop_job",
                () -> deploy(
                        ADMIN, ShopFiles.stack(FIRST.with(Key.AGENT, "agent")).removeConfigs(1)));
    }

    @Test
    void deployWithHostAccessNeedsAnAdminsApprovalOfALimitedUsersConfig() throws InterruptedException {
        deploy(FIRST);
        shop.updateContent(LIMITED, ContentMethods.CONFIGS, "shop_job", "script of ci");
        StackSpec.Builder external =
                ShopFiles.stack(FIRST.with(Key.AGENT, "agent")).removeConfigs(1);
        assertRefused("RESTRICTED_CONTENT", "config shop_job", () -> deploy(ADMIN, external));

        shop.updateContent(LIMITED, ContentMethods.CONFIGS, "shop_job", "script of ci");
        assertRefused("RESTRICTED_CONTENT", "config shop_job", () -> deploy(ADMIN, external));

        shop.updateContent(ADMIN, ContentMethods.CONFIGS, "shop_job", "script of ci");
        deploy(ADMIN, external);
        assertThat(shop.tasks("shop_agent")).hasSize(1);
    }

    @Test
    void servingRevisionOutlastsManyUnpromotedReleases() throws InterruptedException {
        deploy(FIRST);
        List<Task> tasks = shop.tasks(WEB);
        for (int number = 2; number < 25; number++) {
            deploy(CANARY.with(Key.IMAGE, "good" + number).with(Key.CONFIG, "config" + number));
        }
        assertThat(shop.history()).hasSize(Revisions.MAX_REVISIONS + 1);

        rollBack();

        assertThat(shop.tasks(WEB)).isEqualTo(tasks);
        assertThat(shop.history().get(0).getRollbackTo()).isEqualTo(1);
    }

    @Test
    void historyWithoutRecordsSkipsTheRejectedCanary() throws InterruptedException {
        deploy(FIRST);
        deploy(CANARY);
        removeRecords();
        shop.rollBackWeb(ADMIN);
        shop.swarm.settle();
        deploy(CANARY.with(Key.IMAGE, "good3").with(Key.API, "api"));
        removeRecords();

        deploy(CANARY.with(Key.IMAGE, "good4").with(Key.API, "api"));

        rollBack();

        assertThat(shop.swarm.runningImages(WEB)).containsExactly("app:good1", "app:good1");
        assertThat(shop.tasks("shop_api"))
                .as("a service that was serving when the release began")
                .hasSize(1);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void automaticRollbackGivesALimitedUserNoHostAccess(boolean hasRecord) throws InterruptedException {
        deploy(FIRST.with(Key.AGENT, "agent"));
        shop.as(LIMITED).call(leader -> leader.removeService(LeaderStub.reference("shop_agent")));
        deploy(LIMITED, ShopFiles.stack(CANARY).setRollbackOnFailure(true));
        if (!hasRecord) {
            removeRecords();
        }
        shop.updateContent(LIMITED, ContentMethods.CONFIGS, "shop_job", "script of ci");
        shop.rollBackWeb(LIMITED);
        shop.swarm.settle();

        assertThat(release().getResult()).isNotEqualTo(Result.IN_PROGRESS);
        assertThat(shop.swarm.view().services().named("shop_agent")).isEmpty();
    }

    @Test
    void limitedUserCannotChangeThePrivilegedRevisionBehindACanary() throws InterruptedException {
        deploy(ADMIN, withWeb(FIRST.with(Key.CANARY, "1"), ReleaseScenariosTest::mountHost));
        shop.updateWeb(
                LIMITED, web -> web.getTaskBuilder().getContainerBuilder().clearMounts());
        shop.swarm.settle();

        assertRefused(
                "FORBIDDEN",
                "bind mount",
                () -> shop.updateContent(LIMITED, ContentMethods.CONFIGS, "shop_config", "script of ci"));
        assertRefused(
                "FORBIDDEN",
                "bind mount",
                () -> shop.updateWeb(LIMITED, web -> web.getAnnotationsBuilder().putLabels("a", "b")));
    }

    @Test
    void rollbackToHostAccessDropsTheChangesOfTasks() throws InterruptedException {
        deploy(ADMIN, withWeb(FIRST, ReleaseScenariosTest::mountHost));
        TaskSpec privileged = shop.web().getSpec().getTask();
        deploy(FIRST);
        shop.updateWeb(
                LIMITED, web -> web.getTaskBuilder().getContainerBuilder().addArgs("of ci"));
        shop.swarm.settle();

        rollBack();

        assertThat(shop.web().getSpec().getTask()).isEqualTo(privileged);
    }

    @Test
    void unchangedFilesRetryAnUpdateThatStoppedTheOldTask() throws InterruptedException {
        Consumer<ServiceSpec.Builder> stopFirst =
                web -> web.clearUpdate().getReplicatedBuilder().setReplicas(1);
        deploy(ADMIN, withWeb(FIRST, stopFirst));
        StackSpec.Builder files = withWeb(FIRST.with(Key.IMAGE, "good2"), stopFirst);
        shop.swarm.agents.failingImages.add("app:good2");
        deploy(ADMIN, files);
        shop.swarm.advance(Duration.ofMinutes(20));
        String reason = release().getReason();

        deploy(ADMIN, files);
        assertThat(release().getReason()).contains("update paused").isNotEqualTo(reason);
        assertThat(SpecsInUse.stable(shop.web())
                        .getSpec()
                        .getTask()
                        .getContainer()
                        .getImage())
                .isEqualTo("app:good1");

        shop.swarm.agents.failingImages.clear();
        deploy(ADMIN, files);
        assertThat(release().getResult()).isEqualTo(Result.SUCCEEDED);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void unchangedFilesRetryANewServiceOrJob(boolean job) throws InterruptedException {
        ServiceSpec.Builder added = ShopFiles.service("shop_added", "added").clearUpdate();
        if (job) {
            added.getReplicatedJobBuilder().setMaxConcurrent(1).setTotalCompletions(1);
            added.getTaskBuilder().getRestartBuilder().setCondition(RestartPolicy.RestartCondition.NONE);
        }
        shop.swarm.agents.failingImages.add("app:added");
        deploy(ADMIN, ShopFiles.stack(FIRST).addServices(added));
        shop.swarm.advance(Duration.ofMinutes(20));
        assertThat(release().getResult()).isEqualTo(Result.FAILED);

        shop.swarm.agents.failingImages.clear();
        deploy(ADMIN, ShopFiles.stack(FIRST).addServices(added));

        assertThat(release().getResult()).isEqualTo(Result.SUCCEEDED);
    }

    @ParameterizedTest
    @ValueSource(strings = {"good2", "crash2", "badstep2", "pruned"})
    void objectsOfTheOldRevisionStayUntilAReleaseSucceeds(String image) throws InterruptedException {
        LeaderStub admin = shop.as(ADMIN);
        admin.call(leader -> leader.createNetwork(ManagerFixture.network("shared")));
        admin.call(leader -> leader.createSecret(ShopFiles.secret("shop_token", "token")));
        admin.call(leader -> leader.createSecret(ShopFiles.secret("shop_users", "ann:password")));
        deploy(
                ADMIN,
                withWeb(
                        FIRST.with(Key.IMAGE, "good-token").with(Key.AUTH, "shop_users"),
                        web -> web.getTaskBuilder().addNetworksBuilder().setTarget("shared")));
        List<Runnable> removals = List.of(
                () -> admin.call(leader -> leader.removeNetwork(LeaderStub.reference("shared"))),
                () -> admin.call(leader -> leader.removeSecret(LeaderStub.reference("shop_token"))),
                () -> admin.call(leader -> leader.removeSecret(LeaderStub.reference("shop_users"))));
        shop.swarm.agents.failingImages.add("app:pruned");

        deploy(
                ADMIN,
                image.equals("pruned")
                        ? ShopFiles.stack(FIRST.with(Key.API, image)).removeServices(0)
                        : ShopFiles.stack(CANARY.with(Key.IMAGE, image)));
        removals.forEach(removal -> assertRefused("IN_USE", WEB, removal::run));

        deploy(FIRST);
        removals.forEach(Runnable::run);
    }

    @Test
    void pruneKeepsTheSecretOfARouteThatAServiceRollbackRestores() throws InterruptedException {
        deploy(
                ADMIN,
                ShopFiles.stack(FIRST.with(Key.AUTH, "shop_old")).addSecrets(ShopFiles.secret("shop_old", "ann:one")));
        deploy(FIRST.with(Key.IMAGE, "good2"));
        deploy(FIRST.with(Key.IMAGE, "good2"));

        shop.rollBackWeb(ADMIN);

        assertThat(shop.swarm.view().secrets().named("shop_old")).isPresent();
    }

    @Test
    void routeWithAMissingOrUnusableSecretIsRefused() {
        assertRefused("NOT_FOUND", "use the full name, shop_secret", () -> deploy(FIRST.with(Key.AUTH, "secret")));
        assertRefused("SECRET_UNUSABLE", "line 1", () -> deploy(FIRST.with(Key.AUTH, "shop_secret")));
        for (String secret : List.of("missing", "shop_secret")) {
            assertRefused(
                    secret.equals("missing") ? "NOT_FOUND" : "SECRET_UNUSABLE",
                    "the certificate of route a.test",
                    () -> deploy(
                            ADMIN,
                            withWeb(
                                    FIRST,
                                    web -> web.getAnnotationsBuilder()
                                            .putLabels("skep.route", "a.test:80,tls=secret:" + secret))));
        }
    }

    @Test
    void restoreRefusesATakenRouteAndSuspendsTheRepository() throws InterruptedException {
        GitStackSource source = new GitStackSource(shop.git, repository, repository);
        repository.commit = "c1";
        source.deploy(
                new StackSource.Request(STACK, Map.of("--git", "https://git.test/shop"), List.of(), true, true),
                new FakeSession());
        shop.swarm.settle();
        BackupContent backup = shop.swarm.backUp();
        shop.swarm.stacks.remove(STACK);
        ServiceSpec.Builder other = SampleServices.service("other", "app:1");
        ShopFiles.setRoutes(other, FIRST);
        shop.swarm.deploy(other);
        assertThat(source.list(new ListOptions()).stacks()).isEmpty();

        assertRefused("ROUTE_TAKEN", "service other", () -> shop.restoreStack(ADMIN, STACK, backup));

        shop.swarm.services.remove("other");
        shop.restoreStack(ADMIN, STACK, backup);
        shop.swarm.settle();
        assertThat(source.list(new ListOptions()).columns().stream()
                        .map(column -> String.valueOf(column.value().apply(STACK))))
                .contains("c1", "suspended");
    }

    @Test
    void secretOfARepositoryCannotBeRemoved() throws InterruptedException {
        shop.swarm.extensions.secrets().plugins().add("git", new GitSecrets(shop.git));
        shop.as(ADMIN).call(leader -> leader.createSecret(ShopFiles.secret("shop_git", "token")));
        new GitStackSource(shop.git, repository, repository)
                .deploy(
                        new StackSource.Request(
                                STACK,
                                Map.of("--git", "https://git.test/shop", "--git-secret", "shop_git"),
                                List.of(),
                                true,
                                true),
                        new FakeSession());

        assertRefused(
                "IN_USE",
                "the Git deploy of stack shop",
                () -> shop.as(ADMIN).call(leader -> leader.removeSecret(LeaderStub.reference("shop_git"))));
    }

    @Test
    void limitedUserCannotReplaceTheScriptThatAnAdminsRollbackRestores() throws InterruptedException {
        deploy(FIRST.with(Key.AGENT, "agent1"));
        deploy(CANARY.with(Key.AGENT, "agent2"));
        LeaderStub limited = shop.as(LIMITED);
        limited.call(leader -> leader.removeService(LeaderStub.reference("shop_agent")));
        Runnable removal = () -> limited.call(leader -> leader.removeConfig(LeaderStub.reference("shop_job")));
        assertRefused("IN_USE", "shop_agent", removal::run);

        deploy(FIRST.with(Key.AGENT, "agent1"));
        deploy(FIRST);
        removal.run();
        limited.call(leader -> leader.createConfig(ShopFiles.stack(FIRST).getConfigs(1)));
        assertRefused("RESTRICTED_CONTENT", "shop_job", this::rollBack);
    }

    @Test
    void releaseOfAnUnknownUserIsRolledBackWithoutHostAccess() throws InterruptedException {
        deploy(FIRST.with(Key.AGENT, "agent"));
        deploy(LIMITED, ShopFiles.stack(CANARY).setRollbackOnFailure(true));
        removeRecords();
        Cluster.Builder cluster = shop.swarm.view().cluster().orElseThrow().toBuilder();
        cluster.getAccessBuilder().clearLimitedUsers();
        shop.swarm.store.write(tx -> tx.update(cluster.build()));

        shop.rollBackWeb(ADMIN);
        shop.swarm.settle();

        assertThat(release().getReason()).contains("the rollback failed", "bind mount");
    }

    @ParameterizedTest
    @CsvSource({"new, USER_ROLE_OPERATOR, was removed", "2, USER_ROLE_VIEWER, needs the role operator"})
    void automaticRollbackHasTheCurrentRightsOfTheSameUser(String id, UserRole role, String reason)
            throws InterruptedException {
        deploy(FIRST);
        deploy(LIMITED, ShopFiles.stack(CANARY).setRollbackOnFailure(true));
        Cluster.Builder cluster = shop.swarm.view().cluster().orElseThrow().toBuilder();
        cluster.getAccessBuilder().getLimitedUsersBuilder(0).setId(id).setRole(role);
        shop.swarm.store.write(tx -> tx.update(cluster.build()));

        shop.rollBackWeb(ADMIN);
        shop.swarm.settle();

        assertThat(release().getReason()).contains("the rollback failed", reason);
    }

    @Test
    void updateInItsMonitoringPeriodIsNoRollbackTarget() throws InterruptedException {
        deploy(FIRST);
        deploy(
                ADMIN,
                withWeb(
                        FIRST.with(Key.IMAGE, "good2"),
                        web -> web.getUpdateBuilder().getMonitorBuilder().setSeconds(600)));
        shop.updateContent(ADMIN, ContentMethods.SECRETS, "shop_secret", "secret2");

        shop.rollBackWeb(ADMIN);
        shop.swarm.settle();

        assertThat(shop.swarm.runningImages(WEB)).containsOnly("app:good1");
        assertThat(shop.swarm.services.explain(WEB).toString()).doesNotContain("old version");
        assertThat(shop.swarm.services.history(WEB).get(0).getRollbackTo()).isEqualTo(1);
    }

    @Test
    void limitedUsersReleaseRegainsASharedNetwork() throws InterruptedException {
        shop.as(ADMIN).call(leader -> leader.createNetwork(ManagerFixture.network("shared")));
        deploy(
                ADMIN,
                withWeb(FIRST, web -> web.getTaskBuilder().addNetworksBuilder().setTarget("shared")));

        deploy(LIMITED, ShopFiles.stack(FIRST.with(Key.IMAGE, "crash2")).setRollbackOnFailure(true));

        assertThat(shop.web().getSpec().getTask().getNetworksList()).hasSize(1);
    }

    @Test
    void pausedServiceDoesNotFailAReleaseThatOmitsIt() throws InterruptedException {
        deploy(FIRST);
        deploy(FIRST.with(Key.IMAGE, "crash2"));

        shop.deploy(ADMIN, ShopFiles.stack(FIRST.with(Key.API, "api")).removeServices(0), false, "");
        shop.swarm.settle();

        assertThat(release().getResult()).isEqualTo(Result.SUCCEEDED);
    }

    @Test
    void onlyANamedRevisionUndoesAManualUpdateThatADeployRepeated() throws InterruptedException {
        deploy(FIRST);
        shop.updateWeb(ADMIN, web -> ShopFiles.setImage(web, "good2"));
        shop.swarm.settle();
        deploy(FIRST.with(Key.IMAGE, "good2"));
        rollBack();
        assertThat(shop.history()).hasSize(2);

        shop.swarm.stacks.rollback(STACK, 1, Revisions.SWARM, false);
        shop.swarm.settle();

        assertThat(shop.swarm.runningImages(WEB)).containsOnly("app:good1");
    }

    @Test
    void rollbackAndRestoreKeepASecretWhoseOldContentNoLongerWorks() throws InterruptedException {
        deploy(FIRST);
        BackupContent backup = shop.swarm.backUp();
        deploy(FIRST.with(Key.SECRET, "ann:password").with(Key.API, "api"));
        ServiceSpec.Builder other = SampleServices.service("other", "app:1");
        other.getAnnotationsBuilder().putLabels("skep.route", "other.test:80,auth=secret:shop_secret");
        shop.swarm.deploy(other);

        rollBack();
        assertThat(shop.restoreStack(ADMIN, STACK, backup))
                .extracting(StackChange::getWarning)
                .anyMatch(warning -> warning.startsWith("secret shop_secret keeps its current content: "));

        assertThat(shop.tasks("shop_api")).isEmpty();
        assertThat(shop.ingress.localView().secret("shop_secret").map(SecretValue::reveal))
                .contains("ann:password");
    }

    @Test
    void rollbackRestoresBackupSettingsWithTheirUser() throws InterruptedException {
        BiFunction<String, String, StackSpec.Builder> files = (image, command) -> {
            StackSpec.Builder stack =
                    ShopFiles.stack(FIRST.with(Key.IMAGE, image)).setRollbackOnFailure(true);
            VolumeSpec.Builder volume = stack.addVolumesBuilder().setAnnotations(ShopFiles.inStack("shop_data"));
            if (!command.isEmpty()) {
                volume.getBackupBuilder().addBefore(command);
            }
            return stack;
        };
        deploy(LIMITED, files.apply("good1", ""));
        deploy(LIMITED, files.apply("crash2", "dump"));
        assertThat(shop.swarm.volumes.get("shop_data").getSpec().hasBackup()).isFalse();

        deploy(LIMITED, files.apply("good3", "dump"));
        deploy(ADMIN, files.apply("crash4", "other"));
        assertThat(shop.swarm.volumes.get("shop_data").getBackup().getUsersList())
                .extracting(BackupSettingUser::getName)
                .containsExactly(LIMITED);
    }

    @Test
    void removalOfAllServicesEndsTheRecordOfAFailedRelease() throws InterruptedException {
        deploy(FIRST.with(Key.AGENT, "agent"));
        deploy(FIRST.with(Key.IMAGE, "crash2"));
        LeaderStub limited = shop.as(LIMITED);
        limited.call(leader -> leader.removeService(LeaderStub.reference(WEB)));
        limited.call(leader -> leader.removeConfig(LeaderStub.reference("shop_job")));
        limited.call(leader -> leader.createConfig(ShopFiles.stack(FIRST).getConfigs(1)));

        assertRefused("NO_SUCH_REVISION", "nothing to roll back to", this::rollBack);
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1})
    void rollbackToHostAccessRefusesTheSecretOfALimitedUser(int revision) throws InterruptedException {
        StackSpec.Builder files = ShopFiles.stack(FIRST.with(Key.AGENT, "agent"));
        files.getServicesBuilder(1)
                .getTaskBuilder()
                .getContainerBuilder()
                .addSecretsBuilder()
                .setSecretName("shop_secret");
        deploy(ADMIN, files);
        deploy(FIRST);
        Runnable rollback = () -> shop.swarm.stacks.rollback(STACK, revision, Revisions.SWARM, false);

        shop.updateContent(LIMITED, ContentMethods.SECRETS, "shop_secret", "script of ci");
        assertRefused("RESTRICTED_CONTENT", "secret shop_secret", rollback::run);

        shop.updateContent(ADMIN, ContentMethods.SECRETS, "shop_secret", "rotated");
        rollback.run();
        shop.swarm.settle();
        assertThat(shop.tasks("shop_agent")).hasSize(1);
    }

    @Test
    void namedRevisionWithHostAccessRefusesTheConfigOfALimitedUser() throws InterruptedException {
        deploy(FIRST.with(Key.AGENT, "agent"));
        deploy(FIRST);
        deploy(FIRST.with(Key.IMAGE, "good2"));
        shop.updateContent(LIMITED, ContentMethods.CONFIGS, "shop_job", "script of ci");

        assertRefused(
                "RESTRICTED_CONTENT",
                "config shop_job",
                () -> shop.swarm.stacks.rollback(STACK, 1, Revisions.SWARM, false));
    }

    @Test
    void releaseServesOnlyAfterItsNewServiceAndItsJobHaveRun() throws InterruptedException {
        for (boolean job : List.of(false, true)) {
            deploy(FIRST);
            ServiceSpec.Builder added = ShopFiles.service("shop_added", "added").clearUpdate();
            if (job) {
                added.getReplicatedJobBuilder().setMaxConcurrent(1).setTotalCompletions(1);
            }
            shop.deploy(ADMIN, ShopFiles.stack(FIRST).addServices(added), true, "");

            assertThat(SpecsInUse.isServing(shop.swarm.view(), shop.history().get(0)))
                    .isFalse();
        }
    }

    @Test
    void rollbackKeepsTheRotationOfASecretThatTheCanaryDropped() throws InterruptedException {
        deploy(FIRST);
        deploy(
                ADMIN,
                withWeb(
                        CANARY,
                        web -> web.getTaskBuilder().getContainerBuilder().clearSecrets()));
        shop.updateContent(ADMIN, ContentMethods.SECRETS, "shop_secret", "rotated");

        rollBack();

        assertThat(shop.tasks(WEB))
                .hasSize(2)
                .extracting(task -> shop.swarm
                        .view()
                        .secrets()
                        .get(task.getSpec().getContainer().getSecrets(0).getSecretId())
                        .orElseThrow()
                        .getSpec()
                        .getData()
                        .toStringUtf8())
                .containsOnly("rotated");
    }

    @Test
    void limitedUserCannotDisableTheBackupCommandsOfAnAdmin() throws InterruptedException {
        StackSpec.Builder files = ShopFiles.stack(FIRST);
        VolumeBackupPolicy.Builder backup = files.addVolumesBuilder()
                .setAnnotations(ShopFiles.inStack("shop_data"))
                .getBackupBuilder()
                .addBefore("dump");
        deploy(ADMIN, files);
        deploy(LIMITED, files);

        backup.setBefore(0, "true");
        assertRefused("FORBIDDEN", "another user's", () -> deploy(LIMITED, files));
        backup.setBefore(0, "dump").getTimeoutBuilder().setSeconds(1);
        assertRefused("FORBIDDEN", "timeout", () -> deploy(LIMITED, files));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void runningServiceIsNotReplacedByAServiceWithoutAnImage(boolean renamed) throws InterruptedException {
        deploy(FIRST);
        shop.swarm.agents.missingImages.add("app:good2");
        StackSpec.Builder files = withWeb(FIRST.with(Key.IMAGE, "good2"), web -> {
            if (renamed) {
                web.getAnnotationsBuilder().setName("shop_app");
            } else {
                web.getGlobalBuilder();
            }
        });

        assertRefused("IMAGE_MISSING", "no such image: app:good2", () -> deploy(ADMIN, files));
        assertThat(shop.swarm.runningImages(WEB)).containsExactly("app:good1", "app:good1");

        shop.swarm.agents.missingImages.clear();
        deploy(ADMIN, files);
        assertThat(release().getResult()).isEqualTo(Result.SUCCEEDED);
    }

    @Test
    void releaseThatServesBeforeTheLeaderHasRecordedItsResultSucceeds() throws InterruptedException {
        deploy(FIRST);
        ServiceSpec.Builder idle = ShopFiles.service("shop_idle", "idle");
        idle.getReplicatedBuilder().setReplicas(0);
        shop.deploy(ADMIN, ShopFiles.stack(FIRST).addServices(idle), true, "");

        deploy(FIRST);

        assertThat(shop.history().get(1).getRelease().getResult()).isEqualTo(Result.SUCCEEDED);
    }

    @ParameterizedTest
    @CsvSource({"true, secret2", "false, secret1"})
    void rollbackWithoutARecordKeepsOnlyARotationBeforeTheRelease(boolean rotated, String expected)
            throws InterruptedException {
        deploy(FIRST);
        if (rotated) {
            shop.updateContent(ADMIN, ContentMethods.SECRETS, "shop_secret", "secret2");
            shop.swarm.settle();
        }
        deploy(FIRST.with(Key.SECRET, "secret2").with(Key.IMAGE, "crash2"));
        removeRecords();

        rollBack();

        assertThat(shop.ingress.localView().secret("shop_secret").map(SecretValue::reveal))
                .contains(expected);
    }

    @Test
    void restoreOfTheSwarmStartsNoCanaryAndIsInTheHistory() throws InterruptedException {
        deploy(CANARY);
        BackupContent backup = shop.swarm.backUp();
        deploy(FIRST);
        shop.swarm.stacks.restore(
                new StackMembers(StackMembers.ANY_STACK, backup.objects()), Revisions.SWARM, false, tx -> List.of());
        shop.swarm.settle();
        assertThat(shop.swarm.runningImages(WEB)).containsExactly("app:good2", "app:good2");
        assertThat(shop.history().get(0).getRollbackTo()).isEqualTo(1);
    }

    @Test
    void restoreStopsNoTaskForAnImageThatIsGone() throws InterruptedException {
        deploy(FIRST);
        BackupContent backup = shop.swarm.backUp();
        deploy(FIRST.with(Key.IMAGE, "good2"));
        shop.swarm.agents.missingImages.add("app:good1");

        assertRefused("IMAGE_MISSING", "no such image: app:good1", () -> shop.restoreStack(ADMIN, STACK, backup));
    }

    @Test
    void changedPasswordAppliesDuringARollingUpdate() throws InterruptedException {
        for (String name : List.of("shop_users", "shop_team")) {
            shop.as(ADMIN).call(leader -> leader.createSecret(ShopFiles.secret(name, "ann:password")));
        }
        Facts files = FIRST.with(Key.AUTH, "shop_users");
        deploy(files);
        deploy(
                ADMIN,
                withWeb(
                        files.with(Key.IMAGE, "good2"),
                        web -> web.getUpdateBuilder().getDelayBuilder().setSeconds(600)));

        shop.updateWeb(ADMIN, web -> ShopFiles.setRoutes(web, files.with(Key.AUTH, "shop_team")));
        shop.swarm.settle();

        assertThat(shop.swarm.runningImages(WEB)).contains("app:good1");
        assertThat(Site.routes(Site.stored(shop.ingress.localView())))
                .extracting(route -> route.options().authSecret())
                .containsExactly("shop_team");
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void pathOfARemovedServiceKeepsItsPasswordUntilTheReleaseSucceeds(boolean promoted) throws InterruptedException {
        deployWithAdminService("shop.test:80", "shop.test/admin");

        deploy(CANARY);
        assertThat(protectedRoutes()).containsExactly("shop.test/admin of shop_web");

        if (promoted) {
            CommandRunner.run(new StackPromote(shop.git), new FakeSession(), "-d", STACK);
            shop.swarm.settle();
            assertThat(protectedRoutes()).isEmpty();
        } else {
            shop.rollBackWeb(ADMIN);
            shop.swarm.settle();
            assertThat(protectedRoutes()).containsExactly("shop.test/admin of shop_web");
            rollBack();
            assertThat(protectedRoutes()).containsExactly("shop.test/admin of shop_admin");
        }
    }

    @ParameterizedTest
    @EnumSource(names = {"AUTH", "ADMIN_AUTH"})
    void manualRemovalOfAPasswordDoesNotOpenTheOldTasks(Key route) throws InterruptedException {
        shop.as(ADMIN).call(leader -> leader.createSecret(ShopFiles.secret("shop_users", "ann:password")));
        deploy(FIRST.with(route, "shop_users"));
        List<String> before = protectedRoutes();
        deploy(CANARY.with(route, "shop_users"));

        shop.updateWeb(ADMIN, web -> ShopFiles.setRoutes(web, CANARY));
        shop.swarm.settle();
        assertThat(protectedRoutes()).hasSize(1).isEqualTo(before);

        rollBack();
        assertThat(protectedRoutes()).isEqualTo(before);
    }

    private void deployWithAdminService(String siteRoute, String adminAddress) throws InterruptedException {
        shop.as(ADMIN).call(leader -> leader.createSecret(ShopFiles.secret("shop_users", "ann:password")));
        ServiceSpec.Builder admin =
                withRoute(ShopFiles.service("shop_admin", "good1"), adminAddress + ":80,auth=secret:shop_users");
        deploy(ADMIN, withWeb(FIRST, web -> withRoute(web, siteRoute)).addServices(admin));
    }

    private static ServiceSpec.Builder withRoute(ServiceSpec.Builder service, String route) {
        service.getAnnotationsBuilder().putLabels("skep.route", route);
        return service;
    }

    @Test
    void hostNameOfARemovedServiceKeepsItsPasswordBelowAWildcard() throws InterruptedException {
        String wildcard = "*.shop.test:80,tls=off";
        deployWithAdminService(wildcard, "admin.shop.test");

        deploy(ADMIN, withWeb(CANARY, web -> withRoute(web, wildcard)));

        assertThat(protectedRoutes()).containsExactly("admin.shop.test of shop_web");
    }

    @Test
    void restoreOfTheOldRevisionBringsBackAProtectedService() throws InterruptedException {
        deployWithAdminService("shop.test:80", "shop.test/admin");
        deploy(CANARY);
        BackupContent backup = shop.swarm.backUp();

        shop.restoreStack(ADMIN, STACK, backup);
        shop.swarm.settle();

        assertThat(protectedRoutes()).containsExactly("shop.test/admin of shop_admin");
    }

    @Test
    void openRouteThatReplacesAProtectedRouteWaitsForThePromotion() throws InterruptedException {
        shop.as(ADMIN).call(leader -> leader.createSecret(ShopFiles.secret("shop_users", "ann:password")));
        deploy(FIRST.with(Key.AUTH, "shop_users"));
        deploy(CANARY.with(Key.AUTH, "shop_users"));

        shop.updateWeb(ADMIN, web -> withRoute(web, "other.test:80"));
        shop.swarm.settle();

        assertThat(Site.stored(shop.ingress.localView())).map(Site::host).containsExactly("shop.test");
        assertThat(protectedRoutes()).containsExactly("shop.test of shop_web");
    }

    private List<String> protectedRoutes() {
        return Site.stored(shop.ingress.localView()).stream()
                .flatMap(site -> site.bindings().stream())
                .filter(binding -> binding.route().options().authSecret().equals("shop_users"))
                .map(binding -> binding.route().address() + " of " + binding.serviceName())
                .toList();
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void noTaskStopsForAReplacementThatFitsOnNoNode(boolean constraint) throws InterruptedException {
        for (Node host : shop.swarm.view().nodes().all()) {
            shop.swarm.changeNode(
                    host.getId(),
                    node -> node.getDescriptionBuilder()
                            .getResourcesBuilder()
                            .setNanoCpus(1)
                            .setMemoryBytes(1L << 30));
        }
        deploy(FIRST);
        List<Task> tasks = shop.tasks(WEB);

        deploy(ADMIN, withWeb(FIRST, web -> {
            web.getUpdateBuilder().setOrder(UpdateConfig.UpdateOrder.STOP_FIRST);
            if (constraint) {
                web.getTaskBuilder().getPlacementBuilder().addConstraints("node.labels.missing==1");
            } else {
                web.getTaskBuilder()
                        .getResourcesBuilder()
                        .getReservationsBuilder()
                        .setMemoryBytes(1L << 50);
            }
        }));

        assertThat(shop.tasks(WEB)).isEqualTo(tasks);
        assertThat(release().getResult()).isEqualTo(Result.FAILED);
        assertThat(release().getReason()).contains("no suitable node", constraint ? "constraints" : "resources");
    }

    @Test
    void portOfTheOldRevisionStaysReservedUntilAReleaseSucceeds() throws InterruptedException {
        shop.swarm.fixture.drivers().bindNetwork(new FakeOverlayDriver(), SimulatedOverlay.PROPERTIES);
        Consumer<ServiceSpec.Builder> publish = service ->
                service.getEndpointBuilder().addPorts(ManagerFixture.port(8091, PortConfig.PublishMode.INGRESS));
        ServiceSpec.Builder other = SampleServices.service("other", "app:good");
        publish.accept(other);
        Runnable create = () -> shop.as(ADMIN)
                .call(leader -> leader.createService(
                        CreateServiceRequest.newBuilder().setSpec(other).build()));
        deploy(ADMIN, withWeb(FIRST, publish));

        deploy(FIRST.with(Key.IMAGE, "crash2"));
        assertRefused("PORT_CONFLICT", "service shop_web", create::run);

        deploy(FIRST.with(Key.IMAGE, "good3"));
        create.run();
        assertThat(shop.swarm.view().services().named("other")).isPresent();
    }

    @Test
    void scalingAfterAMissingImageAddsATaskOfTheOldRevision() throws InterruptedException {
        deploy(FIRST);
        shop.swarm.agents.missingImages.add("app:good2");
        deploy(FIRST.with(Key.IMAGE, "good2"));

        shop.updateWeb(ADMIN, web -> web.getReplicatedBuilder().setReplicas(3));
        shop.swarm.settle();

        assertThat(shop.swarm.view().tasks().ofService(shop.web().getId()))
                .map(task -> task.getSpec().getContainer().getImage())
                .containsExactly("app:good1", "app:good1", "app:good1");
    }

    @Test
    void restoreNamesTheChangesOfAnUnfinishedReleaseThatStay() throws InterruptedException {
        deploy(FIRST.with(Key.API, "api1"));
        BackupContent finished = shop.swarm.backUp();
        deploy(CANARY.with(Key.SECRET, "secret2"));
        BackupContent unfinished = shop.swarm.backUp();
        rollBack();

        assertThat(shop.restoreStack(ADMIN, STACK, unfinished))
                .extracting(StackChange::getWarning)
                .anyMatch(warning ->
                        warning.contains("release 2") && warning.contains(": secret shop_secret, service shop_api;"));
        assertThat(shop.restoreStack(ADMIN, STACK, finished))
                .extracting(StackChange::getWarning)
                .containsOnly("");
    }

    @Test
    void rotationAndScalingDoNotResumeARejectedUpdate() throws InterruptedException {
        deploy(FIRST);
        deploy(CANARY);
        shop.swarm.store.write(tx -> CheckedUpdateWriter.fail(tx, shop.web(), "too many errors"));
        shop.swarm.settle();

        shop.updateContent(ADMIN, ContentMethods.SECRETS, "shop_secret", "secret2");
        shop.updateWeb(ADMIN, web -> web.getReplicatedBuilder().setReplicas(3));
        shop.swarm.settle();

        assertThat(shop.web().getUpdateStatus().getMessage()).isEqualTo("update paused because too many errors");
        assertThat(shop.swarm.runningImages(WEB)).containsExactly("app:good1", "app:good1", "app:good1");

        shop.updateWeb(ADMIN, web -> web.getAnnotationsBuilder().removeLabels(CheckedUpdates.CANARY_LABEL));
        shop.swarm.settle();

        assertThat(shop.swarm.runningImages(WEB)).containsExactly("app:good2", "app:good2", "app:good2");
        assertThat(shop.tasks(WEB))
                .map(task -> task.getSpec().getContainer().getSecrets(0).getSecretId())
                .map(id -> shop.swarm
                        .view()
                        .secrets()
                        .get(id)
                        .orElseThrow()
                        .getSpec()
                        .getData()
                        .toStringUtf8())
                .containsOnly("secret2");
    }

    @Test
    void runningServiceIsNotReplacedByAServiceWhoseStepLacksItsImage() throws InterruptedException {
        deploy(FIRST);
        shop.swarm.agents.missingImages.add("migrate:2");

        assertRefused(
                "IMAGE_MISSING",
                "migrate:2",
                () -> deploy(ADMIN, withWeb(FIRST, web -> {
                    web.getAnnotationsBuilder().setName("shop_app");
                    web.getTaskBuilder()
                            .addPreStartBuilder()
                            .setImage("migrate:2")
                            .addCommand("true");
                })));
    }

    @Test
    void rollbackOfARenameStopsNoTaskForAnImageThatIsGone() throws InterruptedException {
        deploy(FIRST);
        deploy(
                ADMIN,
                withWeb(
                        FIRST.with(Key.IMAGE, "good2"),
                        web -> web.getAnnotationsBuilder().setName("shop_app")));
        shop.swarm.agents.missingImages.add("app:good1");

        assertRefused("IMAGE_MISSING", "app:good1", this::rollBack);
    }
}
