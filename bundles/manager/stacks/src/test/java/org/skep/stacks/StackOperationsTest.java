package org.skep.stacks;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.skep.control.server.ManagerFixture.assertRefused;
import static org.skep.control.testing.Users.ANN;

import com.google.protobuf.ByteString;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.skep.control.Stacks;
import org.skep.control.server.ManagerFixture;
import org.skep.control.server.content.ContentKind;
import org.skep.control.server.content.ContentReader;
import org.skep.control.server.content.write.ContentOperations;
import org.skep.control.server.network.FakeOverlayDriver;
import org.skep.control.server.network.NetworkOperations;
import org.skep.control.server.network.NetworkReaper;
import org.skep.control.server.service.ManagedScaling;
import org.skep.control.server.service.PlacementStrategyRegistry;
import org.skep.control.server.service.ServiceOperations;
import org.skep.control.server.volume.VolumeOperations;
import org.skep.protocol.Annotations;
import org.skep.protocol.Config;
import org.skep.protocol.ConfigReference;
import org.skep.protocol.ConfigSpec;
import org.skep.protocol.GlobalService;
import org.skep.protocol.Network;
import org.skep.protocol.NetworkAttachment;
import org.skep.protocol.NetworkSpec;
import org.skep.protocol.PortConfig.PublishMode;
import org.skep.protocol.PreStartSteps;
import org.skep.protocol.ReplicatedJob;
import org.skep.protocol.Secret;
import org.skep.protocol.SecretSpec;
import org.skep.protocol.Service;
import org.skep.protocol.ServiceSpec;
import org.skep.protocol.Task;
import org.skep.protocol.TaskState;
import org.skep.protocol.control.StackRevision;
import org.skep.protocol.control.UpdateContentRequest;
import org.skep.protocol.stack.StackChange;
import org.skep.protocol.stack.StackChange.Action;
import org.skep.protocol.stack.StackSpec;
import org.skep.rules.OnDemandJobs;
import org.skep.rules.SpecsInUse;
import org.skep.rules.UpdateHolds;
import org.skep.stacks.StackOperations.DeployRequest;
import org.skep.store.Kind;
import org.skep.store.testing.ManualLoops;

/** Tests the lifecycle of a stack with a service, a network and a config. */
class StackOperationsTest {

    private final ManagerFixture manager = ManagerFixture.leading();
    private final StackOperations stacks = new StackOperations(
            manager.access,
            new NetworkOperations(manager.access, manager.drivers),
            new VolumeOperations(manager.access, manager.drivers),
            new PlacementStrategyRegistry(),
            manager.drivers);

    @BeforeEach
    void driver() {
        FakeOverlayDriver.bind(manager);
    }

    private static Annotations.Builder named(String name) {
        return Annotations.newBuilder().setName(name).putLabels(Stacks.LABEL, "shop");
    }

    private static ServiceSpec service(String name, Consumer<ServiceSpec.Builder> change) {
        ServiceSpec.Builder spec = ManagerFixture.attached(name, "shop_default").toBuilder();
        spec.setAnnotations(named(name).putLabels(Stacks.IMAGE_LABEL, "nginx:1.27"));
        spec.getTaskBuilder()
                .getContainerBuilder()
                .addConfigs(ConfigReference.newBuilder().setConfigName("shop_conf"));
        change.accept(spec);
        return spec.build();
    }

    private static StackSpec shop(String content, ServiceSpec... services) {
        return StackSpec.newBuilder()
                .addNetworks(NetworkSpec.newBuilder().setAnnotations(named("shop_default")))
                .addConfigs(ConfigSpec.newBuilder()
                        .setAnnotations(named("shop_conf"))
                        .setData(ByteString.copyFromUtf8(content)))
                .addAllServices(List.of(services))
                .build();
    }

    private static StackSpec shop() {
        return shop("one", service("shop_web", spec -> {}));
    }

    private List<String> deploy(StackSpec spec, boolean prune) {
        return describeChanges(stacks.deploy(new DeployRequest("shop", spec, prune, ANN), false));
    }

    private List<String> deploy(StackSpec spec) {
        return deploy(spec, false);
    }

    /** Describes the changes, without the unchanged objects. */
    private static List<String> describeChanges(List<StackChange> changes) {
        return changes.stream()
                .filter(change -> change.getAction() != Action.NONE)
                .map(change -> change.getAction() + " " + change.getName() + (change.getRestarts() ? " restarts" : ""))
                .toList();
    }

