package org.skep.control.client;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import java.util.List;
import java.util.function.Consumer;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.skep.api.command.Role;
import org.skep.control.Stacks;
import org.skep.control.access.Principal;
import org.skep.protocol.Annotations;
import org.skep.protocol.ImageOwner;
import org.skep.protocol.Mount;
import org.skep.protocol.Names;
import org.skep.protocol.SecretSpec;
import org.skep.protocol.Service;
import org.skep.protocol.ServiceDependency;
import org.skep.protocol.ServiceSpec;
import org.skep.protocol.TaskSpec;
import org.skep.protocol.access.UserChange;
import org.skep.protocol.access.UserLimits;
import org.skep.protocol.extension.PluginResource;
import org.skep.protocol.extension.PluginResources;
import org.skep.protocol.extension.PluginValues;
import org.skep.protocol.revision.Revision;
import org.skep.protocol.stack.StackSpec;
import org.skep.rules.Revisions;
import org.skep.stacks.StacksFixture;

/** The user {@code operator} is limited to the stacks {@code shop} and {@code preview-*}. */
class LimitedUserTest extends AuthorizationTestBase {

    private static final String NOT_FOUND = "NOT_FOUND";
    private static final String FORBIDDEN = "FORBIDDEN";

    @BeforeEach
    void installStacks() {
        StacksFixture.install(managers.get("a").local);
        StacksFixture.install(managers.get("b").local);
    }

    @BeforeEach
    void limit() {
        limitTo("shop", "preview-*");
        control.secrets().create(secret("shop_x", "shop_x_key"));
        control.services()
                .create(
                        service(
                                "shop_x",
                                "db",
                                mountOf("shop_x", "shop_x_data").andThen(image("skep.internal/shop_x-db:1"))),
                        BY);
    }

    private void limitTo(String... stacks) {
        control.leader()
                .call(leader -> leader.changeUser(UserChange.newBuilder()
                        .setName("operator")
                        .setSetLimits(UserLimits.newBuilder().addAllStacks(List.of(stacks)))
                        .build()));
    }

    private static Annotations member(String stack, String name) {
        return (stack.isEmpty()
                        ? named(name).toBuilder()
                        : named(name).toBuilder().putLabels(Stacks.LABEL, stack))
                .build();
    }

    private static SecretSpec secret(String stack, String name) {
        return SecretSpec.newBuilder()
                .setAnnotations(member(stack, name))
                .setData(ByteString.copyFromUtf8("x"))
                .build();
    }

    private static ServiceSpec service(String stack, String name, Consumer<TaskSpec.Builder> task) {
        return spec(task).toBuilder()
                .setAnnotations(member(stack, stack + "_" + name))
                .build();
    }

    private static Consumer<TaskSpec.Builder> image(String image) {
        return task -> task.getContainerBuilder().setImage(image);
    }

    private static Consumer<TaskSpec.Builder> secretNamed(String name) {
        return task -> task.getContainerBuilder().addSecretsBuilder().setSecretName(name);
    }

    private static Consumer<TaskSpec.Builder> mountOf(String stack, String volume) {
        return mount(Mount.Type.VOLUME, volume)
                .andThen(task -> task.getContainerBuilder()
                        .getMountsBuilder(0)
                        .getVolumeOptionsBuilder()
                        .putLabels(Stacks.LABEL, stack));
    }

    private String attempt(Call call) throws InterruptedException {
        return outcome(Role.OPERATOR, call);
    }

    private String deploy(Consumer<TaskSpec.Builder> task) throws InterruptedException {
        return deploy(service("shop", "web", task));
    }

    private String deploy(ServiceSpec service) throws InterruptedException {
        return attempt(api -> api.stacks()
                .deploy(
                        Stacks.nameOf(service.getAnnotations()),
                        StackSpec.newBuilder().addServices(service).build(),
                        false,
                        BY));
    }

    private List<String> visibleServices() {
        return new Principal("operator", () -> Role.OPERATOR)
                .get(control::services).list().stream().map(Names::of).toList();
    }

    @Test
    void deploysOnlyMatchingStacks() throws InterruptedException {
        assertThat(deploy(mountOf("shop", "shop_data"))).isEmpty();
        assertThat(deploy(service("preview-7", "web", task -> {}))).isEmpty();
        assertThat(deploy(service("shopping", "web", task -> {}))).isEqualTo(FORBIDDEN);
        assertThat(attempt(api -> api.stacks().dryRun("shop_x", StackSpec.getDefaultInstance(), true)))
                .isEqualTo(FORBIDDEN);
        assertThat(visibleServices()).containsExactly("preview-7_web", "shop_web");

        limitTo("shop_x");
        assertThat(visibleServices()).containsExactly("shop_x_db");
    }

    @Test
    void neitherNameNorLabelGivesAccess() throws InterruptedException {
        Service other = control.services().get("shop_x_db");
        ServiceSpec relabelled = service("shop", "x_db", task -> {});

        assertThat(attempt(api -> api.services().get("shop_x_db"))).isEqualTo(NOT_FOUND);
        assertThat(attempt(api -> api.services().remove(other.getId()))).isEqualTo(NOT_FOUND);
        assertThat(attempt(api -> api.services()
                        .update(other.getId(), other.getMeta().getVersion().getIndex(), relabelled, BY)))
                .isEqualTo(NOT_FOUND);
        assertThat(deploy(relabelled)).isEqualTo("NOT_OF_STACK");
        assertThat(deploy(service("shop", "x_new", task -> {}))).isEqualTo(FORBIDDEN);
        assertThat(attempt(api -> api.services().create(spec(task -> {}), BY))).isEqualTo(FORBIDDEN);
        // Equal content writes nothing, so success would confirm a guess.
        assertThat(attempt(api -> api.secrets().update("shop_x_key", 1, ByteString.copyFromUtf8("x"), BY)))
                .isEqualTo(NOT_FOUND);
    }

