package org.skep.control.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.skep.control.testing.Users.ANN;

import com.google.protobuf.DescriptorProtos.FieldDescriptorProto;
import com.google.protobuf.DescriptorProtos.FileDescriptorProto;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.DescriptorValidationException;
import com.google.protobuf.Descriptors.FileDescriptor;
import com.google.protobuf.DynamicMessage;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.protobuf.ProtoUtils;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.skep.api.SkepException;
import org.skep.control.ServiceChanges;
import org.skep.daemon.ManagerStart;
import org.skep.protocol.Annotations;
import org.skep.protocol.ContainerSpec;
import org.skep.protocol.Feature;
import org.skep.protocol.FeatureLevel;
import org.skep.protocol.Node;
import org.skep.protocol.ReplicatedService;
import org.skep.protocol.Service;
import org.skep.protocol.ServiceSpec;
import org.skep.protocol.Since;
import org.skep.protocol.Volume;
import org.skep.protocol.control.ControlGrpc;
import org.skep.protocol.control.Managers;
import org.skep.protocol.control.UpdateVolumeRequest;
import org.skep.protocol.stack.StackSpec;
import org.skep.rpc.RemoteErrors;

class ControlClientTest {

    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    /** For tests that expect a timeout. */
    private static final Duration SHORT_TIMEOUT = Duration.ofMillis(50);

    private final InMemoryManagers managers = new InMemoryManagers("a", "b", "c");
    private final InMemoryManagers.ManagerNode a = managers.get("a");
    private final InMemoryManagers.ManagerNode b = managers.get("b");
    private final InMemoryManagers.ManagerNode c = managers.get("c");

    @BeforeEach
    void elect() {
        managers.electLeader("a");
    }

    @AfterEach
    void close() {
        managers.close();
    }

    private static ServiceSpec spec(String name) {
        ServiceSpec.Builder spec = ServiceSpec.newBuilder()
                .setAnnotations(Annotations.newBuilder().setName(name))
                .setReplicated(ReplicatedService.newBuilder().setReplicas(1));
        spec.getTaskBuilder().setContainer(ContainerSpec.newBuilder().setImage("nginx"));
        return spec.build();
    }

    private static <T> CompletableFuture<T> async(Callable<T> call) {
        CompletableFuture<T> result = new CompletableFuture<>();
        new Thread(() -> {
                    try {
                        result.complete(call.call());
                    } catch (Exception e) {
                        result.completeExceptionally(e);
                    }
                })
                .start();
        return result;
    }

