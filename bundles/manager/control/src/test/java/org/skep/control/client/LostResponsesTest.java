package org.skep.control.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.skep.control.testing.Users.ANN;

import com.google.protobuf.ByteString;
import io.grpc.ForwardingServerCall.SimpleForwardingServerCall;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.Status;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.function.Supplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.skep.api.SkepException;
import org.skep.control.Control;
import org.skep.control.server.authz.CallAuthorization;
import org.skep.protocol.Annotations;
import org.skep.protocol.Config;
import org.skep.protocol.ConfigSpec;
import org.skep.protocol.Network;
import org.skep.protocol.NetworkSpec;
import org.skep.protocol.Node;
import org.skep.protocol.NodeStatus;
import org.skep.protocol.Secret;
import org.skep.protocol.SecretSpec;
import org.skep.protocol.Service;
import org.skep.protocol.ServiceSpec;
import org.skep.protocol.Volume;
import org.skep.protocol.VolumeSpec;

/** Tests that objects are created and removed exactly once if the leader is replaced before it responds. */
@Timeout(60)
class LostResponsesTest {

    /** How much of the change the lost leader applied. */
    enum Progress {
        NOWHERE,
        ALL_THE_WAY,
        /** Applied by an older version, which ignores the proposed ID. */
        ALL_THE_WAY_UNAWARE
    }

    private static final Annotations NAME =
            Annotations.newBuilder().setName("web").build();
    private static final ByteString DATA = ByteString.copyFromUtf8("x");

    private final InMemoryManagers managers = new InMemoryManagers("a", "b", "c");
    private final Control caller = managers.get("b").control;
    private final Control other = managers.get("a").control;

    @BeforeEach
    void elect() {
        managers.electLeader("a");
    }

    @AfterEach
    void close() {
        managers.close();
    }

    @ParameterizedTest
    @EnumSource(names = {"NOWHERE", "ALL_THE_WAY"})
    void createsAndRemovesServiceOnce(Progress progress) throws Exception {
        Service made = interrupted(progress, () -> caller.services().create(service("web"), ANN));
        assertThat(caller.services().list()).containsExactly(made);

        interrupted(progress, () -> caller.services().remove("web"), () -> {});
        assertThat(caller.services().list()).isEmpty();
    }

    @ParameterizedTest
    @EnumSource(names = {"NOWHERE", "ALL_THE_WAY"})
    void createsAndRemovesOtherObjectsOnce(Progress progress) throws Exception {
        Config config = interrupted(
                progress,
                () -> caller.configs()
                        .create(ConfigSpec.newBuilder()
                                .setAnnotations(NAME)
                                .setData(DATA)
                                .build()));
        Secret secret = interrupted(
                progress,
                () -> caller.secrets()
                        .create(SecretSpec.newBuilder()
                                .setAnnotations(NAME)
                                .setData(DATA)
                                .build()));
        Network network = interrupted(
                progress,
                () -> caller.leader()
                        .call(leader -> leader.createNetwork(
                                NetworkSpec.newBuilder().setAnnotations(NAME).build())));
        Volume volume = interrupted(
                progress,
                () -> caller.leader()
                        .call(leader -> leader.createVolume(
                                VolumeSpec.newBuilder().setAnnotations(NAME).build())));
        managers.store()
                .write(tx -> tx.create(Node.newBuilder()
                        .setId("worker")
                        .setStatus(NodeStatus.newBuilder().setState(NodeStatus.State.DOWN))
                        .build()));
        assertThat(caller.configs().list()).containsExactly(config);
        assertThat(caller.secrets().list()).containsExactly(secret);
        assertThat(caller.networks().list()).containsExactly(network);
        assertThat(caller.volumes().list()).containsExactly(volume);

        interrupted(progress, () -> caller.configs().remove("web"), () -> {});
        interrupted(progress, () -> caller.secrets().remove("web"), () -> {});
        interrupted(progress, () -> caller.networks().remove("web"), () -> {});
        interrupted(progress, () -> caller.nodes().remove("worker", false), () -> {});
        assertThat(caller.configs().list()).isEmpty();
        assertThat(caller.secrets().list()).isEmpty();
        assertThat(caller.networks().list()).isEmpty();
        assertThat(caller.nodes().list()).extracting(Node::getId).containsExactlyInAnyOrder("a", "b", "c");
    }

