package org.skep.control.server.content.write;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.skep.control.server.ManagerFixture.assertRefused;
import static org.skep.control.testing.Users.ANN;

import com.google.protobuf.ByteString;
import java.util.List;
import java.util.OptionalLong;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.skep.control.server.ManagerFixture;
import org.skep.control.server.cluster.RegistryOperations;
import org.skep.control.server.service.PlacementStrategyRegistry;
import org.skep.control.server.service.ServiceOperations;
import org.skep.protocol.Annotations;
import org.skep.protocol.Config;
import org.skep.protocol.ConfigReference;
import org.skep.protocol.ConfigSpec;
import org.skep.protocol.ContainerSpec;
import org.skep.protocol.Driver;
import org.skep.protocol.FileTarget;
import org.skep.protocol.Mount;
import org.skep.protocol.ReplicatedJob;
import org.skep.protocol.Secret;
import org.skep.protocol.SecretReference;
import org.skep.protocol.SecretSpec;
import org.skep.protocol.Service;
import org.skep.protocol.ServiceSpec;
import org.skep.protocol.TaskState;
import org.skep.protocol.UpdateConfig.FailureAction;
import org.skep.protocol.UpdateStatus;
import org.skep.protocol.UpdateStatus.UpdateState;
import org.skep.protocol.control.Content;
import org.skep.protocol.control.ContentUpdate;
import org.skep.protocol.control.UpdateContentRequest;

/** Tests how services reference secrets and configs, and how they receive new versions. */
class ServiceContentTest {

    private final ManagerFixture manager = ManagerFixture.leading();
    private final ContentOperations<Config, ConfigSpec> configs = ContentOperations.configs(manager.access);
    private final ContentOperations<Secret, SecretSpec> secrets = ContentOperations.secrets(manager.access);
    private final ServiceOperations services =
            new ServiceOperations(manager.access, new PlacementStrategyRegistry(), manager.drivers);

    private Config config;
    private Secret secret;

    @BeforeEach
    void fill() {
        config = configs.create(ConfigSpec.newBuilder()
                .setAnnotations(Annotations.newBuilder().setName("app.conf").putLabels("tier", "front"))
                .setData(ByteString.copyFromUtf8("one"))
                .build());
        secret = secrets.create(SecretSpec.newBuilder()
                .setAnnotations(Annotations.newBuilder().setName("key"))
                .setData(ByteString.copyFromUtf8("hush"))
                .build());
    }

    private static ServiceSpec with(String service, ContainerSpec.Builder files) {
        ServiceSpec.Builder spec = ManagerFixture.spec(service).toBuilder();
        spec.getTaskBuilder().getContainerBuilder().mergeFrom(files.build());
        return spec.build();
    }

    private static ContainerSpec.Builder configured() {
        return ContainerSpec.newBuilder()
                .addConfigs(ConfigReference.newBuilder().setConfigName("app.conf"));
    }

    private Service get(Service service) {
        return services.get(service.getId());
    }

    private static String used(Service service) {
        return service.getSpec().getTask().getContainer().getConfigs(0).getConfigId();
    }

    private String data(Service service) {
        return manager.store
                .view()
                .configs()
                .get(used(service))
                .orElseThrow()
                .getSpec()
                .getData()
                .toStringUtf8();
    }

    private ContentUpdate update(long after, String data) {
        return configs.update(UpdateContentRequest.newBuilder()
                .setId(config.getId())
                .setAfter(after)
                .setData(ByteString.copyFromUtf8(data))
                .setBy(ANN)
                .build());
    }

    private ContentUpdate rollback(long after, long to) {
        return configs.update(UpdateContentRequest.newBuilder()
                .setId("app.conf")
                .setAfter(after)
                .setRollbackTo(to)
                .setBy(ANN)
                .build());
    }

    @Test
    void rotatesSecretInVariable() {
        Service service = services.create(with("web", variable("TOKEN")), ANN);
        secrets.update(UpdateContentRequest.newBuilder()
                .setId("key")
                .setAfter(1)
                .setData(ByteString.copyFromUtf8("new"))
                .build());

        SecretReference reference =
                get(service).getSpec().getTask().getContainer().getSecrets(0);
        assertThat(reference.getEnv()).isEqualTo("TOKEN");
        assertThat(reference.getSecretId()).isEqualTo(secret.getId() + ".2");
        assertThat(reference.getFile().getName()).isEmpty();
    }