    private Service web() {
        return service("shop_web");
    }

    private Service service(String name) {
        return manager.store.view().services().named(name).orElseThrow();
    }

    private Network network() {
        return manager.store.view().networks().named("shop_default").orElseThrow();
    }

    @Test
    void deploysInOneLogEntry() {
        long before = manager.store.entries();

        assertThat(deploy(shop())).containsExactly("CREATE shop_default", "CREATE shop_conf", "CREATE shop_web");

        assertThat(manager.store.entries()).isEqualTo(before + 1);
        assertThat(network().getSpansSwarm()).isTrue();
        assertThat(web().getSpec().getTask().getNetworks(0).getTarget())
                .isEqualTo(network().getId());
    }

    @Test
    void invalidStackChangesNothing() {
        StackSpec wrong = shop(
                "one",
                service("shop_web", spec -> {}),
                service(
                        "shop_db",
                        spec -> spec.getTaskBuilder().getNetworksBuilder(0).setTarget("nowhere")));

        assertRefused("NOT_FOUND", "shop_db: no such network: nowhere", () -> deploy(wrong));

        assertThat(manager.store.view().networks().all()).isEmpty();
        assertThat(manager.store.view().services().all()).isEmpty();
    }

    @Test
    void errorNamesInvalidObject() {
        StackSpec.Builder wrong = shop().toBuilder();
        wrong.getNetworksBuilder(0).getDriverConfigBuilder().setName("nowhere");

        assertRefused("NO_SUCH_DRIVER", "shop_default: ", () -> deploy(wrong.build()));
    }

    private static StackSpec shopWithStep(String command, long replicas) {
        ServiceSpec.Builder web = service("shop_web", spec -> {}).toBuilder();
        web.getTaskBuilder().addPreStartBuilder().addCommand(command);
        web.getReplicatedBuilder().setReplicas(replicas);
        return shop("one", web.build());
    }

    /** Changes the stored service as the orchestrator does. */
    private void changeWeb(Consumer<Service.Builder> change) {
        Service.Builder web = web().toBuilder();
        change.accept(web);
        manager.store.write(tx -> tx.update(web.build()));
    }

    @Test
    void preStartStepsRunForNewTasksButNotForScaling() {
        deploy(shopWithStep("one", 1));
        assertThat(PreStartSteps.isUnfinished(web())).isTrue();
        changeWeb(PreStartSteps::completeStep);

        deploy(shopWithStep("one", 2));
        assertThat(PreStartSteps.isUnfinished(web())).isFalse();

        deploy(shopWithStep("two", 2));
        assertThat(PreStartSteps.isUnfinished(web())).isTrue();
    }

    @Test
    void unchangedDeployRetriesFailedPreStartStep() {
        deploy(shopWithStep("one", 1));
        changeWeb(web -> web.getPreStartBuilder().setTaskId("t1").setFailed(true));

        assertThat(deploy(shopWithStep("one", 1))).isEmpty();

        assertThat(web().getPreStart().getStep()).isEqualTo(1);
        assertThat(web().getPreStart().getFailed()).isFalse();
        assertThat(web().getRevision()).isEqualTo(1);
    }

    @Test
    void rollbackRunsOnlyPreStartStepsThatNeverCompleted() {
        deploy(shopWithStep("one", 1));
        changeWeb(PreStartSteps::completeStep);
        deploy(shopWithStep("two", 1));

        stacks.rollback("shop", 1, ANN, false);
        assertThat(web().getSpec().getTask().getPreStart(0).getCommand(0)).isEqualTo("one");
        assertThat(PreStartSteps.isUnfinished(web())).isFalse();

        stacks.rollback("shop", 2, ANN, false);
        assertThat(PreStartSteps.isUnfinished(web())).isTrue();
    }

    /** The job depends on web through the unchanged api, and precedes both in the stack. */
    private static StackSpec shopWithDependents(String webImage, String jobImage) {
        ServiceSpec.Builder job = service("shop_job", spec -> {}).toBuilder();
        job.getReplicatedJobBuilder().setMaxConcurrent(1).setTotalCompletions(1);
        job.getTaskBuilder().getContainerBuilder().setImage(jobImage);
        job.addDependsOnBuilder().setService("shop_api");
        ServiceSpec.Builder api = service("shop_api", spec -> {}).toBuilder();
        api.addDependsOnBuilder().setService("shop_web");
        ServiceSpec.Builder web = shopWithStep("migrate", 1).getServices(0).toBuilder();
        web.getTaskBuilder().getContainerBuilder().setImage(webImage);
        return shop("one", job.build(), api.build(), web.build());
    }