    private static <T> T get(CompletableFuture<T> result) throws Exception {
        return result.get(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
    }

    private static void assertRefused(String code, String fragment, CompletableFuture<?> result) {
        assertThatThrownBy(() -> get(result))
                .isInstanceOf(ExecutionException.class)
                .cause()
                .isInstanceOfSatisfying(SkepException.class, e -> {
                    assertThat(e.code()).isEqualTo(code);
                    assertThat(e.line()).contains(fragment).doesNotContain("\n");
                });
    }

    private static void assertRefused(String code, String fragment, Callable<?> call) {
        assertRefused(code, fragment, async(call));
    }

    /** Makes the leader accept calls without responding. */
    private static ScriptedInterceptor stopResponding(InMemoryManagers.ManagerNode leader, CountDownLatch arrived) {
        ScriptedInterceptor stopResponding = new ScriptedInterceptor(call -> arrived.countDown());
        leader.serve(stopResponding);
        return stopResponding;
    }

    @Test
    void followerForwardsCallsToLeader() {
        Service made = b.control.services().create(spec("web"), ANN);

        assertThat(c.control.services().get("web")).isEqualTo(made);
        assertThat(a.control.services().list()).containsExactly(made);
        assertRefused("NAME_CONFLICT", "web", () -> b.control.services().create(spec("web"), ANN));
        c.control.services().remove("web");
        assertThat(b.control.services().list()).isEmpty();
    }

    @Test
    void selfResolvesToCalledManager() {
        assertThat(b.control.nodes().get("self").getId()).isEqualTo("b");
        assertThat(a.control.nodes().get("self").getId()).isEqualTo("a");
        assertThat(b.control.nodes().list())
                .filteredOn(node -> node.getManagerStatus().getLeader())
                .extracting(Node::getId)
                .containsExactly("a");
        assertRefused("NODE_IS_MANAGER", "host-b", () -> {
            b.control.nodes().remove("self", true);
            return null;
        });
    }

    @Test
    void rejectsFeatureUnsupportedByOlderManager() throws DescriptorValidationException {
        setFeatureLevel("a", FeatureLevel.KNOWN);
        setFeatureLevel("b", FeatureLevel.KNOWN);
        setFeatureLevel("c", FeatureLevel.KNOWN - 1);
        managers.store()
                .write(tx -> tx.update(tx.cluster().orElseThrow().toBuilder()
                        .setFeatureLevel(FeatureLevel.KNOWN - 1)
                        .build()));
        DynamicMessage request = requestWithNewField();
        MethodDescriptor<DynamicMessage, Volume> method = ControlGrpc.getUpdateVolumeMethod().toBuilder(
                        ProtoUtils.marshaller(request.getDefaultInstanceForType()),
                        ControlGrpc.getUpdateVolumeMethod().getResponseMarshaller())
                .build();
        Callable<?> newCall = () -> b.control.leader().call(method, request);

        assertRefused("OLDER_MANAGERS", "Skep on host-c does not support new features yet", newCall);
        b.control.services().create(spec("web"), ANN);

        setFeatureLevel("c", FeatureLevel.KNOWN);
        assertRefused("NOT_FOUND", "missing", newCall);
    }

    /** No field has the option {@code since} directly after a release, so the test adds the option to a field. */
    private static DynamicMessage requestWithNewField() throws DescriptorValidationException {
        FieldDescriptorProto.Builder field =
                UpdateVolumeRequest.getDescriptor().findFieldByName("reference").toProto().toBuilder();
        field.getOptionsBuilder()
                .setExtension(
                        Feature.since,
                        Since.newBuilder()
                                .setLevel(FeatureLevel.KNOWN)
                                .setWhat("new features")
                                .build());
        FileDescriptorProto.Builder file = FileDescriptorProto.newBuilder();
        file.addMessageTypeBuilder().setName("Request").addField(field);
        Descriptor type =
                FileDescriptor.buildFrom(file.build(), new FileDescriptor[0]).findMessageTypeByName("Request");
        return DynamicMessage.newBuilder(type)
                .setField(type.findFieldByName("reference"), "missing")
                .build();
    }

    private void setFeatureLevel(String id, int setFeatureLevel) {
        managers.store().write(tx -> {
            Node.Builder node = tx.nodes().get(id).orElseThrow().toBuilder();
            node.getDescriptionBuilder().setFeatureLevel(setFeatureLevel);
            tx.update(node.build());
        });
    }

    @Test
    void callsSucceedAfterLeaderChange() {
        b.control.services().create(spec("one"), ANN);
        managers.electLeader("c");
        b.control.services().create(spec("two"), ANN);
        managers.electLeader("b");
        b.control.services().create(spec("three"), ANN);

        assertThat(a.control.services().list()).hasSize(3);
    }

    @Test
    void waitsForLeaderElection() throws Exception {
        managers.setKnownLeader("b", Optional.empty());
        CompletableFuture<List<Service>> read = async(() -> b.control.services().list());
        CompletableFuture<Service> write = async(() -> b.control.services().create(spec("web"), ANN));

        managers.electLeader("c");

        assertThat(get(write).getSpec().getAnnotations().getName()).isEqualTo("web");
        get(read);
    }

    @Test
    void timesOutWithoutLeader() {
        try (InMemoryManagers impatient = new InMemoryManagers(SHORT_TIMEOUT, "a", "b")) {
            ControlClient control = impatient.get("b").control;
            assertRefused(
                    "NO_LEADER",
                    "the swarm has no leader",
                    () -> control.services().list());
            assertRefused(
                    "NO_LEADER",
                    "the swarm has no leader",
                    () -> control.services().create(spec("web"), ANN));
            impatient.electLeader("a");
            assertThat(control.services().list()).isEmpty();
        }
    }

    @Test
    void treatsCallToUnreachableLeaderAsNotApplied() throws Exception {
        a.die();
        CompletableFuture<Service> write = async(() -> b.control.services().create(spec("web"), ANN));
        CompletableFuture<List<Node>> read = async(() -> b.control.nodes().list());

        managers.electLeader("c");

        get(write);
        assertThat(get(read)).hasSize(3);
        assertThat(managers.store().view().services().size()).isEqualTo(1);
    }

    @Test
    void waitsForLeaderWithUnknownAddress() throws Exception {
        managers.setKnownLeader("b", Optional.of("stranger"));
        CompletableFuture<List<Node>> read = async(() -> b.control.nodes().list());

        managers.electLeader("c");

        assertThat(get(read)).hasSize(3);
    }

    @Test
    void namesUnreachableLeaderInError() {
        try (InMemoryManagers impatient = new InMemoryManagers(SHORT_TIMEOUT, "a", "b")) {
            ControlClient control = impatient.get("b").control;
            impatient.setKnownLeader("b", Optional.of("stranger"));
            assertRefused(
                    "NO_LEADER",
                    "the swarm has no leader",
                    () -> control.nodes().list());
            impatient.electLeader("a");
            impatient.get("a").die();
            assertRefused(
                    "NO_LEADER",
                    "leader a cannot be reached",
                    () -> control.services().list());
        }
    }

    @Test
    void reportsOlderLeaderForUnimplementedCall() {
        try (InMemoryManagers impatient = new InMemoryManagers(SHORT_TIMEOUT, "old", "new")) {
            impatient.electLeader("old");
            impatient
                    .get("old")
                    .serve(new ScriptedInterceptor(call -> call.close(Status.UNIMPLEMENTED, new Metadata())));

            assertRefused(
                    "NO_LEADER",
                    "it runs an older version of Skep",
                    () -> impatient.get("new").control.secrets().list());
        }
    }

    @Test
    void forwardsCallOnlyOnce() throws Exception {
        // b considers a the leader, and a considers c the leader. a must not forward the call to c.
        managers.setKnownLeader("a", Optional.of("c"));
        managers.setKnownLeader("c", Optional.of("c"));
        CountDownLatch asked = new CountDownLatch(1);
        ScriptedInterceptor watched = new ScriptedInterceptor(call -> {
            asked.countDown();
            call.close(Status.OK, new Metadata());
        });
        c.serve(watched);
        CompletableFuture<List<Service>> read = async(() -> b.control.services().list());

        assertThat(asked.await(200, TimeUnit.MILLISECONDS)).isFalse();
        managers.setKnownLeader("b", Optional.of("c"));

        get(read);
        assertThat(watched.asked).hasSize(1);
    }

    @Test
    void retriesReadWhenLeaderDies() throws Exception {
        CountDownLatch arrived = new CountDownLatch(1);
        stopResponding(a, arrived);
        CompletableFuture<List<Node>> read = async(() -> b.control.nodes().list());
        arrived.await();

        a.die();
        managers.electLeader("c");

        assertThat(get(read)).hasSize(3);
    }

    @Test
    void doesNotRetryNonIdempotentWrite() throws Exception {
        CountDownLatch arrived = new CountDownLatch(1);
        ScriptedInterceptor stopResponding = stopResponding(a, arrived);
        CompletableFuture<?> write =
                async(() -> b.control.stacks().deploy("shop", StackSpec.getDefaultInstance(), false, ANN));
        arrived.await();

        a.die();

        assertRefused("OUTCOME_UNKNOWN", "may or may not have been made (check with \"stack history shop\"", write);
        assertThat(stopResponding.asked).hasSize(1);
    }

    @Test
    void abandonsSilentLeaderAfterElection() throws Exception {
        CountDownLatch arrived = new CountDownLatch(2);
        stopResponding(a, arrived);
        CompletableFuture<List<Node>> read = async(() -> b.control.nodes().list());
        CompletableFuture<Service> write = async(() -> b.control.services().create(spec("web"), ANN));
        arrived.await();

        managers.isolate("a");
        managers.electLeader("c");

        assertThat(get(read)).hasSize(3);
        assertThat(get(write)).isEqualTo(b.control.services().get("web"));
    }

    @Test
    void reportsUnknownOutcomeFromLeader() {
        ScriptedInterceptor unsure =
                ScriptedInterceptor.refusing(SkepException.state("OUTCOME_UNKNOWN", "this manager lost the lead", ""));
        a.serve(unsure);

        assertRefused("OUTCOME_UNKNOWN", "check with \"volume ls\"", () -> {
            b.control.volumes().remove("v");
            return null;
        });
        assertThat(unsure.asked).hasSize(1);
    }

    @Test
    void retriesVersionedUpdate() throws Exception {
        Service web = b.control.services().create(spec("web"), ANN);
        ServiceSpec more = scaled(web, 2);
        CountDownLatch arrived = new CountDownLatch(1);
        stopResponding(a, arrived);
        CompletableFuture<Service> update = async(() -> b.control
                .services()
                .update(web.getId(), web.getMeta().getVersion().getIndex(), more, ANN));
        arrived.await();

        a.die();
        managers.electLeader("c");

        assertThat(get(update).getSpec()).isEqualTo(more);
    }

    @Test
    void reportsAppliedUpdateAsSuccess() throws Exception {
        Service web = b.control.services().create(spec("web"), ANN);

        assertThat(get(scaleDuringFailover(web, 2, 2)).getSpec().getReplicated().getReplicas())
                .isEqualTo(2);
    }

    @Test
    void reportsPossiblyAppliedUpdateAsUnknown() throws Exception {
        Service web = b.control.services().create(spec("web"), ANN);

        assertRefused("OUTCOME_UNKNOWN", "check with \"service inspect " + web.getId(), scaleDuringFailover(web, 2, 3));
    }

    /** Sends a scaling request to a leader that dies without responding. The new leader has {@code found} replicas. */
    private CompletableFuture<Service> scaleDuringFailover(Service service, int asked, int found) throws Exception {
        long version = service.getMeta().getVersion().getIndex();
        CountDownLatch arrived = new CountDownLatch(1);
        stopResponding(a, arrived);
        CompletableFuture<Service> update =
                async(() -> b.control.services().update(service.getId(), version, scaled(service, asked), ANN));
        arrived.await();

        a.control.services().update(service.getId(), version, scaled(service, found), ANN);
        a.die();
        managers.electLeader("c");
        return update;
    }

    private static ServiceSpec scaled(Service service, int replicas) {
        ServiceSpec.Builder spec = service.getSpec().toBuilder();
        spec.getReplicatedBuilder().setReplicas(replicas);
        return spec.build();
    }

    @Test
    void retriesOnNewLeaderAfterStepDown() throws Exception {
        CountDownLatch arrived = new CountDownLatch(1);
        SkepException refusal = SkepException.state("NO_LEADER", "this manager does not lead", "");
        a.serve(new ScriptedInterceptor(call -> {
            arrived.countDown();
            call.close(RemoteErrors.status(refusal), RemoteErrors.trailers(refusal));
        }));
        CompletableFuture<Service> write = async(() -> b.control.services().create(spec("web"), ANN));
        arrived.await();

        managers.electLeader("c");

        get(write);
        assertThat(managers.store().view().services().size()).isEqualTo(1);
    }

    @Test
    void serviceWatchSurvivesLeaderChange() throws Exception {
        Service web = b.control.services().create(spec("web"), ANN);
        try (ServiceChanges.Follower follower = b.control.changes().follow(web.getId())) {
            assertThat(follower.next(TIMEOUT).service()).isEqualTo(web);
            a.die();
            managers.electLeader("c");
            ServiceSpec.Builder more = web.getSpec().toBuilder();
            more.getReplicatedBuilder().setReplicas(2);
            Service changed = b.control
                    .services()
                    .update(web.getId(), web.getMeta().getVersion().getIndex(), more.build(), ANN);

            assertThat(follower.next(TIMEOUT).service()).isEqualTo(changed);
        }
        assertRefused("NOT_FOUND", "nope", () -> b.control.changes().follow("nope"));
    }

    @Test
    void reportsManagersWithoutLeader() throws Exception {
        assertThat(b.control.clusters().managers().getAnsweredBy()).isEqualTo("a");
        assertThat(b.control.clusters().managers().getMayFail()).isEqualTo(1);
        a.die();
        assertThat(b.control.clusters().managers().getAnsweredBy()).isEqualTo("b");
        managers.setKnownLeader("b", Optional.empty());

        Managers status = b.control.clusters().managers();

        assertThat(status.getAnsweredBy()).isEqualTo("b");
        assertThat(status.getLeader()).isEmpty();
        assertThat(status.getManagersList()).hasSize(3);
    }

    @Test
    void lockedManagerReportsLocked() {
        b.node.unbindManager(ManagerStart.JOIN);
        b.node.bindSwarm(new LockedSwarm());

        assertRefused("LOCKED", "use \"swarm unlock\"", () -> b.control.nodes().list());
    }

    @Test
    void eventsNameTheirStoppedBundle() {
        assertRefused("BUNDLE_STOPPED", "bundle start org.skep.events", () -> {
            b.control.events().follow(Optional.empty(), Optional.empty(), event -> {});
            return null;
        });
    }

    @Test
    void workerReportsNotAManagerWithHint() {
        b.node.unbindManager(ManagerStart.JOIN);
        assertRefused(
                "NOT_A_MANAGER",
                "run this on a manager, or promote this node",
                () -> b.control.nodes().list());
        assertRefused("NOT_A_MANAGER", "not a swarm manager", () -> {
            b.control.events().follow(Optional.empty(), Optional.empty(), event -> {});
            return null;
        });
        assertRefused(
                "NOT_A_MANAGER",
                "not a swarm manager",
                () -> b.control.clusters().managers());

        b.node.unbindMembership(b.membership);

        assertRefused(
                "NOT_A_MANAGER",
                "\"swarm init\" or \"swarm join\"",
                () -> b.control.services().list());
    }

    @Test
    void demotedManagerServesNoStaleData() {
        a.endConsensus();
        CompletableFuture<?> reading = async(() -> a.control.nodes().list());
        CompletableFuture<?> writing = async(() -> a.control.services().create(spec("web"), ANN));

        a.node.unbindManager(ManagerStart.JOIN);

        assertRefused("NOT_A_MANAGER", "promote this node", reading);
        assertRefused("NOT_A_MANAGER", "promote this node", writing);
    }
}
