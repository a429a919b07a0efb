package org.skep.control.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.params.provider.Arguments.arguments;

import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.provider.Arguments;
import org.skep.api.SkepException;
import org.skep.api.command.Role;
import org.skep.control.Control;
import org.skep.control.access.Principal;
import org.skep.control.access.UserRules;
import org.skep.protocol.Annotations;
import org.skep.protocol.Cluster;
import org.skep.protocol.Driver;
import org.skep.protocol.Mount;
import org.skep.protocol.Network;
import org.skep.protocol.NetworkSpec;
import org.skep.protocol.Node;
import org.skep.protocol.ServiceSpec;
import org.skep.protocol.TaskSpec;
import org.skep.protocol.VolumeSpec;
import org.skep.protocol.access.AccessAnswer;
import org.skep.protocol.access.SwarmUser;
import org.skep.protocol.access.UserChange;
import org.skep.protocol.reach.FromNode;
import org.skep.protocol.revision.Requester;
import org.skep.protocol.session.Inbox;

/** Two managers with a user for each role. Calls go through the manager that is not the leader. */
@Timeout(60)
public abstract class AuthorizationTestBase {

    protected static final Requester BY = Requester.getDefaultInstance();
    protected static final Driver BIND = Driver.newBuilder()
            .setName("local")
            .putAllOptions(Map.of("type", "none", "o", "bind", "device", "/etc"))
            .build();

    protected final InMemoryManagers managers = new InMemoryManagers("a", "b");
    final FakeNodes nodes = new FakeNodes();
    protected final Control control = managers.get("b").control;

    volatile boolean nodesConfirmUsers = true;

    public interface Call {
        void make(Control control) throws InterruptedException;
    }

    @BeforeEach
    protected void start() {
        managers.electLeader("a");
        managers.get("a").local.broker((nodeId, request, responses) -> {
            if (!request.hasAccess() || !nodesConfirmUsers) {
                return nodes.ask(nodeId, request, responses);
            }
            responses.take(FromNode.newBuilder()
                    .setAccess(AccessAnswer.getDefaultInstance())
                    .build());
            return new Inbox<>();
        });
        for (Role role : Role.values()) {
            control.leader()
                    .call(leader -> leader.changeUser(UserChange.newBuilder()
                            .setName(name(role))
                            .setAdd(SwarmUser.newBuilder().setRole(UserRules.stored(role)))
                            .build()));
        }
        managers.store().write(tx -> {
            for (String driver : List.of("host", "macvlan")) {
                tx.create(Network.newBuilder()
                        .setId(driver + "-id")
                        .setSpec(NetworkSpec.newBuilder()
                                .setAnnotations(named(driver))
                                .setDriverConfig(Driver.newBuilder().setName(driver)))
                        .build());
            }
        });
        control.leader()
                .call(leader -> leader.createVolume(VolumeSpec.newBuilder()
                        .setAnnotations(named("etc"))
                        .setDriver(BIND)
                        .build()));
    }

    @AfterEach
    protected void stop() {
        managers.close();
    }

    protected static String name(Role role) {
        return role.name().toLowerCase(Locale.ROOT);
    }

    protected static Annotations named(String name) {
        return Annotations.newBuilder().setName(name).build();
    }

    protected static ServiceSpec spec(Consumer<TaskSpec.Builder> change) {
        ServiceSpec.Builder spec = ServiceSpec.newBuilder().setAnnotations(named("web"));
        spec.getReplicatedBuilder().setReplicas(1);
        spec.getTaskBuilder().getContainerBuilder().setImage("nginx:1");
        change.accept(spec.getTaskBuilder());
        return spec.build();
    }

    protected static Consumer<TaskSpec.Builder> mount(Mount.Type type, String source) {
        return task -> task.getContainerBuilder()
                .addMountsBuilder()
                .setType(type)
                .setSource(source)
                .setTarget("/data");
    }