    @Test
    void rejectsInvalidVariables() {
        assertThatThrownBy(() -> services.create(with("web", variable("A=B")), ANN))
                .hasMessage("secret key: \"A=B\" is not a valid variable name");
        assertThatThrownBy(() -> services.create(with("web", variable("A").addEnv("A=1")), ANN))
                .hasMessage("secret key: the variable A is already set");
        ContainerSpec.Builder withMode = variable("A");
        withMode.getSecretsBuilder(0).getFileBuilder().setMode(0400);
        assertThatThrownBy(() -> services.create(with("web", withMode), ANN))
                .hasMessage("secret key: env cannot be combined with target, uid, gid or mode");
    }

    private static ContainerSpec.Builder variable(String name) {
        return ContainerSpec.newBuilder()
                .addSecrets(SecretReference.newBuilder().setSecretName("key").setEnv(name));
    }

    @Test
    void fillsInReferenceDefaults() {
        ContainerSpec container = services.create(
                        with(
                                "web",
                                configured()
                                        .addSecrets(SecretReference.newBuilder()
                                                .setSecretId(secret.getId())
                                                .setFile(FileTarget.newBuilder()
                                                        .setName("/etc/key")
                                                        .setUid("1000")
                                                        .setMode(0400)))),
                        ANN)
                .getSpec()
                .getTask()
                .getContainer();

        assertThat(container.getConfigsList())
                .containsExactly(ConfigReference.newBuilder()
                        .setConfigId(config.getId())
                        .setConfigName("app.conf")
                        .setFile(FileTarget.newBuilder()
                                .setName("app.conf")
                                .setUid("0")
                                .setGid("0")
                                .setMode(0444))
                        .build());
        assertThat(container.getSecretsList())
                .containsExactly(SecretReference.newBuilder()
                        .setSecretId(secret.getId())
                        .setSecretName("key")
                        .setFile(FileTarget.newBuilder()
                                .setName("/etc/key")
                                .setUid("1000")
                                .setGid("0")
                                .setMode(0400))
                        .build());
    }

    @ParameterizedTest
    @CsvSource({
        "gone, a, 0, 0444, no such config: gone",
        "app.conf, ../a, 0, 0444, is not a valid file path",
        "app.conf, /, 0, 0444, is not a valid file path",
        "app.conf, /etc/, 0, 0444, is not a valid file path",
        "app.conf, a/./.., 0, 0444, is not a valid file path",
        "app.conf, a, root, 0444, '\"root\" is not a valid user or group ID'",
        "app.conf, a, 4294967295, 0444, is not a valid user or group ID",
        "app.conf, a, 0, 10000, is too large",
        "app.conf, /run/secrets/key, 0, 0444, the target /run/secrets/key is already in use",
        "app.conf, data, 0, 0444, the target /data is already in use",
    })
    void areRefused(String source, String target, String uid, String mode, String reason) {
        ContainerSpec.Builder files = ContainerSpec.newBuilder()
                .addMounts(Mount.newBuilder()
                        .setType(Mount.Type.VOLUME)
                        .setSource("data")
                        .setTarget("/data"))
                .addSecrets(SecretReference.newBuilder().setSecretName("key"))
                .addConfigs(ConfigReference.newBuilder()
                        .setConfigName(source)
                        .setFile(FileTarget.newBuilder()
                                .setName(target)
                                .setUid(uid)
                                .setMode(Integer.parseInt(mode, 8))));
        assertRefused(
                source.equals("gone") ? "NOT_FOUND" : "INVALID_FILE",
                reason,
                () -> services.create(with("web", files), ANN));
    }

    @Test
    void rejectsReferenceToInternalSecret() {
        new RegistryOperations(manager.access).login("hub.example", "{}");
        Secret login =
                manager.store.view().secrets().named("registry:hub.example").orElseThrow();

        assertThat(secrets.list()).extracting(Secret::getId).containsExactly(secret.getId());
        for (SecretReference reference : List.of(
                SecretReference.newBuilder()
                        .setSecretName("registry:hub.example")
                        .build(),
                SecretReference.newBuilder().setSecretId(login.getId()).build())) {
            assertRefused(
                    "NOT_FOUND",
                    "no such secret",
                    () -> services.create(with("web", ContainerSpec.newBuilder().addSecrets(reference)), ANN));
        }
    }

    @Test
    void neverReturnsSecretData() {
        secrets.update(UpdateContentRequest.newBuilder()
                .setId("key")
                .setAfter(1)
                .setData(ByteString.copyFromUtf8("hush!"))
                .build());

        assertThat(secret.toString() + secrets.list() + secrets.get("key") + secrets.history("key"))
                .contains("key")
                .doesNotContain("hush");
        assertThat(secrets.history("key")).extracting(Content::getSize).containsOnly(0L);
    }

    private static SecretSpec.Builder secret(String name, int size) {
        return SecretSpec.newBuilder()
                .setAnnotations(Annotations.newBuilder().setName(name))
                .setData(ByteString.copyFrom(new byte[size]));
    }

