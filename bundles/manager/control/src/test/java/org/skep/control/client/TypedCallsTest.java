package org.skep.control.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.params.provider.Arguments.arguments;
import static org.skep.control.testing.Users.ANN;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import com.google.protobuf.TextFormat;
import io.grpc.ManagedChannel;
import io.grpc.MethodDescriptor;
import io.grpc.Server;
import io.grpc.ServerServiceDefinition;
import io.grpc.inprocess.InProcessChannelBuilder;
import io.grpc.inprocess.InProcessServerBuilder;
import io.grpc.stub.ServerCalls;
import io.grpc.stub.StreamObserver;
import java.io.IOException;
import java.io.InputStream;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.UUID;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Semaphore;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import org.skep.api.network.StandaloneNetworks;
import org.skep.control.Clusters;
import org.skep.control.LeaderStub;
import org.skep.control.Networks;
import org.skep.control.Nodes;
import org.skep.control.Registries;
import org.skep.control.Services;
import org.skep.control.SwarmPlugins;
import org.skep.control.Tasks;
import org.skep.control.Volumes;
import org.skep.control.server.cluster.PluginValidator;
import org.skep.control.server.content.ContentMethods;
import org.skep.protocol.ClusterSpec;
import org.skep.protocol.Node;
import org.skep.protocol.NodeRole;
import org.skep.protocol.NodeSpec;
import org.skep.protocol.Secret;
import org.skep.protocol.SecretSpec;
import org.skep.protocol.ServiceSpec;
import org.skep.protocol.control.ControlGrpc;
import org.skep.protocol.control.Invitation;
import org.skep.protocol.file.FileReference;
import org.skep.protocol.plugin.PluginList;
import org.skep.protocol.plugin.SwarmPlugin;

/** Tests the requests that the typed clients send, and how they convert the responses. */
class TypedCallsTest {

    private final List<String> requests = new CopyOnWriteArrayList<>();
    private final Map<String, Message> answers = new HashMap<>();
    private Server server;
    private ManagedChannel channel;
    private LeaderStub api;

    @BeforeEach
    void start() throws IOException {
        String name = UUID.randomUUID().toString();
        ServerServiceDefinition.Builder service = ServerServiceDefinition.builder(ControlGrpc.getServiceDescriptor());
        ControlGrpc.getServiceDescriptor()
                .getMethods()
                .forEach(method -> service.addMethod(
                        method, ServerCalls.asyncServerStreamingCall((request, to) -> answer(method, request, to))));
        server = InProcessServerBuilder.forName(name)
                .addService(service.build())
                .build()
                .start();
        channel = InProcessChannelBuilder.forName(name).build();
        api = new LeaderStub(ControlGrpc.newBlockingV2Stub(channel));
    }

    @AfterEach
    void stop() {
        channel.shutdownNow();
        server.shutdownNow();
    }

    @SuppressWarnings("unchecked")
    private <A> void answer(MethodDescriptor<?, A> method, Object request, StreamObserver<?> to) {
        String text = TextFormat.printer().emittingSingleLine(true).printToString((Message) request);
        requests.add((method.getBareMethodName() + " " + text).strip());
        Message answer = answers.get(method.getBareMethodName());
        ((StreamObserver<A>) to)
                .onNext(answer == null ? method.parseResponse(InputStream.nullInputStream()) : (A) answer);
        to.onCompleted();
    }

    private interface Call {
        Object make(LeaderStub api);
    }

    private static Arguments call(String expected, Call call) {
        return arguments(expected, call);
    }

    private static Object done(Runnable call) {
        call.run();
        return null;
    }

    private static FileReference file(byte[] content) {
        return FileReference.newBuilder().setSize(content.length).build();
    }

