package org.skep.control.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.params.provider.Arguments.arguments;

import com.google.protobuf.ByteString;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.skep.api.ErrorCodes;
import org.skep.api.command.Role;
import org.skep.control.Control;
import org.skep.control.LeaderStub;
import org.skep.control.Stacks;
import org.skep.control.TaskAccess;
import org.skep.control.access.UserRules;
import org.skep.control.server.network.FakeOverlayDriver;
import org.skep.protocol.Driver;
import org.skep.protocol.Mount;
import org.skep.protocol.NetworkSpec;
import org.skep.protocol.Node;
import org.skep.protocol.NodeRole;
import org.skep.protocol.NodeStatus;
import org.skep.protocol.PortConfig;
import org.skep.protocol.Privileges;
import org.skep.protocol.SecretSpec;
import org.skep.protocol.Service;
import org.skep.protocol.ServiceSpec;
import org.skep.protocol.Task;
import org.skep.protocol.TaskSpec;
import org.skep.protocol.TaskState;
import org.skep.protocol.VolumeSpec;
import org.skep.protocol.access.AccessAnswer;
import org.skep.protocol.access.SwarmAccess;
import org.skep.protocol.access.SwarmUser;
import org.skep.protocol.access.UserChange;
import org.skep.protocol.access.UserChangeResult;
import org.skep.protocol.access.UserRole;
import org.skep.protocol.control.StackChangeList;
import org.skep.protocol.control.UpdateVolumeRequest;
import org.skep.protocol.reach.ExecOutput;
import org.skep.protocol.reach.ExecPlace;
import org.skep.protocol.reach.ExecStart;
import org.skep.protocol.reach.FromNode;
import org.skep.protocol.stack.StackSpec;
import org.skep.protocol.volume.RelocatePolicy;
import org.skep.stacks.StacksFixture;

/**
 * Tests the leader's authorization of calls that come directly through another manager, without a shell or API
 * endpoint.
 */
class AuthorizationTest extends AuthorizationTestBase {

    static Stream<Arguments> calls() {
        return Stream.of(
                row("list services", Role.VIEWER, control -> control.services().list()),
                row(
                        "create a service",
                        Role.OPERATOR,
                        control -> control.services().create(spec(task -> {}), BY)),
                row(
                        "remove a stack",
                        Role.OPERATOR,
                        control -> control.leader()
                                .list(
                                        leader -> leader.removeStack(LeaderStub.reference("none")),
                                        StackChangeList::getChangesList)),
                row(
                        "create a secret",
                        Role.OPERATOR,
                        control -> control.secrets()
                                .create(SecretSpec.newBuilder()
                                        .setAnnotations(named("key"))
                                        .setData(ByteString.copyFromUtf8("1"))
                                        .build())),
                row("log in", Role.OPERATOR, control -> control.registries().login("r", "{}")),
                row("exec", Role.OPERATOR, control -> exec(control, "none")),
                row("ps options", Role.OPERATOR, control -> control.taskAccess().processes("none", "e")),
                row("remove a node", Role.ADMIN, control -> control.nodes().remove("a", false)),
                row(
                        "read a token",
                        Role.ADMIN,
                        control -> control.clusters().joinToken(NodeRole.NODE_ROLE_WORKER, false)),
                row(
                        "read the unlock key",
                        Role.ADMIN,
                        control -> control.clusters().unlockKey(false)),
                row("back up", Role.ADMIN, control -> control.backups().take("b", "1")),
                row(
                        "remove a user",
                        Role.ADMIN,
                        control -> control.leader()
                                .call(leader -> leader.changeUser(UserChange.newBuilder()
                                        .setName("none")
                                        .setRemove(true)
                                        .build()))));
    }