    /** Deploys version 1, completes its step as the orchestrator does, and deploys version 2. */
    private void deployTwoVersions() {
        deploy(shopWithDependents("app:1", "app:1"));
        for (String name : List.of("shop_job", "shop_api")) {
            assertThat(service(name).getHeldByList()).containsExactly(UpdateHolds.stepsOf(web()));
            Service released = UpdateHolds.release(service(name), UpdateHolds.stepsOf(web()));
            manager.store.write(tx -> tx.update(released));
        }
        changeWeb(PreStartSteps::completeStep);
        deploy(shopWithDependents("app:2", "app:2"));
    }

    private String effectiveImage(String name) {
        ServiceSpec spec = SpecsInUse.effective(service(name));
        return spec.getTask().getContainer().getImage();
    }

    @Test
    void changedDependentsWaitForTheNewestPreStartSteps() {
        deployTwoVersions();
        assertThat(service("shop_job").getHeldByList()).containsExactly(UpdateHolds.stepsOf(web()));
        assertThat(service("shop_api").getHeldByList()).isEmpty();

        deploy(shopWithDependents("app:3", "app:2"));

        assertThat(service("shop_job").getHeldByList()).containsExactly(UpdateHolds.stepsOf(web()));
        assertThat(effectiveImage("shop_job")).isEqualTo("app:1");
        assertThat(effectiveImage("shop_web")).isEqualTo("app:1");
    }

    @Test
    void deployThatCannotEndAHoldIsRefused() {
        deployTwoVersions();
        changeWeb(web -> {
            web.setSpec(web.getPreviousSpec()).clearRetainedSpec().clearUpdateStatus();
            web.getPreStartBuilder().setStep(0);
        });

        assertRefused("HELD_BACK", "shop_job is held back", () -> deploy(shopWithDependents("app:1", "app:2")));

        deploy(shopWithDependents("app:1", "app:1"));
        assertThat(service("shop_job").getHeldByList()).isEmpty();
    }

    @Test
    void stackRollbackEndsAHold() {
        deployTwoVersions();

        stacks.rollback("shop", 0, ANN, false);

        assertThat(manager.store.view().services().all())
                .noneMatch(service -> UpdateHolds.keepsPreviousRevision(service) || service.hasRetainedSpec());
    }

    private static StackSpec autoscaledShop(long replicas) {
        ServiceSpec.Builder web = service("shop_web", spec -> {}).toBuilder();
        web.getAnnotationsBuilder().putLabels("skep.autoscale", "max=9");
        web.getReplicatedBuilder().setReplicas(replicas);
        return shop("one", web.build());
    }

    private void deployAndScaleToFive() {
        deploy(autoscaledShop(2));
        Service web = web();
        manager.store.write(tx -> ManagedScaling.scale(tx, web, 5, "skep.autoscale"));
    }

    private long webReplicas() {
        return web().getSpec().getReplicated().getReplicas();
    }

    @Test
    void aDeployKeepsTheCountThatAPluginChose() {
        deployAndScaleToFive();
        long before = manager.store.entries();

        assertThat(deploy(autoscaledShop(2))).isEmpty();
        assertThat(manager.store.entries()).isEqualTo(before);
        Service scaled = web();
        assertThat(deploy(autoscaledShop(3))).isEmpty();

        assertThat(webReplicas()).isEqualTo(5);
        assertThat(web()).isEqualTo(scaled);
    }

    @Test
    void aDeployScalesAManagedServiceToAndFromZero() {
        deployAndScaleToFive();

        deploy(autoscaledShop(0));
        assertThat(webReplicas()).isZero();

        deploy(autoscaledShop(2));
        assertThat(webReplicas()).isEqualTo(2);
    }

    @Test
    void aDeployWithoutThePluginsOptionAppliesTheCount() {
        deployAndScaleToFive();

        deploy(shop());

        assertThat(webReplicas()).isEqualTo(1);
        assertThat(web().hasManagedReplicas()).isFalse();
    }