    @Test
    void enforcesLimits() {
        secrets.create(secret("large", 511_999).build());

        assertRefused(
                "INVALID_SECRET",
                "from 1 to 511999 bytes",
                () -> secrets.create(secret("a", 512_000).build()));
        assertRefused(
                "INVALID_SECRET",
                "secret a is empty",
                () -> secrets.create(secret("a", 0).build()));
        assertRefused(
                "INVALID_NAME", "a/b", () -> secrets.create(secret("a/b", 1).build()));
        assertRefused(
                "NAME_CONFLICT",
                "secret KEY already exists",
                () -> secrets.create(secret("KEY", 1).build()));
        assertRefused(
                "INVALID_SECRET",
                "\"jinja\" is not a template driver",
                () -> secrets.create(secret("a", 1)
                        .setTemplating(Driver.newBuilder().setName("jinja"))
                        .build()));
        assertRefused(
                "NOT_SUPPORTED",
                "a secret driver",
                () -> secrets.create(secret("a", 1)
                        .setDriver(Driver.newBuilder().setName("vault"))
                        .build()));
    }

    @Test
    void validatesTemplatesWhenDriverIsSet() {
        Driver golang = Driver.newBuilder().setName("golang").build();
        secrets.create(secret("url", 1)
                .setTemplating(golang)
                .setData(ByteString.copyFromUtf8("https://{{env \"USER\"}}:{{secret \"key\"}}@{{.Node.Hostname}}"))
                .build());

        assertRefused(
                "INVALID_SECRET",
                "secret a is not a valid template",
                () -> secrets.create(secret("a", 1)
                        .setTemplating(golang)
                        .setData(ByteString.copyFromUtf8("{{hush}}"))
                        .build()));
        assertRefused(
                "INVALID_SECRET",
                "secret url is not a valid template",
                () -> secrets.update(UpdateContentRequest.newBuilder()
                        .setId("url")
                        .setAfter(1)
                        .setData(ByteString.copyFromUtf8("{{hush"))
                        .build()));
        assertRefused(
                "INVALID_CONFIG",
                "config a: invalid template: there is no function 'port'",
                () -> configs.create(ConfigSpec.newBuilder()
                        .setAnnotations(Annotations.newBuilder().setName("a"))
                        .setTemplating(golang)
                        .setData(ByteString.copyFromUtf8("listen {{port}}"))
                        .build()));
    }

    @Test
    void rejectsRemovalWhileInUse() {
        Service web = services.create(with("web", configured()), ANN);
        update(1, "two");

        assertRefused("IN_USE", "config app.conf is in use by service web", () -> configs.remove("app.conf"));
        services.remove(web.getId());
        configs.remove("app.conf");
        assertThat(manager.store.view().configs().size()).isZero();
    }

    @Test
    void rejectsRemovalWhileRollbackMayNeedIt() {
        ServiceSpec.Builder spec = with("web", configured()).toBuilder();
        spec.getUpdateBuilder().setFailureAction(FailureAction.ROLLBACK);
        Service web = services.create(spec.build(), ANN);
        spec.getTaskBuilder().getContainerBuilder().clearConfigs();
        services.update(web.getId(), web.getMeta().getVersion().getIndex(), spec.build(), ANN);
        setUpdateState(web, UpdateState.UPDATING);

        assertRefused("IN_USE", "if the update of web fails", () -> configs.remove("app.conf"));
        setUpdateState(web, UpdateState.COMPLETED);
        configs.remove("app.conf");
    }

    private void setUpdateState(Service service, UpdateState state) {
        manager.store.write(tx -> tx.update(get(service).toBuilder()
                .setUpdateStatus(UpdateStatus.newBuilder().setState(state))
                .build()));
    }

    @Test
    void updatesServicesToNewestVersion() {
        Service web = services.create(with("web", configured()), ANN);
        Service other = services.create(ManagerFixture.spec("other"), ANN);

        ContentUpdate update = update(1, "two");

        assertThat(update.getNumber()).isEqualTo(2);
        assertThat(update.getServicesList()).containsExactly(web.getId());
        Service updated = get(web);
        assertThat(data(updated)).isEqualTo("two");
        assertThat(data(web)).isEqualTo("one");
        assertThat(updated.getSpecVersion()).isNotEqualTo(web.getSpecVersion());
        assertThat(updated.getPreviousSpec()).isEqualTo(web.getSpec());
        assertThat(services.history("web").get(0).getBy()).isEqualTo(ANN);
        assertThat(get(other)).isEqualTo(other);
        Config shown = configs.get("app.conf");
        assertThat(shown.getId()).isEqualTo(config.getId());
        assertThat(shown.getSpec())
                .isEqualTo(config.getSpec().toBuilder()
                        .setData(ByteString.copyFromUtf8("two"))
                        .build());
        assertThat(configs.list()).containsExactly(shown);
        assertThat(configs.get(config.getId().substring(0, 8))).isEqualTo(shown);
        assertThat(used(services.create(with("third", configured()), ANN))).isEqualTo(used(updated));
    }