    @BeforeEach
    void installStacks() {
        StacksFixture.install(managers.get("a").local);
        StacksFixture.install(managers.get("b").local);
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("calls")
    void requiresRoleForEachCall(String name, Role needed, Call call) throws InterruptedException {
        assertRequiresRole(name, needed, call);
    }

    @Test
    void leaderUsesStoredRoleInsteadOfStaleCopy() throws InterruptedException {
        Call create = control -> control.services().create(spec(task -> {}), BY);

        control.leader()
                .call(leader -> leader.changeUser(UserChange.newBuilder()
                        .setName("operator")
                        .setSetRole(UserRole.USER_ROLE_VIEWER)
                        .build()));
        assertThat(outcome(Role.OPERATOR, create)).isEqualTo("FORBIDDEN");

        control.leader()
                .call(leader -> leader.changeUser(UserChange.newBuilder()
                        .setName("operator")
                        .setRemove(true)
                        .build()));
        assertThat(outcome(Role.OPERATOR, create)).isEqualTo("USER_REMOVED");
        assertThat(outcome(Role.OPERATOR, control -> control.services().list())).isEqualTo("USER_REMOVED");
    }

    private static Arguments access(
            String name, boolean unrestricted, boolean restricted, Consumer<TaskSpec.Builder> task) {
        return arguments(name, unrestricted, restricted, task);
    }

    static Stream<Arguments> hostAccess() {
        return Stream.of(
                access("nothing", true, true, task -> {}),
                access("a volume", true, true, mount(Mount.Type.VOLUME, "data")),
                access("a tmpfs", true, true, mount(Mount.Type.TMPFS, "")),
                access(
                        "an NFS volume",
                        true,
                        true,
                        volume("nfs", Map.of("type", "nfs", "device", ":/x", "o", "addr=files"))),
                access(
                        "dropped capabilities",
                        true,
                        true,
                        task -> task.getContainerBuilder().addCapabilityDrop("ALL")),
                access("privileges", false, false, AuthorizationTestBase::privileged),
                access("privileged step", false, false, AuthorizationTestBase::privilegedStep),
                access(
                        "a step's bind mount",
                        true,
                        false,
                        task -> task.addPreStartBuilder()
                                .addCommand("migrate")
                                .getOverridesBuilder()
                                .addContainerFields("mounts")
                                .getContainerBuilder()
                                .addMountsBuilder()
                                .setType(Mount.Type.BIND)
                                .setSource("/etc")
                                .setTarget("/host")),
                access("a bind mount", true, false, mount(Mount.Type.BIND, "/etc")),
                access("the API socket", true, false, mount(Mount.Type.BIND, "/var/run/docker.sock")),
                access("an admin's bind volume", true, false, mount(Mount.Type.VOLUME, "etc")),
                access("a new bind volume", true, false, volume("new", BIND.getOptionsMap())),
                access("an anonymous bind volume", true, false, volume("", BIND.getOptionsMap())),
                access(
                        "a bind with a harmless type",
                        true,
                        false,
                        volume("new", Map.of("type", "tmpfs", "device", "/", "o", "ro,rbind"))),
                access("a device volume", true, false, volume("new", Map.of("type", "ext4", "device", "/dev/sda1"))),
                access(
                        "templated options",
                        true,
                        false,
                        volume("", Map.of("type", "nfs", "device", "/", "o", "{{.Service.Name}}"))),
                access(
                        "the host network",
                        true,
                        false,
                        task -> task.addNetworksBuilder().setTarget("host")),
                access(
                        "a macvlan network",
                        true,
                        false,
                        task -> task.addNetworksBuilder().setTarget("macvlan")),
                access(
                        "a capability",
                        true,
                        false,
                        task -> task.getContainerBuilder().addCapabilityAdd("CAP_SYS_ADMIN")),
                access(
                        "no seccomp",
                        true,
                        false,
                        task -> task.getContainerBuilder()
                                .getPrivilegesBuilder()
                                .getSeccompBuilder()
                                .setMode(Privileges.SeccompOpts.SeccompMode.UNCONFINED)));
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("hostAccess")
    void hostAccessNeedsAnAdmin(String name, boolean unrestricted, boolean restricted, Consumer<TaskSpec.Builder> task)
            throws InterruptedException {
        ServiceSpec spec = spec(task);
        for (boolean restrict : List.of(true, false)) {
            restrict(restrict);
            String expected = (restrict ? restricted : unrestricted) ? "" : "FORBIDDEN";

            assertThat(outcome(Role.OPERATOR, control -> control.services().create(spec, BY)))
                    .isEqualTo(expected);
            if (!expected.isEmpty()) {
                assertThat(outcome(Role.ADMIN, control -> control.services().create(spec, BY)))
                        .isEmpty();
            }
            control.services().remove("web");
        }
    }

    private static void update(Control control, Consumer<ServiceSpec.Builder> change) {
        Service service = control.services().get("web");
        ServiceSpec.Builder spec = service.getSpec().toBuilder();
        change.accept(spec);
        control.services()
                .update(service.getId(), service.getMeta().getVersion().getIndex(), spec.build(), BY);
    }

    private static void rollBack(Control control) {
        Service service = control.services().get("web");
        control.services()
                .rollback(service.getId(), service.getMeta().getVersion().getIndex(), OptionalLong.empty(), BY);
    }

    private static void exec(Control control, String task) throws InterruptedException {
        ExecStart start = ExecStart.newBuilder()
                .setTaskId(task)
                .addAllCommand(List.of("psql", "-c", "hunter2"))
                .build();
        control.taskAccess().exec(start, BY, new TaskAccess.Console() {
            @Override
            public void begin(ExecPlace place, TaskAccess.Input input) {}

            @Override
            public void output(ExecOutput output) {}
        });
    }

    private void givenTask(ServiceSpec spec) {
        Task.Builder task = Task.newBuilder().setId("task").setNodeId("a").setSpec(spec.getTask());
        task.getStatusBuilder().setState(TaskState.RUNNING);
        managers.store().write(tx -> tx.create(task.build()));
    }

    /** Every way to change what such a service runs. */
    @ParameterizedTest
    @CsvSource({"restricted", "privileged"})
    void anOperatorOnlyScalesAServiceWithHostAccess(String kind) throws InterruptedException {
        String secret = control.secrets()
                .create(SecretSpec.newBuilder()
                        .setAnnotations(named("key"))
                        .setData(ByteString.copyFromUtf8("1"))
                        .build())
                .getId();
        Consumer<TaskSpec.Builder> access =
                kind.equals("restricted") ? mount(Mount.Type.BIND, "/etc") : AuthorizationTestBase::privileged;
        ServiceSpec spec = spec(access.andThen(task -> task.getContainerBuilder()
                .addSecretsBuilder()
                .setSecretId(secret)
                .setSecretName("key")
                .getFileBuilder()
                .setName("key")
                .setUid("0")
                .setGid("0")));
        control.services().create(spec, BY);
        givenTask(spec);
        restrict(kind.equals("restricted"));
        ServiceSpec.Builder other = spec(access).toBuilder()
                .setAnnotations(named("shop_web").toBuilder().putLabels(Stacks.LABEL, "shop"));
        StackSpec stack = StackSpec.newBuilder().addServices(other).build();

        assertThat(outcome(
                        Role.OPERATOR,
                        control -> update(
                                control, web -> web.getReplicatedBuilder().setReplicas(2))))
                .isEmpty();
        assertThat(outcome(Role.OPERATOR, control -> control.stacks().dryRun("shop", stack, false)))
                .isEmpty();
        for (Call call : List.<Call>of(
                control -> update(
                        control,
                        web -> web.getTaskBuilder().getContainerBuilder().addEnv("A=b")),
                control -> update(control, web -> web.getTaskBuilder().setForceUpdate(1)),
                control -> control.secrets().update(secret, 1, ByteString.copyFromUtf8("2"), BY),
                control -> control.stacks().deploy("shop", stack, false, BY),
                control -> exec(control, "task"),
                control -> control.hostAccess().modifyTask(control.tasks().get("task")))) {
            assertThat(outcome(Role.OPERATOR, call)).isEqualTo("FORBIDDEN");
        }
        assertThat(outcome(
                        Role.OPERATOR,
                        control -> update(
                                control, web -> web.setTask(spec(task -> {}).getTask()))))
                .isEmpty();
        assertThat(outcome(Role.OPERATOR, AuthorizationTest::rollBack)).isEqualTo("FORBIDDEN");
        assertThat(outcome(Role.ADMIN, AuthorizationTest::rollBack)).isEmpty();
    }

    private static UpdateVolumeRequest.Builder updateOfCode() {
        return UpdateVolumeRequest.newBuilder().setReference("code");
    }

    static Stream<Arguments> indirectChanges() {
        return Stream.of(
                action("mount", control -> control.services().create(other(mount(Mount.Type.VOLUME, "code")), BY)),
                action(
                        "mount through a template",
                        control -> control.services().create(other(mount(Mount.Type.VOLUME, "co{{\"de\"}}")), BY)),
                action(
                        "mount a slot's volume",
                        control -> control.services().create(other(mount(Mount.Type.VOLUME, "web-2")), BY)),
                action(
                        "create a slot's volume",
                        control -> control.leader()
                                .call(leader -> leader.createVolume(VolumeSpec.newBuilder()
                                        .setAnnotations(named("web-2"))
                                        .build()))),
                action(
                        "change the policy by creating again",
                        control -> control.leader()
                                .call(leader -> leader.createVolume(VolumeSpec.newBuilder()
                                        .setAnnotations(named("code"))
                                        .setRelocate(RelocatePolicy.EMPTY)
                                        .build()))),
                action(
                        "use a node",
                        control -> control.leader()
                                .call(leader -> leader.updateVolume(
                                        updateOfCode().setUseNode("none").build()))),
                action(
                        "start empty",
                        control -> control.leader()
                                .call(leader -> leader.updateVolume(
                                        updateOfCode().setStartEmpty(true).build()))),
                action(
                        "create in the engine",
                        control -> control.hostAccess().createVolume("code", Driver.getDefaultInstance())),
                action(
                        "add a route",
                        control -> update(
                                control,
                                web -> web.getAnnotationsBuilder().putLabels("skep.route", "example.com:9000"))),
                action(
                        "publish a port",
                        control -> update(
                                control,
                                web -> web.getEndpointBuilder()
                                        .addPortsBuilder()
                                        .setTargetPort(9000)
                                        .setPublishMode(PortConfig.PublishMode.HOST))));
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("indirectChanges")
    void restrictedOperatorCannotAffectPrivilegedService(String name, Call call) throws InterruptedException {
        assertProtectsPrivilegedService(call);
    }

    /** A prune skips only the volumes that are in use, and fails for other errors. */
    @ParameterizedTest
    @CsvSource({"code", "web-2"})
    void volumeOfPrivilegedServiceIsInUseForRestrictedOperator(String volume) throws InterruptedException {
        givenPrivilegedServiceWithVolumes();
        control.leader()
                .call(leader -> leader.createVolume(
                        VolumeSpec.newBuilder().setAnnotations(named("web-2")).build()));
        restrict(true);

        assertThat(outcome(Role.OPERATOR, control -> control.volumes().remove(volume)))
                .isEqualTo(ErrorCodes.IN_USE);
    }

    @Test
    void restrictionLeavesOtherVolumesAndAdminsAlone() throws InterruptedException {
        givenPrivilegedServiceWithVolumes();
        restrict(true);

        assertThat(outcome(Role.OPERATOR, control -> {
                    control.services().create(other(mount(Mount.Type.VOLUME, "data")), BY);
                    control.leader()
                            .call(leader -> leader.updateVolume(UpdateVolumeRequest.newBuilder()
                                    .setReference("data")
                                    .setStartEmpty(true)
                                    .build()));
                    control.volumes().get("code");
                }))
                .isEmpty();
        assertThat(outcome(
                        Role.ADMIN,
                        control -> control.leader()
                                .call(leader -> leader.updateVolume(
                                        updateOfCode().setStartEmpty(true).build()))))
                .isEmpty();
    }

    @Test
    void restrictedOperatorCannotEnterTaskThatSharesVolumeWithPrivilegedService() throws InterruptedException {
        givenPrivilegedServiceWithVolumes();
        givenTask(other(mount(Mount.Type.VOLUME, "code")));
        restrict(true);

        assertThat(outcome(
                        Role.OPERATOR,
                        control ->
                                control.hostAccess().modifyTask(control.tasks().get("task"))))
                .isEqualTo("FORBIDDEN");
    }

    @Test
    void volumeStaysProtectedUntilPrivilegedTaskHasStopped() throws InterruptedException {
        givenTask(givenPrivilegedServiceWithVolumes());
        restrict(true);

        assertThat(outcome(Role.OPERATOR, control -> control.services().remove("web")))
                .isEmpty();
        assertThat(outcome(
                        Role.OPERATOR,
                        control -> control.services().create(other(mount(Mount.Type.VOLUME, "code")), BY)))
                .isEqualTo("FORBIDDEN");
    }

    static Stream<Arguments> jobRuns() {
        Call again = control -> update(control, web -> {});
        Call schedule =
                control -> update(control, web -> web.getAnnotationsBuilder().putLabels("skep.schedule", "@hourly"));
        Call ordinary =
                control -> update(control, web -> web.getAnnotationsBuilder().clearLabels());
        Call scale =
                control -> update(control, web -> web.getReplicatedJobBuilder().setTotalCompletions(9));
        return Stream.of(
                arguments("run again", false, again),
                arguments("add a schedule", true, schedule),
                arguments("make the job an ordinary job", true, ordinary),
                arguments("add completions", true, scale));
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("jobRuns")
    void restrictedOperatorCannotRunPrivilegedJob(String name, boolean onDemand, Call call)
            throws InterruptedException {
        assertProtectsPrivilegedJob(onDemand, call);
    }

    @Test
    void restrictedOperatorCannotStartHostProcess() throws InterruptedException {
        restrict(true);
        changeNode(
                "a",
                node -> node.getDescriptionBuilder()
                        .getEngineBuilder()
                        .addPluginsBuilder()
                        .setType("Runtime")
                        .setName("process"));
        givenTask(spec(task -> {}));
        ServiceSpec elsewhere = spec(task -> task.getPlacementBuilder().addConstraints("node.hostname!=host-a"));

        assertThat(outcome(Role.OPERATOR, control -> control.services().create(spec(task -> {}), BY)))
                .isEqualTo("FORBIDDEN");
        assertThat(outcome(Role.OPERATOR, control -> exec(control, "task"))).isEqualTo("FORBIDDEN");
        assertThat(outcome(Role.OPERATOR, control -> control.services().create(elsewhere, BY)))
                .isEmpty();
    }

    @Test
    void restrictedOperatorCannotCreateHostVolumeOrNetwork() throws InterruptedException {
        for (Call call : List.<Call>of(
                control -> control.leader()
                        .call(leader -> leader.createVolume(VolumeSpec.newBuilder()
                                .setAnnotations(named("root"))
                                .setDriver(BIND)
                                .build())),
                control -> control.hostAccess().createVolume("root", BIND),
                control -> control.hostAccess()
                        .createVolume(
                                "root",
                                Driver.newBuilder()
                                        .setName("plugin")
                                        .putOptions("mountpoint", "/")
                                        .build()),
                control -> control.hostAccess().createHostNetwork("lan"),
                control -> control.hostAccess().buildImage("web"))) {
            restrict(true);
            assertThat(outcome(Role.OPERATOR, call)).isEqualTo("FORBIDDEN");
            restrict(false);
            assertThat(outcome(Role.OPERATOR, call)).isEmpty();
        }
    }

    @ParameterizedTest
    @CsvSource({
        "OPERATOR, 192.0.2.128/25, FORBIDDEN",
        "OPERATOR, 169.254.51.0/24, FORBIDDEN",
        "OPERATOR, 198.51.100.0/24, ''",
        "ADMIN, 192.0.2.128/25, ''"
    })
    void restrictedOperatorCannotGiveABridgeTheAddressesOfAHost(Role role, String subnet, String outcome)
            throws InterruptedException {
        Node.Builder node = Node.newBuilder().setId("lan");
        node.getDescriptionBuilder().getNetworkingBuilder().addSubnets("192.0.2.0/24");
        managers.store().write(tx -> tx.create(node.build()));
        restrict(true);
        NetworkSpec.Builder network = NetworkSpec.newBuilder().setAnnotations(named("net"));
        network.getIpamBuilder().addConfigsBuilder().setSubnet(subnet);

        assertThat(outcome(role, control -> control.leader().call(leader -> leader.createNetwork(network.build()))))
                .isEqualTo(outcome);
    }

    @ParameterizedTest
    @CsvSource({"true, mtu, ''", "true, parent, FORBIDDEN", "false, mtu, FORBIDDEN", "'', mtu, FORBIDDEN"})
    void restrictedOperatorCreatesOnlyNetworksWhoseDriverDeclaresIsolation(
            String isolates, String option, String outcome) throws InterruptedException {
        Map<String, Object> properties =
                new HashMap<>(Map.of("skep.driver", "plugin", "skep.network.host-options", "name,parent"));
        if (!isolates.isEmpty()) {
            properties.put("skep.network.isolated", isolates);
        }
        managers.get("a").local.drivers().bindNetwork(new FakeOverlayDriver(), properties);
        restrict(true);

        assertThat(outcome(
                        Role.OPERATOR,
                        control -> control.leader()
                                .call(leader -> leader.createNetwork(NetworkSpec.newBuilder()
                                        .setAnnotations(named("net"))
                                        .setDriverConfig(Driver.newBuilder()
                                                .setName("plugin")
                                                .putOptions(option, "1"))
                                        .build()))))
                .isEqualTo(outcome);
    }

    @Test
    void userChangeWaitsForNodesAndReportsUnconfirmedOnes() throws Exception {
        nodesConfirmUsers = false;
        changeNode("b", node -> node.getStatusBuilder().setState(NodeStatus.State.DOWN));

        CompletableFuture<UserChangeResult> result = CompletableFuture.supplyAsync(() -> control.leader()
                .call(leader -> leader.changeUser(UserChange.newBuilder()
                        .setName("viewer")
                        .setRemove(true)
                        .build())));
        FakeNodes.ReceivedRequest asked = nodes.next();
        asked.answers()
                .take(FromNode.newBuilder()
                        .setAccess(AccessAnswer.newBuilder().addLocalUsers("viewer"))
                        .build());

        assertThat(asked.request().getAccess().getAccess().getUsersList())
                .extracting(SwarmUser::getName)
                .containsExactly("admin", "operator");
        assertThat(result.get().getWarningsList())
                .containsExactly(
                        "node host-a also has a local user 'viewer'; remove it there with \"user rm --local viewer\"",
                        "node host-b is down; the change takes effect there when the node reconnects");
    }

    @Test
    void userChangeWarnsAboutDockerdButNotAboutAJoiningNode() {
        changeNode(
                "a",
                node -> node.getDescriptionBuilder()
                        .getEngineBuilder()
                        .clearPlugins()
                        .setEngineVersion("28.0.0"));
        changeNode("b", node -> node.clearDescription());

        UserChangeResult result = control.leader()
                .call(leader -> leader.changeUser(UserChange.newBuilder()
                        .setName("viewer")
                        .setRemove(true)
                        .build()));

        assertThat(result.getWarningsList())
                .containsExactly("node host-a has no users: it runs dockerd instead of skepd");
    }

    @Test
    void usersAreInBackupsButNotInTheClusterThatViewersSee() {
        control.leader()
                .call(leader -> leader.changeUser(UserChange.newBuilder()
                        .setName("viewer")
                        .setIssueCertificate(true)
                        .build()));

        SwarmAccess backedUp = control.backups().take("b", "1").cluster().getAccess();
        assertThat(backedUp.getCaKey()).isNotEmpty();
        assertThat(UserRules.find(backedUp, "viewer")
                        .orElseThrow()
                        .getCredentials(0)
                        .getType())
                .isEqualTo("x509");
        assertThat(control.clusters().get().hasAccess()).isFalse();
    }
}