    @Test
    void anUnchangedDeployWritesNothing() {
        deploy(shop());
        long before = manager.store.entries();

        assertThat(deploy(shop(), true)).isEmpty();

        assertThat(manager.store.entries()).isEqualTo(before);
        assertThat(stacks.history("shop")).hasSize(1);
    }

    @Test
    void dryRunReportsWithoutChanging() {
        deploy(shop());
        long before = manager.store.entries();
        StackSpec other = shop("two", service("shop_web", spec -> {}));

        assertThat(describeChanges(stacks.deploy(new DeployRequest("shop", other, false, ANN), true)))
                .containsExactly("UPDATE shop_conf", "UPDATE shop_web restarts");

        assertThat(manager.store.entries()).isEqualTo(before);
    }

    @Test
    void newContentReplacesTasksThatUseIt() {
        deploy(shop());
        Service before = web();

        assertThat(deploy(shop("two", service("shop_web", spec -> {}))))
                .containsExactly("UPDATE shop_conf", "UPDATE shop_web restarts");

        assertThat(web().getSpecVersion()).isNotEqualTo(before.getSpecVersion());
        assertThat(web().getId()).isEqualTo(before.getId());
    }

    @Test
    void moreReplicasRestartNothing() {
        deploy(shop());

        assertThat(deploy(shop(
                        "one",
                        service("shop_web", spec -> spec.getReplicatedBuilder().setReplicas(3)))))
                .containsExactly("UPDATE shop_web");
    }

    @Test
    void keepsDigestWhenImageIsUnresolved() {
        String digest = "nginx:1.27@sha256:" + "a".repeat(64);
        deploy(shop(
                "one",
                service(
                        "shop_web",
                        spec -> spec.getTaskBuilder().getContainerBuilder().setImage(digest))));

        assertThat(deploy(shop())).isEmpty();

        assertThat(web().getSpec().getTask().getContainer().getImage()).isEqualTo(digest);
    }

    @Test
    void modeChangeRecreatesService() {
        deploy(shop());
        String before = web().getId();

        assertThat(deploy(shop("one", service("shop_web", spec -> spec.setGlobal(GlobalService.getDefaultInstance())))))
                .containsExactly("UPDATE shop_web restarts");

        assertThat(web().getId()).isNotEqualTo(before);
    }

    @Test
    void portsMoveFromOneServiceToAnother() {
        manager.givenNetwork(
                "net1",
                ManagerFixture.network("ingress").toBuilder().setIngress(true).build());
        Consumer<ServiceSpec.Builder> published =
                spec -> spec.getEndpointBuilder().addPorts(ManagerFixture.port(8080, PublishMode.INGRESS));
        deploy(shop("one", service("shop_web", published), service("shop_api", spec -> {})));

        assertThat(deploy(shop("one", service("shop_web", spec -> {}), service("shop_api", published))))
                .containsExactly("UPDATE shop_web restarts", "UPDATE shop_api restarts");
        assertRefused(
                "PORT_CONFLICT",
                "port 8080",
                () -> deploy(shop("one", service("shop_web", published), service("shop_api", published))));
    }

    @Test
    void removesDroppedObjectsOnlyWithPrune() {
        deploy(shop("one", service("shop_web", spec -> {}), service("shop_old", spec -> {})));

        assertThat(deploy(shop())).isEmpty();
        assertThat(deploy(shop(), true)).containsExactly("REMOVE shop_old");
    }

    @Test
    void pruneSkipsKeptServices() {
        deploy(shop("one", service("shop_web", spec -> {}), service("shop_debug", spec -> {})));
        StackSpec without = shop().toBuilder()
                .addKeptServices("shop_debug")
                .addKeptServices("shop_never")
                .build();

        assertThat(deploy(without, true)).isEmpty();
        deploy(shop("two", service("shop_web", spec -> {}), service("shop_debug", spec -> {})));
        assertThat(deploy(without, true)).containsExactly("UPDATE shop_conf", "UPDATE shop_web restarts");
        assertThat(describeChanges(stacks.rollback("shop", 0, ANN, false))).doesNotContain("REMOVE shop_debug");
        assertThat(describeChanges(stacks.rollback("shop", 3, ANN, false))).doesNotContain("REMOVE shop_debug");
    }