    static Stream<Arguments> calls() {
        String by = "by { user: \"ann\" origin: \"10.0.0.7:51234\" }";
        ServiceSpec spec = ServiceSpec.newBuilder()
                .setTask(org.skep.protocol.TaskSpec.newBuilder().setForceUpdate(3))
                .build();
        return Stream.of(
                call("ListServices", a -> new Services(a).list()),
                call("GetService reference: \"x\"", a -> new Services(a).get("x")),
                call("CreateService spec { task { force_update: 3 } } " + by, a -> new Services(a).create(spec, ANN)),
                call(
                        "UpdateService id: \"x\" version { index: 4 } spec { task { force_update: 3 } } " + by,
                        a -> new Services(a).update("x", 4, spec, ANN)),
                call(
                        "RollbackService id: \"x\" version { index: 4 } revision: 2 " + by,
                        a -> new Services(a).rollback("x", 4, OptionalLong.of(2), ANN)),
                call(
                        "RollbackService id: \"x\" version { index: 4 } " + by,
                        a -> new Services(a).rollback("x", 4, OptionalLong.empty(), ANN)),
                call("ListTasks", a -> new Tasks(a).list()),
                call("ListTasksOfService reference: \"x\"", a -> new Tasks(a).ofService("x")),
                call("ListTasksOnNode reference: \"x\"", a -> new Tasks(a).onNode("x")),
                call("GetTask reference: \"x\"", a -> new Tasks(a).get("x")),
                call("ListNodes", a -> new Nodes(a, () -> "me").list()),
                call("GetNode reference: \"me\"", a -> new Nodes(a, () -> "me").get("self")),
                call(
                        "UpdateNode id: \"x\" version { index: 4 } spec { desired_role: NODE_ROLE_MANAGER }",
                        a -> new Nodes(a, () -> "me")
                                .update(
                                        "x",
                                        4,
                                        NodeSpec.newBuilder()
                                                .setDesiredRole(NodeRole.NODE_ROLE_MANAGER)
                                                .build())),
                call("ListNetworks", a -> new Networks(a).list()),
                call("GetNetwork reference: \"x\"", a -> new Networks(a).get("x")),
                call("ListVolumes", a -> new Volumes(a).list()),
                call("GetVolume reference: \"x\"", a -> new Volumes(a).get("x")),
                call("RemoveVolume reference: \"x\"", a -> done(() -> new Volumes(a).remove("x"))),
                call("ListConfigs", a -> new ContentsClient<>(a, ContentMethods.CONFIGS).list()),
                call("GetConfig reference: \"x\"", a -> new ContentsClient<>(a, ContentMethods.CONFIGS).get("x")),
                call(
                        "GetConfigHistory reference: \"x\"",
                        a -> new ContentsClient<>(a, ContentMethods.CONFIGS).history("x")),
                call(
                        "UpdateConfig id: \"x\" after: 4 data: \"y\" " + by,
                        a -> new ContentsClient<>(a, ContentMethods.CONFIGS)
                                .update("x", 4, ByteString.copyFromUtf8("y"), ANN)),
                call(
                        "UpdateConfig id: \"x\" after: 4 rollback_to: 2 " + by,
                        a -> new ContentsClient<>(a, ContentMethods.CONFIGS).rollback("x", 4, OptionalLong.of(2), ANN)),
                call("ListSecrets", a -> new ContentsClient<>(a, ContentMethods.SECRETS).list()),
                call("GetSecret reference: \"x\"", a -> new ContentsClient<>(a, ContentMethods.SECRETS).get("x")),
                call(
                        "CreateSecret data: \"y\"",
                        a -> new ContentsClient<>(a, ContentMethods.SECRETS)
                                .create(SecretSpec.newBuilder()
                                        .setData(ByteString.copyFromUtf8("y"))
                                        .build())),
                call(
                        "GetSecretHistory reference: \"x\"",
                        a -> new ContentsClient<>(a, ContentMethods.SECRETS).history("x")),
                call(
                        "UpdateSecret id: \"x\" after: 4 data: \"y\" " + by,
                        a -> new ContentsClient<>(a, ContentMethods.SECRETS)
                                .update("x", 4, ByteString.copyFromUtf8("y"), ANN)),
                call(
                        "UpdateSecret id: \"x\" after: 4 rollback_to: 0 " + by,
                        a -> new ContentsClient<>(a, ContentMethods.SECRETS)
                                .rollback("x", 4, OptionalLong.empty(), ANN)),
                call("ListPlugins", a -> new SwarmPlugins(a, PluginValidator::check, TypedCallsTest::file).list()),
                call(
                        "GetPlugin reference: \"x\"",
                        a -> new SwarmPlugins(a, PluginValidator::check, TypedCallsTest::file).get("x")),
                call(
                        "Login registry: \"x\" credentials: \"y\"",
                        a -> done(() -> new Registries(a, () -> {}).login("x", "y"))),
                call("Logout registry: \"x\"", a -> done(() -> new Registries(a, () -> {}).logout("x"))),
                call("GetCluster", a -> new Clusters(a).get()),
                call(
                        "UpdateCluster version { index: 4 } spec { }",
                        a -> new Clusters(a).update(4, ClusterSpec.getDefaultInstance())),
                call(
                        "GetJoinToken role: NODE_ROLE_MANAGER rotate: true",
                        a -> new Clusters(a).joinToken(NodeRole.NODE_ROLE_MANAGER, true)),
                call("GetUnlockKey rotate: true", a -> new Clusters(a).unlockKey(true)),
                call("RotateRoot", a -> done(() -> new Clusters(a).rotateRoot(Optional.empty(), 0))),
                call(
                        "RotateRoot signer { certificate: \"c\" key: \"k\" } force_rotate: 3",
                        a -> done(() -> new Clusters(a).rotateRoot(Optional.of(new Clusters.Signer("c", "k")), 3))),
                call("GetManagers", a -> new Clusters(a).managers()));
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("calls")
    void sendsCompleteRequest(String expected, Call call) {
        call.make(api);

        assertThat(requests).containsExactly(expected);
    }

    @Test
    void objectsAreRemovedByTheirId() {
        answers.put("GetNode", Node.newBuilder().setId("n").build());
        answers.put("GetSecret", Secret.newBuilder().setId("s").build());

        new Nodes(api, () -> "me").remove("x", true);
        new ContentsClient<>(api, ContentMethods.SECRETS).remove("y");

        assertThat(requests)
                .containsExactly(
                        "GetNode reference: \"x\"",
                        "RemoveNode reference: \"n\" force: true",
                        "GetSecret reference: \"y\"",
                        "RemoveSecret reference: \"s\"");
    }

    @Test
    void replicatesOnlyValidPluginJars() {
        List<byte[]> copied = new ArrayList<>();
        SwarmPlugins plugins = new SwarmPlugins(api, PluginValidator::check, jar -> {
            copied.add(jar);
            return file(jar);
        });
        SwarmPlugin wanted =
                SwarmPlugin.newBuilder().setName("x").setBundle("b").build();
        plugins.change(List.of(wanted), List.of(new byte[3]));
        assertThat(requests)
                .containsExactly("ListPlugins", "ChangePlugins plugins { name: \"x\" bundle: \"b\" file { size: 3 } }");

        SwarmPlugin present = wanted.toBuilder().setId("i").build();
        answers.put("ListPlugins", PluginList.newBuilder().addPlugins(present).build());
        plugins.change(List.of(present), List.of(new byte[4]));
        assertThat(requests)
                .last()
                .isEqualTo("ChangePlugins plugins { id: \"i\" name: \"x\" bundle: \"b\" file { size: 4 } }");
        assertThatThrownBy(() -> plugins.change(List.of(wanted), List.of(new byte[5])))
                .hasMessageContaining("plugin x already exists");
        assertThat(copied).hasSize(2);
    }

    @Test
    void joinTokenIsNotInItsDescription() {
        answers.put(
                "GetJoinToken",
                Invitation.newBuilder().setToken("SWMTKN").addManagers("a:2377").build());

        Clusters.Invitation invitation = new Clusters(api).joinToken(NodeRole.NODE_ROLE_WORKER, false);

        assertThat(invitation).isEqualTo(new Clusters.Invitation("SWMTKN", List.of("a:2377")));
        assertThat(invitation.toString()).doesNotContain("SWMTKN");
    }

    @Test
    @Timeout(60)
    void engineThatHangsDoesNotBlockTheRemovalOfANetwork() {
        new Networks(api, Optional.of(hangingEngine(() -> {})), Duration.ofMillis(50)).remove("x");

        assertThat(requests).contains("RemoveNetwork");
    }

    @Test
    @Timeout(60)
    void interruptDuringTheWaitForTheEngineKeepsTheNetwork() {
        Networks networks = new Networks(api, Optional.of(hangingEngine(Thread.currentThread()::interrupt)));

        try {
            assertThatThrownBy(() -> networks.remove("x")).hasMessageContaining("waiting for the Docker Engine");
        } finally {
            Thread.interrupted();
        }
        assertThat(requests).doesNotContain("RemoveNetwork");
    }

    private StandaloneNetworks hangingEngine(Runnable onRequest) {
        return (StandaloneNetworks) Proxy.newProxyInstance(
                getClass().getClassLoader(), new Class<?>[] {StandaloneNetworks.class}, (proxy, method, arguments) -> {
                    onRequest.run();
                    new Semaphore(0).acquire();
                    return null;
                });
    }
}
