package org.skep.files.internal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.grpc.Channel;
import io.grpc.Context;
import io.grpc.Contexts;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.Server;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.ServerInterceptors;
import io.grpc.inprocess.InProcessChannelBuilder;
import io.grpc.inprocess.InProcessServerBuilder;
import io.grpc.stub.MetadataUtils;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.skep.api.SkepException;
import org.skep.api.node.NodeConfig;
import org.skep.api.node.NodeIdentity;
import org.skep.api.node.SwarmMembership;
import org.skep.daemon.Endpoint;
import org.skep.protocol.Cluster;
import org.skep.protocol.ManagerStatus;
import org.skep.protocol.Node;
import org.skep.protocol.file.FileReference;
import org.skep.protocol.file.FileRequest;
import org.skep.protocol.plugin.SwarmPlugin;
import org.skep.rpc.Connections;
import org.skep.rpc.Download;
import org.skep.rpc.RpcCaller;
import org.skep.store.testing.ManualLoops;
import org.skep.store.testing.TestStore;

/** Tests file replication between three managers. */
class SwarmFilesTest {

    private static final Metadata.Key<String> NODE = Metadata.Key.of("test-node", Metadata.ASCII_STRING_MARSHALLER);

    @TempDir
    Path directory;

    private final ManualLoops loops = new ManualLoops();
    private final TestStore store = new TestStore(loops.clock());
    private final List<Manager> managers = new ArrayList<>();
    private final byte[] content = new byte[(2 << 20) + 7];

    private final class Manager implements Connections {
        final String id;
        final Path state;
        final ManagerArtifactStore files;
        private final Server server;
        private final ManagedChannel channel;

        Manager(String id) throws IOException {
            this.id = id;
            state = Files.createDirectory(directory.resolve(id));
            files = new ManagerArtifactStore(config(state), new SwarmMembership(id, "cluster"), store, this, loops);
            files.start();
            String name = InProcessServerBuilder.generateName();
            server = InProcessServerBuilder.forName(name)
                    .addService(new FilesService(files))
                    .addService(
                            ServerInterceptors.intercept(new FileCopiesService(files), new CallerIdentityInterceptor()))
                    .build()
                    .start();
            channel = InProcessChannelBuilder.forName(name).build();
        }

        @Override
        public Channel to(Endpoint manager) {
            return to(manager.host());
        }

        @Override
        public Channel to(String nodeId) {
            Metadata headers = new Metadata();
            headers.put(NODE, id);
            return io.grpc.ClientInterceptors.intercept(
                    manager(nodeId).channel, MetadataUtils.newAttachHeadersInterceptor(headers));
        }

        boolean has(FileReference file) {
            return Files.exists(state.resolve("files").resolve(file.getDigest()));
        }

        void die() {
            channel.shutdownNow();
            server.shutdownNow();
        }
    }

    private static final class CallerIdentityInterceptor implements ServerInterceptor {
        @Override
        public <Q, A> ServerCall.Listener<Q> interceptCall(
                ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
            RpcCaller caller = new RpcCaller(
                    Optional.of(new NodeIdentity(headers.get(NODE), true, "cluster")), "10.0.0.7:1", "", "");
            return Contexts.interceptCall(caller.in(Context.current()), call, headers, next);
        }
    }

    private static NodeConfig config(Path state) {
        return new NodeConfig(
                "1",
                state,
                "host",
                new InetSocketAddress(0),
                NodeConfig.RuntimeChoice.PROCESS,
                Optional.empty(),
                Map.of(),
                NodeConfig.LogLevel.INFO);
    }

    private Manager manager(String id) {
        return managers.stream()
                .filter(manager -> manager.id.equals(id))
                .findFirst()
                .orElseThrow();
    }

    private Manager join(String id) throws IOException {
        store.write(tx -> tx.create(Node.newBuilder()
                .setId(id)
                .setManagerStatus(ManagerStatus.newBuilder().setAddr(id + ":2377"))
                .build()));
        Manager manager = new Manager(id);
        managers.add(manager);
        loops.settle();
        return manager;
    }

    private void name(FileReference... files) {
        store.write(tx -> {
            Cluster.Builder cluster = tx.cluster().orElseThrow().toBuilder().clearPlugins();
            for (FileReference file : files) {
                cluster.addPlugins(SwarmPlugin.newBuilder().setName("audit").setFile(file));
            }
            tx.update(cluster.build());
        });
        loops.settle();
    }

    private FileReference share(String id) throws InterruptedException {
        FileReference file = manager(id).files.keep(new ByteArrayInputStream(content));
        manager(id).files.share(file);
        return file;
    }

    private long copies(FileReference file) {
        return managers.stream().filter(manager -> manager.has(file)).count();
    }

    @BeforeEach
    void initSwarm() throws IOException {
        new Random(1).nextBytes(content);
        store.write(tx -> tx.create(Cluster.newBuilder().setId("cluster").build()));
        join("a");
        join("b");
        join("c");
    }

    @AfterEach
    void stop() {
        managers.forEach(manager -> {
            manager.files.close();
            manager.die();
        });
        store.close();
    }