    @Test
    void oneOffCommandsStayUntilTheyHaveEnded() {
        deploy(shop());
        ServiceSpec.Builder once = ManagerFixture.spec("shop_web_run").toBuilder();
        once.setAnnotations(named("shop_web_run").putLabels(Stacks.ONE_OFF_LABEL, "True"));
        String id = new ServiceOperations(manager.access, new PlacementStrategyRegistry(), manager.drivers)
                .create(once.build(), ANN)
                .getId();

        assertThat(deploy(shop(), true)).isEmpty();
        Task.Builder task =
                manager.givenTask(ManagerFixture.task("t1", id, "shop_web_run", 1, TaskState.RUNNING)).toBuilder();
        assertThat(deploy(shop(), true)).isEmpty();
        task.getStatusBuilder().setState(TaskState.COMPLETE);
        manager.store.write(tx -> tx.update(task.build()));
        assertThat(deploy(shop(), true)).containsExactly("REMOVE shop_web_run");
    }

    @Test
    void rejectsObjectsOfOtherOwners() {
        new ServiceOperations(manager.access, new PlacementStrategyRegistry(), manager.drivers)
                .create(ManagerFixture.spec("shop_web"), ANN);

        assertRefused("NOT_OF_STACK", "service shop_web exists and is not part of stack shop", () -> deploy(shop()));
    }

    @Test
    void rejectsChangedNetworkSettings() {
        deploy(shop());
        StackSpec.Builder other = shop().toBuilder();
        other.getNetworksBuilder(0).setAttachable(true);

        assertRefused("NETWORK_CHANGED", "use another network name", () -> deploy(other.build()));
    }

    @Test
    void rollsBackAllObjects() {
        deploy(shop());
        ServiceSpec first = web().getSpec();
        deploy(shop(
                "two",
                service("shop_web", spec -> spec.getReplicatedBuilder().setReplicas(2)),
                service("shop_new", spec -> {})));

        for (boolean dryRun : List.of(true, false)) {
            assertThat(describeChanges(stacks.rollback("shop", 0, ANN, dryRun)))
                    .containsExactly("REMOVE shop_new", "UPDATE shop_conf", "UPDATE shop_web restarts");
        }

        assertThat(web().getSpec().getReplicated()).isEqualTo(first.getReplicated());
        assertThat(stacks.history("shop"))
                .extracting(StackRevision::getRollbackTo)
                .containsExactly(1L, 0L, 0L);
        assertRefused("NO_SUCH_REVISION", "no revision 9", () -> stacks.rollback("shop", 9, ANN, false));
        assertRefused("NOT_FOUND", "no such stack: shelf", () -> stacks.rollback("shelf", 0, ANN, false));
    }

    @Test
    void revisionIncludesUntouchedObjects() {
        deploy(shop("one", service("shop_web", spec -> {}), service("shop_db", spec -> {})));
        ServiceSpec more =
                service("shop_web", spec -> spec.getReplicatedBuilder().setReplicas(2));
        deploy(shop("one", more));

        assertThat(describeChanges(stacks.history("shop").get(0).getChangesList()))
                .containsExactly("UPDATE shop_web");
        assertThat(deploy(shop("two", more))).isNotEmpty();
        assertThat(describeChanges(stacks.rollback("shop", 2, ANN, false)))
                .containsExactly("UPDATE shop_conf", "UPDATE shop_web restarts", "UPDATE shop_db restarts");
    }

    @Test
    void rollbackSkipsObjectsThatNoDeployChanged() {
        deploy(shop("one", service("shop_web", spec -> {}), service("shop_db", spec -> {})));
        Service db = service("shop_db");
        ServiceSpec.Builder more = db.getSpec().toBuilder();
        more.getReplicatedBuilder().setReplicas(3);
        more.getTaskBuilder().getContainerBuilder().getPullOptionsBuilder().setRegistry("registry.example");
        new ServiceOperations(manager.access, new PlacementStrategyRegistry(), manager.drivers)
                .update(db.getId(), db.getMeta().getVersion().getIndex(), more.build(), ANN);
        deploy(shop(
                "one", service("shop_web", spec -> spec.getReplicatedBuilder().setReplicas(2))));
        ContentOperations<Config, ConfigSpec> configs = ContentOperations.configs(manager.access);
        configs.update(UpdateContentRequest.newBuilder()
                .setId(configs.get("shop_conf").getId())
                .setAfter(1)
                .setData(ByteString.copyFromUtf8("by hand"))
                .build());

        assertThat(describeChanges(stacks.rollback("shop", 0, ANN, false))).containsExactly("UPDATE shop_web");

        assertThat(service("shop_db").getSpec().getReplicated().getReplicas()).isEqualTo(3);
        assertThat(describeChanges(stacks.rollback("shop", 3, ANN, false)))
                .containsExactly("UPDATE shop_conf", "UPDATE shop_web restarts", "UPDATE shop_db restarts");
    }