    @Test
    void addsNoVersionForUnchangedData() {
        Service web = services.create(with("web", configured()), ANN);

        ContentUpdate update = update(1, "one");

        assertThat(update).isEqualTo(ContentUpdate.newBuilder().setNumber(1).build());
        assertThat(get(web)).isEqualTo(web);
        update(1, "two");
        assertRefused("OUT_OF_SEQUENCE", "config app.conf", () -> update(1, "three"));
        assertRefused("INVALID_CONFIG", "config app.conf is empty", () -> update(2, ""));
    }

    @Test
    void rollsBackToEarlierVersion() {
        Service web = services.create(with("web", configured()), ANN);
        assertRefused("NO_SUCH_VERSION", "no version to roll back to", () -> rollback(1, 0));
        update(1, "two");
        update(2, "three");

        assertThat(rollback(3, 0).getNumber()).isEqualTo(4);
        assertThat(data(get(web))).isEqualTo("two");
        rollback(4, 1);
        assertThat(data(get(web))).isEqualTo("one");
        assertThat(configs.history("app.conf"))
                .extracting(Content::getNumber, Content::getRollbackTo, Content::getServicesList)
                .first()
                .isEqualTo(org.assertj.core.groups.Tuple.tuple(5L, 1L, List.of("web")));
        assertRefused("NO_SUCH_VERSION", "config app.conf has no version 9", () -> rollback(5, 9));
    }

    @Test
    void serviceRollbackRestoresVersionOnlyForThatService() {
        Service web = services.create(with("web", configured()), ANN);
        update(1, "two");

        Service back =
                services.rollback(web.getId(), get(web).getMeta().getVersion().getIndex(), OptionalLong.empty(), ANN);
        assertThat(data(back)).isEqualTo("one");

        ServiceSpec.Builder next = back.getSpec().toBuilder();
        next.getTaskBuilder().getContainerBuilder().addEnv("A=b");
        Service later =
                services.update(back.getId(), back.getMeta().getVersion().getIndex(), next.build(), ANN);
        assertThat(data(later)).isEqualTo("one");
        assertThat(configs.get("app.conf").getSpec().getData().toStringUtf8()).isEqualTo("two");
    }

    @Test
    void prunesUnusedVersions() {
        Service web = services.create(with("web", configured()), ANN);
        for (int number = 1; number <= 7; number++) {
            update(number, "content " + number);
        }

        assertThat(configs.history("app.conf")).extracting(Content::getNumber).containsExactly(8L, 7L, 6L, 5L, 4L);
        assertThat(configs.get("app.conf").getSpec().getAnnotations().getLabelsMap())
                .containsEntry("tier", "front");
        assertRefused(
                "NO_SUCH_VERSION",
                "config app.conf no longer has the requested version",
                () -> services.rollback(
                        web.getId(), get(web).getMeta().getVersion().getIndex(), OptionalLong.of(1), ANN));
    }

    @Test
    void keepsVersionForPendingJob() {
        ServiceSpec job = with("job", configured());
        Service waiting = services.create(job, ANN);
        manager.givenTask(ManagerFixture.task("t1", "other", "job", 1, TaskState.PENDING)
                .setDesiredState(TaskState.COMPLETE)
                .setSpec(waiting.getSpec().getTask()));
        for (int number = 1; number <= 7; number++) {
            update(number, "content " + number);
        }

        assertThat(data(waiting)).isEqualTo("one");
    }

    @Test
    void serviceRollbackFailsIfContentIsGone() {
        Service web = services.create(with("web", configured()), ANN);
        Service bare =
                services.update(web.getId(), web.getMeta().getVersion().getIndex(), ManagerFixture.spec("web"), ANN);
        configs.remove("app.conf");

        assertRefused(
                "NOT_FOUND",
                "no such config: app.conf",
                () -> services.rollback(
                        web.getId(), bare.getMeta().getVersion().getIndex(), OptionalLong.empty(), ANN));
    }

    @Test
    void newVersionDoesNotRerunJob() {
        Service job = services.create(
                with("job", configured()).toBuilder()
                        .setReplicatedJob(
                                ReplicatedJob.newBuilder().setMaxConcurrent(1).setTotalCompletions(1))
                        .build(),
                ANN);

        assertThat(update(1, "two").getServicesList()).isEmpty();
        assertThat(data(get(job))).isEqualTo("two");
        assertThat(get(job).getJobStatus()).isEqualTo(job.getJobStatus());
    }
}