    @Test
    void replicatesToMajorityFirstAndToAllOnceReferenced() throws Exception {
        FileReference file = share("a");
        loops.settle();
        assertThat(copies(file)).isEqualTo(2);

        name(file);
        assertThat(copies(file)).isEqualTo(3);
        assertThat(join("d").has(file)).as("a manager that joins later").isTrue();
        assertThat(new Download(file, request -> () -> manager("d").files.read(request)).content())
                .isEqualTo(content);

        store.write(tx -> {
            Cluster.Builder cluster = tx.cluster().orElseThrow().toBuilder().clearPlugins();
            cluster.getUpgradeBuilder().getFromBuilder().setArchive(file);
            tx.update(cluster.build());
        });
        loops.settle();
        assertThat(copies(file)).as("the archive for a rollback").isEqualTo(4);
        store.write(tx ->
                tx.update(tx.cluster().orElseThrow().toBuilder().clearUpgrade().build()));
        loops.settle();
        assertThat(copies(file)).isZero();
    }

    @Test
    void findsTheFilesThatOnlyALeavingManagerHas() throws Exception {
        FileReference file = share("a");
        name(file);
        ManagerArtifactStore leader = manager("a").files;
        assertThat(leader.findLastCopies("a", Set.of("c"))).isEmpty();

        Files.delete(manager("c").state.resolve("files").resolve(file.getDigest()));
        assertThat(leader.findLastCopies("a", Set.of("b", "c"))).isEmpty();
        assertThat(leader.findLastCopies("b", Set.of("a"))).isEmpty();
        assertThat(leader.findLastCopies("a", Set.of("c"))).containsExactly("plug-in audit");
        assertThat(leader.findLastCopies("b", Set.of("c"))).containsExactly("plug-in audit");

        manager("b").die();
        assertThat(leader.findLastCopies("a", Set.of("b", "c"))).containsExactly("plug-in audit");
        assertThat(leader.findLastCopies("b", Set.of("c"))).containsExactly("plug-in audit");
    }

    @Test
    void deletesUnreferencedFile() throws Exception {
        FileReference file = share("a");
        store.write(tx -> tx.update(
                tx.cluster().orElseThrow().toBuilder().setFeatureLevel(1).build()));
        loops.settle();
        assertThat(copies(file)).isEqualTo(2);

        loops.advance(Duration.ofMinutes(11));
        assertThat(copies(file)).isZero();
    }

    @Test
    void keepsFilesWhileStateIsCatchingUp() throws Exception {
        FileReference file = share("a");
        name(file);
        Manager a = manager("a");
        a.files.close();
        TestStore rebuilt = new TestStore(loops.clock());
        ManagerArtifactStore again =
                new ManagerArtifactStore(config(a.state), new SwarmMembership("a", "cluster"), rebuilt, a, loops);
        again.start();
        loops.settle();

        Cluster without = Cluster.newBuilder().setId("cluster").build();
        Cluster with = without.toBuilder()
                .addPlugins(SwarmPlugin.newBuilder().setFile(file))
                .build();
        rebuilt.write(tx -> tx.create(without));
        for (Cluster past : List.of(with, without)) {
            loops.settle();
            assertThat(a.has(file)).isTrue();
            rebuilt.write(tx -> tx.update(past.toBuilder()
                    .setMeta(tx.cluster().orElseThrow().getMeta())
                    .build()));
        }
        loops.settle();
        assertThat(a.has(file)).isTrue();
        loops.advance(Duration.ofMinutes(11));
        assertThat(a.has(file)).as("the unreferenced file is deleted").isFalse();
        again.close();
        rebuilt.close();
    }

    @Test
    void keepsFileDuringSlowUpload() {
        Instant[] now = {Instant.EPOCH};
        ArtifactDirectory files = new ArtifactDirectory(directory, () -> now[0]);
        FileReference file = files.put(new ByteArrayInputStream(content) {
            @Override
            public synchronized int read(byte[] target, int offset, int length) {
                now[0] = now[0].plus(Duration.ofHours(1));
                files.retain(Set.of());
                return super.read(target, offset, length);
            }
        });
        assertThat(files.has(file.getDigest())).isTrue();
    }

    @Test
    void replicationFailsWithoutMajority() {
        manager("b").die();
        manager("c").die();

        assertThatThrownBy(() -> share("a"))
                .isInstanceOfSatisfying(
                        SkepException.class,
                        e -> assertThat(e.line())
                                .startsWith("only 1 of 3 managers have stored the file; ")
                                .doesNotContain("\n"));
    }

    @Test
    void retriesFileThatNoManagerHasYet() throws Exception {
        FileReference file = Download.reference(content);
        name(file);
        assertThat(copies(file)).isZero();

        share("b");
        loops.advance(Duration.ofSeconds(5));
        assertThat(copies(file)).isEqualTo(3);
    }

    @Test
    void rejectsDamagedCopiesAndInvalidDigests() throws Exception {
        FileReference file = share("a");
        Path copy = manager("a").state.resolve("files").resolve(file.getDigest());
        content[5]++;
        Files.write(copy, content);

        Path target = directory.resolve("target");
        assertThatThrownBy(() -> new ArtifactDirectory(target, InstantSource.system())
                        .fetch(file, request -> () -> manager("a").files.read(request)))
                .hasMessageContaining("does not match its size or digest");
        assertThat(target).isEmptyDirectory();
        for (String name : List.of("../../a/secret", "", "0".repeat(64))) {
            assertThatThrownBy(() -> manager("a")
                            .files
                            .read(FileRequest.newBuilder().setDigest(name).build()))
                    .isInstanceOfSatisfying(
                            SkepException.class, e -> assertThat(e.code()).isEqualTo("FILE_MISSING"));
        }
        assertThat(manager("a")
                        .files
                        .read(FileRequest.newBuilder()
                                .setDigest(file.getDigest())
                                .setOffset(1L << 40)
                                .build()))
                .isEqualTo(ByteString.EMPTY);
    }
}