    @Test
    void historyShowsChangesWithoutSecretData() {
        deploy(shop());
        deploy(shop("new content", service("shop_web", spec -> {})));

        List<StackRevision> history = stacks.history("shop");

        assertThat(describeChanges(history.get(0).getChangesList())).containsExactly("UPDATE shop_conf");
        assertThat(history.get(1).getChangesList()).isEmpty();
        assertThat(history.toString()).doesNotContain("new content");
    }

    @Test
    void neitherADeployNorARollbackBringsBackARotatedSecret() {
        deployKey("leaked");
        ContentOperations<Secret, SecretSpec> secrets = ContentOperations.secrets(manager.access);
        // More rotations than a secret keeps versions.
        for (int version = 1; version <= 7; version++) {
            secrets.update(UpdateContentRequest.newBuilder()
                    .setId(secrets.get("shop_key").getId())
                    .setAfter(version)
                    .setData(ByteString.copyFromUtf8("rotated" + version))
                    .build());
        }

        assertThat(deployKey("leaked")).isEqualTo("rotated7");
        assertThat(deployKey("leaked")).isEqualTo("rotated7");
        assertThat(deployKey("rotated7")).isEqualTo("rotated7");
        assertThat(deployKey("leaked")).as("an old copy of the file").isEqualTo("rotated7");
        assertThat(deployKey("new")).isEqualTo("new");

        for (StackRevision revision : stacks.history("shop").reversed()) {
            stacks.rollback("shop", revision.getNumber(), ANN, false);
            assertThat(newestKey())
                    .as("after a rollback to %s", revision.getNumber())
                    .isNotEqualTo("leaked");
        }
    }

    @ParameterizedTest
    @ValueSource(longs = {0, 1})
    void rollbackAfterARotationAndAnUnchangedDeployUndoesOnlyTheLastRelease(long revision) {
        SecretSpec.Builder file =
                SecretSpec.newBuilder().setAnnotations(named("shop_key")).setData(ByteString.copyFromUtf8("leaked"));
        deploy(shop().toBuilder().addSecrets(file).build());
        StackSpec.Builder second = shop().toBuilder().addSecrets(file);
        second.getServicesBuilder(0).getTaskBuilder().getContainerBuilder().addEnv("RELEASE=2");
        deploy(second.build());
        ContentOperations<Secret, SecretSpec> secrets = ContentOperations.secrets(manager.access);
        secrets.update(UpdateContentRequest.newBuilder()
                .setId(secrets.get("shop_key").getId())
                .setAfter(1)
                .setData(ByteString.copyFromUtf8("rotated"))
                .build());

        deploy(second.build());

        assertThat(stacks.history("shop")).hasSize(2);
        stacks.rollback("shop", revision, ANN, false);
        assertThat(manager.store.view().services().all())
                .noneMatch(service ->
                        service.getSpec().getTask().getContainer().getEnvList().contains("RELEASE=2"));
        assertThat(newestKey()).isEqualTo("rotated");
    }

    /** Returns the secret's content after the deploy. */
    private String deployKey(String file) {
        deploy(shop().toBuilder()
                .addSecrets(SecretSpec.newBuilder()
                        .setAnnotations(named("shop_key"))
                        .setData(ByteString.copyFromUtf8(file)))
                .build());
        return newestKey();
    }

    private String newestKey() {
        ContentReader<?> secrets = new ContentReader<>(ContentKind.SECRET, manager.store.view());
        return secrets.newest(secrets.find("shop_key")).data().toStringUtf8();
    }