    protected static Consumer<TaskSpec.Builder> volume(String source, Map<String, String> options) {
        return mount(Mount.Type.VOLUME, source)
                .andThen(task -> task.getContainerBuilder()
                        .getMountsBuilder(0)
                        .getVolumeOptionsBuilder()
                        .getDriverConfigBuilder()
                        .setName("local")
                        .putAllOptions(options));
    }

    protected static void privilegedStep(TaskSpec.Builder task) {
        task.addPreStartBuilder().addCommand("migrate").setPrivileged(true);
    }

    protected static void privileged(TaskSpec.Builder task) {
        task.getContainerBuilder().getHostBuilder().setPrivileged(true);
    }

    protected void changeCluster(Consumer<Cluster.Builder> change) {
        managers.store().write(tx -> {
            Cluster.Builder cluster = tx.cluster().orElseThrow().toBuilder();
            change.accept(cluster);
            tx.update(cluster.build());
        });
    }

    protected void changeNode(String id, Consumer<Node.Builder> change) {
        managers.store().write(tx -> {
            Node.Builder node = tx.nodes().get(id).orElseThrow().toBuilder();
            change.accept(node);
            tx.update(node.build());
        });
    }

    protected void restrict(boolean restricted) {
        changeCluster(cluster -> cluster.getSpecBuilder().setRestrictOperators(restricted));
    }

    /** @return the error code; empty for success */
    protected String outcome(Role role, Call call) throws InterruptedException {
        long before = managers.store().view().index();
        try {
            new Principal(name(role), () -> role).run(() -> {
                call.make(control);
                return null;
            });
            return "";
        } catch (SkepException e) {
            assertThat(managers.store().view().index())
                    .as("a refused call changes nothing")
                    .isEqualTo(before);
            return e.code();
        }
    }

    protected static ServiceSpec other(Consumer<TaskSpec.Builder> task) {
        return spec(task).toBuilder().setAnnotations(named("other")).build();
    }

    protected ServiceSpec givenPrivilegedServiceWithVolumes() {
        managers.store()
                .write(tx -> tx.create(Network.newBuilder()
                        .setId("ingress-id")
                        .setSpec(NetworkSpec.newBuilder()
                                .setAnnotations(named("ingress"))
                                .setIngress(true))
                        .build()));
        ServiceSpec spec = spec(mount(Mount.Type.VOLUME, "code")
                .andThen(AuthorizationTestBase::privileged)
                .andThen(task -> task.getContainerBuilder()
                        .addMountsBuilder()
                        .setType(Mount.Type.VOLUME)
                        .setSource("{{.Service.Name}}-{{.Task.Slot}}")
                        .setTarget("/slot")));
        control.services().create(spec, BY);
        return spec;
    }

    protected static Arguments row(String name, Role needed, Call call) {
        return arguments(name, needed, call);
    }

    protected static Arguments action(String name, Call call) {
        return arguments(name, call);
    }

    protected void assertRequiresRole(String name, Role needed, Call call) throws InterruptedException {
        for (Role role : Role.values()) {
            assertThat(outcome(role, call).equals("FORBIDDEN"))
                    .as("%s refused for %s", name, role)
                    .isEqualTo(!role.includes(needed));
        }
    }

    protected void assertProtectsPrivilegedService(Call call) throws InterruptedException {
        givenPrivilegedServiceWithVolumes();

        restrict(true);
        assertThat(outcome(Role.OPERATOR, call)).isEqualTo("FORBIDDEN");
        restrict(false);
        assertThat(outcome(Role.OPERATOR, call)).isNotEqualTo("FORBIDDEN");
    }

    protected void assertProtectsPrivilegedJob(boolean onDemand, Call call) throws InterruptedException {
        ServiceSpec.Builder job = spec(AuthorizationTestBase::privileged).toBuilder();
        job.getReplicatedJobBuilder().setMaxConcurrent(1).setTotalCompletions(1);
        job.getAnnotationsBuilder().putLabels("skep.on-demand", Boolean.toString(onDemand));
        control.services().create(job.build(), BY);

        restrict(true);
        assertThat(outcome(Role.OPERATOR, call)).isEqualTo("FORBIDDEN");
        assertThat(outcome(Role.ADMIN, call)).isEmpty();
    }
}