    @Test
    void doesNotClaimObjectOfAnotherCaller() {
        Service theirs = other.services().create(service("web"), ANN);

        assertUnknown(Progress.NOWHERE, service("web"));
        assertThat(caller.services().list()).containsExactly(theirs);
    }

    @Test
    void doesNotRemoveNewObjectWithSameName() throws Exception {
        Service first = other.services().create(service("web"), ANN);

        interrupted(
                Progress.ALL_THE_WAY,
                () -> caller.services().remove("web"),
                () -> other.services().create(service("web"), ANN));

        assertThat(caller.services().get("web").getId()).isNotEqualTo(first.getId());
    }

    @Test
    void doesNotRecreateObjectThatAnotherCallerRemoved() {
        assertThatThrownBy(() -> callDuringElection(
                        Progress.ALL_THE_WAY,
                        () -> caller.services().create(service("web"), ANN),
                        () -> other.services().remove("web")))
                .cause()
                .isInstanceOfSatisfying(
                        SkepException.class, e -> assertThat(e.code()).isEqualTo("OUTCOME_UNKNOWN"));

        assertThat(caller.services().list()).isEmpty();
    }

    @Test
    void aServiceWithoutANameIsFoundByItsId() throws Exception {
        Service made = interrupted(Progress.ALL_THE_WAY, () -> caller.services().create(service(""), ANN));

        assertThat(caller.services().list()).containsExactly(made);
    }

    @Test
    void doesNotDuplicateObjectCreatedByOlderLeader() {
        assertUnknown(Progress.ALL_THE_WAY_UNAWARE, service("web"));
        assertUnknown(Progress.ALL_THE_WAY_UNAWARE, service(""));

        assertThat(caller.services().list()).hasSize(2);
    }

    private void assertUnknown(Progress progress, ServiceSpec spec) {
        assertThatThrownBy(() -> interrupted(progress, () -> caller.services().create(spec, ANN)))
                .cause()
                .isInstanceOfSatisfying(
                        SkepException.class, e -> assertThat(e.code()).isEqualTo("OUTCOME_UNKNOWN"));
    }

    private static ServiceSpec service(String name) {
        ServiceSpec.Builder spec = ServiceSpec.newBuilder();
        spec.getAnnotationsBuilder().setName(name);
        spec.getReplicatedBuilder().setReplicas(1);
        spec.getTaskBuilder().getContainerBuilder().setImage("nginx");
        return spec.build();
    }

    private <T> T interrupted(Progress progress, Supplier<T> change) throws Exception {
        return callDuringElection(progress, change, () -> {});
    }

    private void interrupted(Progress progress, Runnable change, Runnable meanwhile) throws Exception {
        callDuringElection(
                progress,
                () -> {
                    change.run();
                    return null;
                },
                meanwhile);
    }

    /** Sends the change to a, which dies without responding. c is the leader until the call returns. */
    private <T> T callDuringElection(Progress progress, Supplier<T> change, Runnable meanwhile) throws Exception {
        WriteResponseDropper mute = new WriteResponseDropper(progress, new CountDownLatch(1));
        managers.get("a").serve(mute);
        CompletableFuture<T> result = CompletableFuture.supplyAsync(change, task -> new Thread(task).start());
        mute.arrived().await();
        meanwhile.run();
        managers.get("a").die();
        managers.electLeader("c");
        try {
            return result.get();
        } finally {
            managers.get("a").revive();
            managers.electLeader("a");
        }
    }

    /** Responds to reads, but never to writes. */
    private record WriteResponseDropper(Progress progress, CountDownLatch arrived) implements ServerInterceptor {

        @Override
        public <Q, A> ServerCall.Listener<Q> interceptCall(
                ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
            if (call.getMethodDescriptor().isSafe()) {
                return next.startCall(call, headers);
            }
            if (progress == Progress.NOWHERE) {
                arrived.countDown();
                return new ServerCall.Listener<>() {};
            }
            ServerCall<Q, A> unheard = new SimpleForwardingServerCall<>(call) {
                @Override
                public void close(Status status, Metadata trailers) {
                    arrived.countDown();
                }
            };
            Metadata onlyPrincipal = new Metadata();
            onlyPrincipal.merge(headers, Set.of(CallAuthorization.DAEMON_HEADER));
            return next.startCall(unheard, progress == Progress.ALL_THE_WAY ? headers : onlyPrincipal);
        }
    }
}