    @Test
    void nameInAFileIsNotThePrefixOfAnId() {
        deploy(shop());
        String network = manager.store
                .view()
                .networks()
                .named("shop_default")
                .orElseThrow()
                .getId()
                .substring(0, 9);
        String config = manager.store
                .view()
                .configs()
                .named("shop_conf")
                .orElseThrow()
                .getId()
                .substring(0, 9);

        assertThatThrownBy(() -> deploy(shop(
                        "one",
                        service(
                                "shop_web",
                                spec -> spec.getTaskBuilder()
                                        .clearNetworks()
                                        .addNetworksBuilder()
                                        .setTarget(network)))))
                .hasMessageContainingAll("network", network);
        assertThatThrownBy(() -> deploy(shop(
                        "one",
                        service(
                                "shop_web",
                                spec -> spec.getTaskBuilder()
                                        .getContainerBuilder()
                                        .clearConfigs()
                                        .addConfigsBuilder()
                                        .setConfigName(config)))))
                .hasMessageContainingAll("config", config);
    }

    @Test
    void warnsIfASecretReturnsToEarlierContent() {
        List<String> warnings = Stream.of("leaked", "rotated", "leaked", "leaked", "new")
                .map(content -> shop().toBuilder()
                        .addSecrets(SecretSpec.newBuilder()
                                .setAnnotations(named("shop_key"))
                                .setData(ByteString.copyFromUtf8(content)))
                        .build())
                .flatMap(spec -> stacks.deploy(new DeployRequest("shop", spec, false, ANN), false).stream())
                .map(StackChange::getWarning)
                .filter(warning -> !warning.isEmpty())
                .toList();

        assertThat(warnings)
                .singleElement()
                .asString()
                .startsWith("secret shop_key returns to the content of version 1, which undoes version 2");
    }

    @Test
    void retainsFewerLargeRevisions() {
        for (int i = 0; i < 30; i++) {
            deploy(shop(i + "x".repeat(1_000_000), service("shop_web", spec -> {})));
        }

        // No later release has run a task, so revision 1 remains the target of a rollback.
        assertThat(stacks.history("shop"))
                .extracting(StackRevision::getNumber)
                .hasSize(17)
                .endsWith(15L, 1L);
    }

    @Test
    void removesWholeStack() {
        deploy(shop());

        assertThat(describeChanges(stacks.remove("shop")))
                .containsExactly("REMOVE shop_web", "REMOVE shop_conf", "REMOVE shop_default");

        assertThat(manager.store.view().networks().all()).isEmpty();
        assertThat(manager.store.view().revisions().all()).isEmpty();
        assertThat(stacks.remove("shop")).isEmpty();
    }

    @Test
    void rejectsRemovalWithEmptyName() {
        new ServiceOperations(manager.access, new PlacementStrategyRegistry(), manager.drivers)
                .create(ManagerFixture.spec("web"), ANN);

        assertRefused("INVALID_NAME", "stack name must be provided", () -> stacks.remove(""));
        assertThat(new StackMembers("", manager.store.view()).services()).isEmpty();
    }

    @Test
    void otherLabelsOfAConfigAreAnUpdate() {
        for (int i = 0; i < 6; i++) {
            deploy(shop("content " + i, service("shop_web", spec -> {})));
        }
        StackSpec.Builder labelled = shop("content 5", service("shop_web", spec -> {})).toBuilder();
        labelled.getConfigsBuilder(0).getAnnotationsBuilder().putLabels("team", "blue");

        assertThat(deploy(labelled.build())).containsExactly("UPDATE shop_conf");
        assertThat(deploy(labelled.build())).isEmpty();
        labelled.getConfigsBuilder(0)
                .setData(ByteString.copyFromUtf8("content 6"))
                .getAnnotationsBuilder()
                .putLabels("team", "red");
        assertThat(deploy(labelled.build())).containsExactly("UPDATE shop_conf", "UPDATE shop_web restarts");
        assertThat(ContentOperations.configs(manager.access).get("shop_conf").getSpec())
                .isEqualTo(labelled.getConfigs(0));
    }