    @Test
    void cannotMoveServiceOutOfStack() throws InterruptedException {
        Service own = control.services().create(service("shop", "web", task -> {}), BY);
        ServiceSpec moved = own.getSpec().toBuilder()
                .setAnnotations(member("shop_x", "shop_web"))
                .build();

        assertThat(attempt(api -> api.services()
                        .update(own.getId(), own.getMeta().getVersion().getIndex(), moved, BY)))
                .isEqualTo(FORBIDDEN);
    }

    @Test
    void cannotReferToObjectsOfOtherStack() throws InterruptedException {
        assertThat(deploy(secretNamed("shop_x_key"))).isEqualTo(NOT_FOUND);
        assertThat(deploy(mountOf("shop", "shop_x_data"))).isEqualTo(NOT_FOUND);
        assertThat(deploy(mountOf("shop", "shop_{{\"x_data\"}}"))).isEqualTo(FORBIDDEN);
        assertThat(deploy(mountOf("shop", "only_in_an_engine"))).isEqualTo(FORBIDDEN);
        assertThat(deploy(image("skep.internal/shop_x-db:1"))).isEqualTo(NOT_FOUND);
        assertThat(deploy(image("shop_x-db"))).isEqualTo(NOT_FOUND);
        assertThat(deploy(task -> task.addPreStartBuilder().addCommand("sh").setImage("skep.internal/shop_x-db")))
                .isEqualTo(NOT_FOUND);
        assertThat(deploy(service("shop", "web", task -> {}).toBuilder()
                        .addDependsOn(ServiceDependency.newBuilder().setService("shop_x_db"))
                        .build()))
                .isEqualTo(NOT_FOUND);
    }

    @Test
    void imageBelongsToStackWithLongestName() throws InterruptedException {
        control.services().create(service("shop-x", "db", task -> {}), BY);

        assertThat(deploy(image("skep.internal/shop-x-db:1"))).isEqualTo(NOT_FOUND);
        assertThat(deploy(image("skep.internal/shop-web:1"))).isEmpty();
    }

    @Test
    void builtImageBelongsToItsStackAfterTheRemovalOfTheStack() throws InterruptedException {
        managers.store()
                .write(tx -> tx.create(PluginResource.newBuilder()
                        .setId(PluginResources.id(ImageOwner.BUNDLE, ImageOwner.TYPE.kind(), "shop-x-db"))
                        .setValue(PluginValues.encode(new ImageOwner("shop-x")))
                        .build()));

        assertThat(deploy(image("skep.internal/shop-x-db:1"))).isEqualTo(NOT_FOUND);
    }

    @Test
    void keepsSharedSecretAndLoginThatAnAdminHasSetUp() throws InterruptedException {
        control.secrets().create(secret("", "shared"));
        Consumer<TaskSpec.Builder> login =
                task -> task.getContainerBuilder().getPullOptionsBuilder().setRegistry("registry.test");
        assertThat(deploy(secretNamed("shared"))).isEqualTo(NOT_FOUND);
        assertThat(deploy(login.andThen(image("registry.test/shop:1")))).isEqualTo(FORBIDDEN);

        control.services()
                .create(
                        service(
                                "shop",
                                "web",
                                secretNamed("shared").andThen(login).andThen(image("registry.test/shop:1"))),
                        BY);

        assertThat(deploy(secretNamed("shared").andThen(login).andThen(image("registry.test/shop:2"))))
                .isEmpty();
        assertThat(deploy(login.andThen(image("registry.test/other:1")))).isEqualTo(FORBIDDEN);
        assertThat(attempt(api -> api.secrets().update("shared", 1, ByteString.copyFromUtf8("y"), BY)))
                .isEqualTo(FORBIDDEN);
    }

    @Test
    void isRestrictedButCanBuild() throws InterruptedException {
        assertThat(deploy(mount(Mount.Type.BIND, "/"))).isEqualTo(FORBIDDEN);
        assertThat(deploy(task -> task.getContainerBuilder().addCapabilityAdd("CAP_SYS_ADMIN")))
                .isEqualTo(FORBIDDEN);
        assertThat(attempt(api -> api.registries().login("registry.test", "{}")))
                .isEqualTo(FORBIDDEN);

        restrict(true);
        assertThat(attempt(api -> api.hostAccess().buildImage("shop"))).isEmpty();
        assertThat(attempt(api -> api.hostAccess().buildImage("shop_x"))).isEqualTo(FORBIDDEN);
    }

    @Test
    void cannotSetOptionOfStoppedPlugin() throws InterruptedException {
        ServiceSpec.Builder routed = service("shop", "web", task -> {}).toBuilder();
        routed.getAnnotationsBuilder().putLabels("skep.route", "other.test:80");

        assertThat(deploy(routed.build())).isEqualTo(FORBIDDEN);
    }

    @Test
    void historyOmitsStackWithLongerName() throws InterruptedException {
        assertThat(deploy(task -> {})).isEmpty();
        managers.store().write(tx -> Revisions.record(tx, "shop.1", Revision.newBuilder()));

        assertThat(control.stacks().history("shop")).hasSize(1);
    }
}