    @Test
    void newContentDoesNotRerunJob() {
        ServiceSpec job = service(
                "shop_job",
                spec -> spec.setReplicatedJob(
                        ReplicatedJob.newBuilder().setMaxConcurrent(1).setTotalCompletions(1)));
        deploy(shop("one", job));
        Service before = service("shop_job");

        assertThat(deploy(shop("two", job))).containsExactly("UPDATE shop_conf", "UPDATE shop_job");

        assertThat(service("shop_job").getJobStatus()).isEqualTo(before.getJobStatus());
        assertThat(service("shop_job").getSpec()).isNotEqualTo(before.getSpec());
        assertThat(deploy(shop(
                        "two",
                        job.toBuilder()
                                .setReplicatedJob(ReplicatedJob.newBuilder()
                                        .setMaxConcurrent(1)
                                        .setTotalCompletions(2))
                                .build())))
                .containsExactly("UPDATE shop_job");
        assertThat(service("shop_job").getJobStatus()).isNotEqualTo(before.getJobStatus());
    }

    @Test
    void externalUseBlocksWholeRemoval() {
        deploy(shop());
        new ServiceOperations(manager.access, new PlacementStrategyRegistry(), manager.drivers)
                .create(ManagerFixture.attached("other", "shop_default"), ANN);

        assertRefused("IN_USE", "network shop_default is in use by service other", () -> stacks.remove("shop"));

        assertThat(web()).isNotNull();
    }

    @Test
    void redeploysWhileOldTasksAreStopping() {
        deploy(shop());
        String network = network().getId();
        manager.givenTask(ManagerFixture.task("t1", web().getId(), "shop_web", 1, TaskState.RUNNING)
                .addNetworks(NetworkAttachment.newBuilder().setNetwork(network())));

        stacks.remove("shop");
        assertThat(network().getPendingDelete()).isTrue();
        assertRefused(
                "IN_USE_BRIEFLY",
                "is being removed",
                () -> new ServiceOperations(manager.access, new PlacementStrategyRegistry(), manager.drivers)
                        .create(ManagerFixture.attached("other", "shop_default"), ANN));
        deploy(shop());

        assertThat(network().getPendingDelete()).isFalse();
        assertThat(network().getId()).isEqualTo(network);
    }

    @Test
    void removesNetworkAfterLastTask() {
        deploy(shop());
        manager.givenTask(ManagerFixture.task("t1", web().getId(), "shop_web", 1, TaskState.RUNNING)
                .addNetworks(NetworkAttachment.newBuilder().setNetwork(network())));
        ManualLoops loops = new ManualLoops();
        NetworkReaper leaving = new NetworkReaper(manager.store, loops);
        leaving.start();
        stacks.remove("shop");
        loops.settle();
        assertThat(network().getPendingDelete()).isTrue();

        manager.store.write(tx -> tx.delete(Kind.TASK, "t1"));
        loops.settle();

        assertThat(manager.store.view().networks().all()).isEmpty();
        leaving.close();
    }

    @Test
    void rollbackKeepsUnusedConfigThatNoDeployHasAdded() {
        deploy(shop());
        deploy(shop().toBuilder()
                .addConfigs(ConfigSpec.newBuilder()
                        .setAnnotations(named("shop_deployed"))
                        .setData(ByteString.copyFromUtf8("a")))
                .build());
        ContentOperations.configs(manager.access)
                .create(ConfigSpec.newBuilder()
                        .setAnnotations(named("shop_manual"))
                        .setData(ByteString.copyFromUtf8("b"))
                        .build());

        assertThat(describeChanges(stacks.rollback("shop", 0, ANN, false))).containsExactly("REMOVE shop_deployed");
    }

    @Test
    void jobThatLosesItsScheduleStaysOnDemand() {
        deploy(job(Map.of("skep.schedule", "@daily")));

        deploy(job(Map.of()));
        assertThat(OnDemandJobs.isOnDemand(web().getSpec())).isTrue();
        assertThat(deploy(job(Map.of()))).isEmpty();

        deploy(job(Map.of("skep.on-demand", "false")));
        assertThat(OnDemandJobs.isOnDemand(web().getSpec())).isFalse();
    }

    private static StackSpec job(Map<String, String> labels) {
        return shop(
                "one",
                service(
                        "shop_web",
                        spec -> spec.setReplicatedJob(ReplicatedJob.newBuilder()
                                        .setMaxConcurrent(1)
                                        .setTotalCompletions(1))
                                .getAnnotationsBuilder()
                                .putAllLabels(labels)));
    }

    @Test
    void fileWithoutScheduleAndModeDeploysAService() {
        deploy(job(Map.of("skep.schedule", "@daily")));

        deploy(shop());
        assertThat(web().getSpec().hasReplicated()).isTrue();
    }
}
