package org.skep.raft.internal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.skep.api.testing.Eventually.eventually;
import static org.skep.api.testing.Requirement.MOUNTS;

import java.io.EOFException;
import java.io.IOException;
import java.net.Socket;
import java.net.SocketException;
import java.net.SocketTimeoutException;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileStore;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.stream.Stream;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManager;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.skep.api.SkepException;
import org.skep.api.node.NodeCredentials;
import org.skep.api.node.NodeIdentity;
import org.skep.api.testing.Requires;
import org.skep.api.testing.TestAuthority;
import org.skep.api.testing.ThrottlingProxy;
import org.skep.daemon.Endpoint;
import org.skep.daemon.ManagerStart;
import org.skep.protocol.Config;
import org.skep.raft.LogRepair;
import org.skep.store.Consensus;
import org.skep.store.Kind;
import org.skep.store.Store;

/** Tests several managers over real TLS connections. */
@Tag("slow")
class RaftClusterTest {

    /** The size of the snapshot for a new manager in MiB: {@code -Dskep.snapshot.size=N}. */
    private static final int SNAPSHOT_SIZE = Integer.getInteger("skep.snapshot.size", 8);

    @TempDir
    Path directory;

    private TestRaftCluster swarm;
    private final List<TestRaftManager> running = new ArrayList<>();
    private final RetryingLeaderClient group = new RetryingLeaderClient(running);

    @BeforeEach
    void create() {
        swarm = new TestRaftCluster(directory);
    }

    @AfterEach
    void close() {
        running.forEach(TestRaftManager::close);
    }

    private TestRaftManager start(String nodeId, ManagerStart start) {
        TestRaftManager manager = swarm.start(nodeId, start);
        running.add(manager);
        return manager;
    }

    private void stop(TestRaftManager manager) {
        running.remove(manager);
        manager.close();
    }

    private static void await(String what, BooleanSupplier condition) {
        Awaitility.await(what)
                .atMost(Duration.ofSeconds(60))
                .pollInterval(Duration.ofMillis(5))
                .until(condition::getAsBoolean);
    }

    private List<TestRaftManager> startThree() throws Exception {
        TestRaftManager a = start("a", ManagerStart.FOUND).awaitLeadership();
        a.write("first");
        TestRaftManager b = start("b", ManagerStart.JOIN);
        TestRaftManager c = start("c", ManagerStart.JOIN);
        group.add("b");
        group.add("c");
        return List.of(a, b, c);
    }

    @Test
    void joinedManagersReceiveAllEntries() throws Exception {
        List<TestRaftManager> managers = startThree();
        group.write("second");
        for (TestRaftManager manager : managers) {
            await(
                    "all writes on " + manager.nodeId,
                    () -> manager.read("second").isPresent());
            assertThat(manager.read("first")).isPresent();
            await("status of " + manager.nodeId, () -> {
                Consensus.Status status = manager.consensus().status();
                return status.voter()
                        && status.leader().isPresent()
                        && status.members().stream().allMatch(member -> member.voter() && member.reachable());
            });
        }
        group.barrier();
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2})
    void managerThatIsTooOldGetsNoVotes(int old) throws Exception {
        List<TestRaftManager> managers = startThree();
        group.write("second");
        for (TestRaftManager manager : managers) {
            await(
                    "all writes on " + manager.nodeId,
                    () -> manager.read("second").isPresent());
        }
        swarm.tooOld.add(managers.get(old).nodeId);

        stop(managers.getFirst());

        assertThat(managers.get(3 - old).awaitLeadership().read("second")).isPresent();
    }

    /** The write takes longer than the heartbeat timeout, and the heartbeats queue behind it. */
    @Test
    void replicatesLargeWriteOverSlowLink() throws Exception {
        TestRaftManager a = start("a", ManagerStart.FOUND).awaitLeadership();
        a.write("large", 3 << 20);
        swarm.separate("a", "b");
        swarm.separate("a", "link");
        try (ThrottlingProxy link = new ThrottlingProxy(swarm.raftEndpoint("a"), 2_000)) {
            swarm.setAddress("link", new Endpoint("127.0.0.1", link.endpoint().port() - 1));
            TestRaftManager b = start("b", ManagerStart.JOIN);
            await("the write on b", () -> b.read("large").isPresent());
            stop(b);
        }
    }

    @Test
    void managersShareReachability() throws Exception {
        swarm.separate("b", "c");
        List<TestRaftManager> managers = startThree();
        await(
                "b to see c as reachable through a",
                () -> memberSeenBy(managers.get(1), "c").heard());
        assertThat(memberSeenBy(managers.get(1), "c").reachable()).isFalse();
        stop(managers.get(2));
        await(
                "b to see c as unreachable",
                () -> !memberSeenBy(managers.get(1), "c").heard());
        assertThat(memberSeenBy(managers.get(1), "a").heard()).isTrue();
    }

    private static Consensus.Member memberSeenBy(TestRaftManager by, String nodeId) {
        return by.consensus().status().members().stream()
                .filter(member -> member.nodeId().equals(nodeId))
                .findFirst()
                .orElse(new Consensus.Member(nodeId, false, false, 0));
    }

    @Test
    void electsNewLeaderWhenLeaderStops() throws Exception {
        List<TestRaftManager> managers = startThree();
        stop(managers.get(0));
        group.write("after");
        await(
                "the first write",
                () -> running.stream().allMatch(manager -> manager.read("first").isPresent()));
        TestRaftManager again = start("a", ManagerStart.JOIN);
        await("the missed write", () -> again.read("after").isPresent());
    }

    @Test
    void membersCanBeRemovedAndAddedAgain() throws Exception {
        List<TestRaftManager> managers = startThree();
        TestRaftManager a = managers.get(0);
        group.remove("c");
        await(
                "c to become a learner",
                () -> !managers.get(2).consensus().status().voter());
        group.add("c");
        group.remove("a");
        group.write("after");
        await(
                "a to become a learner and apply the write",
                () -> !a.consensus().status().voter() && a.read("after").isPresent());
        assertThat(a.leads()).isFalse();
    }

    @Test
    void leaderStepsDownWithoutQuorum() throws Exception {
        List<TestRaftManager> managers = startThree();
        TestRaftManager a = managers.get(0);
        stop(managers.get(1));
        group.write("two of three");
        stop(managers.get(2));
        await(
                "a to step down",
                () -> !a.leads() && a.consensus().status().leader().isEmpty());
        assertThatExceptionOfType(SkepException.class)
                .isThrownBy(() -> a.write("alone"))
                .satisfies(e -> assertThat(e.code()).isEqualTo("NO_LEADER"));
        assertThat(RetryingLeaderClient.errorOf(a.consensus().barrier())).isEqualTo("NO_LEADER");
        start("b", ManagerStart.JOIN);
        await("a leader after quorum is restored", () -> running.stream().anyMatch(TestRaftManager::leads));
    }

    @Test
    void onlyLeaderPassesBarrier() throws Exception {
        startThree();
        eventually("only the leader passes the barrier", () -> othersRefuse(Consensus::barrier));
        eventually(
                "only the leader accepts a membership change",
                () -> othersRefuse(consensus -> consensus.add("d", Duration.ZERO)));
    }

    private boolean othersRefuse(Function<Consensus, CompletionStage<Void>> request) throws Exception {
        int rejections = 0;
        for (TestRaftManager manager : running) {
            rejections += RetryingLeaderClient.errorOf(request.apply(manager.consensus()))
                            .equals("NO_LEADER")
                    ? 1
                    : 0;
        }
        return rejections == running.size() - 1;
    }

    @Test
    void doesNotAddUnreachableManager() throws Exception {
        TestRaftManager a = start("a", ManagerStart.FOUND).awaitLeadership();
        assertThat(RetryingLeaderClient.errorOf(a.consensus().add("b", Duration.ofMillis(300))))
                .isEqualTo("NOT_CAUGHT_UP");
        a.write("still");
    }

    @Test
    void rejectsRemovalThatWouldLoseQuorum() throws Exception {
        List<TestRaftManager> managers = startThree();
        TestRaftManager a = managers.get(0);
        stop(managers.get(2));
        await(
                "c to become unreachable",
                () -> running.stream()
                        .noneMatch(manager -> memberSeenBy(manager, "c").reachable()));
        eventually("the removal of b is rejected", () -> {
            List<String> refusals = new ArrayList<>();
            for (TestRaftManager manager : running) {
                refusals.add(RetryingLeaderClient.errorOf(manager.consensus().remove("b")));
            }
            return refusals.contains("QUORUM_WOULD_BE_LOST");
        });
        group.remove("c");
        group.remove("b");
        await("a to lead", a::leads);
        assertThat(RetryingLeaderClient.errorOf(a.consensus().remove("a"))).isNotEmpty();
        await("a to remain the leader", a::leads);
        a.write("alone again");
    }

    @Test
    void removedManagerRejoinsWithEmptyDisk() throws Exception {
        List<TestRaftManager> managers = startThree();
        TestRaftManager c = managers.get(2);
        for (int round = 0; round < 5; round++) {
            group.write("round" + round);
            group.remove("c");
            stop(c);
            delete(swarm.directory("c"));
            c = start("c", ManagerStart.JOIN);
            group.add("c");
        }
        TestRaftManager last = c;
        await("all writes on c", () -> last.read("round4").isPresent());
        assertThat(last.read("first")).isPresent();
    }

    private static void delete(Path directory) throws IOException {
        try (var files = Files.walk(directory)) {
            for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
                Files.delete(file);
            }
        }
    }

    @Test
    void lastManagerRecoversWithForceNewCluster() throws Exception {
        List<TestRaftManager> managers = startThree();
        group.write("before");
        await("the write on a", () -> managers.get(0).read("before").isPresent());
        List.copyOf(running).forEach(this::stop);
        TestRaftManager a = start("a", ManagerStart.FORCE_NEW_CLUSTER).awaitLeadership();
        assertThat(a.read("before")).isPresent();
        a.write("alone");
        start("b", ManagerStart.JOIN);
        start("c", ManagerStart.JOIN);
        await(
                "the others to lead without a",
                () -> running.stream().filter(TestRaftManager::leads).count() == 2);
        a.write("still alone");
        assertThat(a.consensus().status().members())
                .singleElement()
                .satisfies(member -> assertThat(member.nodeId()).isEqualTo("a"));
        swarm.separate("d", "b");
        swarm.separate("d", "c");
        TestRaftManager d = start("d", ManagerStart.JOIN);
        assertThat(RetryingLeaderClient.errorOf(a.consensus().add("d", Duration.ofMinutes(1))))
                .isEmpty();
        await("all writes on d", () -> d.read("still alone").isPresent());
    }

    @Test
    void newManagerStartsFromSnapshot() throws Exception {
        TestRaftManager a = swarm.start("a", ManagerStart.FOUND, SNAPSHOT_SIZE / 2);
        running.add(a);
        a.awaitLeadership();
        for (int i = 0; i < SNAPSHOT_SIZE; i++) {
            a.write("c" + i, 1 << 20);
        }
        await("a snapshot", () -> Files.exists(swarm.directory("a").resolve("raft/snapshot")));
        TestRaftManager b = start("b", ManagerStart.JOIN);
        group.add("b");
        await("all writes on b", () -> b.read("c" + (SNAPSHOT_SIZE - 1)).isPresent());
        assertThat(b.read("c0")).isPresent();
        TestRaftManager c = start("c", ManagerStart.JOIN);
        group.add("c");
        stop(a);
        group.write("after");
        await(
                "all writes on the other manager",
                () -> b.read("after").isPresent() && c.read("after").isPresent());
    }

    @Test
    void unauthenticatedClientsHaveNoEffect() throws Exception {
        List<TestRaftManager> managers = startThree();
        TestRaftManager a = managers.get(0);
        Endpoint endpoint = swarm.raftEndpoint("a");
        List<Socket> sockets = new ArrayList<>();
        try {
            for (int i = 0; i < 200; i++) {
                Socket socket = new Socket(endpoint.host(), endpoint.port());
                sockets.add(socket);
                if (i % 2 == 0) {
                    socket.getOutputStream().write("GET / HTTP/1.1\r\n\r\n".getBytes(StandardCharsets.US_ASCII));
                }
            }
            assertRejected(endpoint, swarm.authority.credentials(new NodeIdentity("w", false, TestRaftCluster.ID)));
            assertRejected(endpoint, swarm.authority.credentials(new NodeIdentity("x", true, "another swarm")));
            assertRejected(endpoint, new TestAuthority().credentials(new NodeIdentity("b", true, TestRaftCluster.ID)));
            stop(managers.get(1));
            group.write("meanwhile");
            TestRaftManager b = start("b", ManagerStart.JOIN);
            await(
                    "b to reconnect",
                    () -> b.read("meanwhile").isPresent()
                            && memberSeenBy(a, "b").reachable());
            assertClosedByPeer(sockets.get(199));
        } finally {
            for (Socket socket : sockets) {
                socket.close();
            }
        }
    }

    /** Asserts that the server closes a connection on which nothing was sent. */
    private static void assertClosedByPeer(Socket silent) throws IOException {
        silent.setSoTimeout(30_000);
        try {
            assertThat(silent.getInputStream().read()).isNegative();
        } catch (SocketException reset) {
            assertThat(reset).hasMessageContaining("reset");
        }
    }

    private static void assertRejected(Endpoint endpoint, NodeCredentials foreign) throws Exception {
        SSLContext context = SSLContext.getInstance("TLS");
        context.init(
                new KeyManager[] {foreign.keyManager()}, new TrustManager[] {foreign.trustManager(peer -> {})}, null);
        try (Socket socket = context.getSocketFactory().createSocket(endpoint.host(), endpoint.port())) {
            // Shorter than the read timeout of an accepted connection.
            socket.setSoTimeout(4_000);
            assertThatThrownBy(() -> {
                        socket.getOutputStream().write(1);
                        if (socket.getInputStream().read() < 0) {
                            throw new EOFException();
                        }
                    })
                    .isInstanceOf(IOException.class)
                    .isNotInstanceOf(SocketTimeoutException.class);
        }
    }

    @Test
    void removedManagerReceivesNoMoreEntries() throws Exception {
        List<TestRaftManager> managers = startThree();
        TestRaftManager a = managers.get(0);
        TestRaftManager c = managers.get(2);
        TestRaftManager b = managers.get(1);
        group.remove("c");
        swarm.markRemoved("c");
        await(
                "a and b to mark c unreachable",
                () -> Stream.of(a, b)
                        .flatMap(manager -> manager.consensus().status().members().stream())
                        .noneMatch(member -> member.nodeId().equals("c")));
        group.write("secret");
        await(
                "the write on a and b",
                () -> Stream.of(a, b).allMatch(manager -> manager.read("secret").isPresent()));
        assertThat(c.read("secret")).isEmpty();
    }

    @Test
    void electsNewLeaderWhenLeaderIsBlocked() throws Exception {
        List<TestRaftManager> managers = startThree();
        TestRaftManager a = managers.get(0);
        CountDownLatch hanging = new CountDownLatch(1);
        CountDownLatch serviceState = new CountDownLatch(1);
        Store.Watch watch = a.store.watch(Set.of(Kind.CONFIG), changes -> {
            if (!changes.changes().isEmpty()) {
                serviceState.countDown();
                hold(hanging);
            }
        });
        try {
            eventually("a is blocked", () -> {
                running.forEach(manager -> manager.store.updateAsync(tx -> {
                    tx.create(Config.newBuilder().setId("hangs").build());
                    return null;
                }));
                return serviceState.getCount() == 0;
            });
            new RetryingLeaderClient(managers.subList(1, 3)).write("elsewhere");
        } finally {
            watch.close();
            hanging.countDown();
        }
        await("the write on a", () -> a.read("elsewhere").isPresent());
        assertThat(a.read("hangs")).isPresent();
    }

    private static void hold(CountDownLatch latch) {
        try {
            latch.await(60, TimeUnit.SECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    @Test
    void managerWithTruncatedLogCatchesUp() throws Exception {
        List<TestRaftManager> managers = startThree();
        stop(managers.get(0));
        group.write("meanwhile");
        Path log = swarm.directory("a").resolve("raft");
        damage(log.resolve("0000000000000001.log"));
        Files.writeString(swarm.directory("a").resolve("node.json"), "{\"nodeId\": \"a\", \"nodeId\": \"b\"}");
        assertThat(LogRepair.run(log, true, System.out)).isZero();
        assertThat(log.resolve("incomplete")).exists();

        // Manager a initialized the cluster, so its remaining log lists a as the only voter. Manager a must not become
        // the leader alone or initialize the cluster again.
        TestRaftManager a = start("a", ManagerStart.FOUND);
        await("all writes on a", () -> a.read("meanwhile").isPresent());
        assertThat(a.read("first")).isPresent();
        await("a's log to be marked complete", () -> Files.notExists(log.resolve("incomplete")));
        stop(managers.get(1));
        group.write("after");
    }

    @Test
    void managerWithTruncatedLogCanForceNewCluster() throws Exception {
        startThree();
        group.write("second");
        List.copyOf(running).forEach(this::stop);
        Path log = swarm.directory("a").resolve("raft");
        byte[] bytes = Files.readAllBytes(log.resolve("0000000000000001.log"));
        bytes[bytes.length - 1] ^= 1;
        Files.write(log.resolve("0000000000000001.log"), bytes);
        Files.writeString(swarm.directory("a").resolve("node.json"), "{\"nodeId\": \"a\", \"nodeId\": \"b\"}");
        assertThat(LogRepair.run(log, true, System.out)).isZero();
        TestRaftManager a = start("a", ManagerStart.FORCE_NEW_CLUSTER).awaitLeadership();
        assertThat(a.read("first")).isPresent();
        a.write("third");
    }

    @Test
    void managerWithRestoredDiskCannotVoteUntilCaughtUp() throws Exception {
        List<TestRaftManager> managers = startThree();
        stop(managers.get(1));
        Path old = directory.resolve("old");
        copy(swarm.directory("b"), old);
        group.write("later");
        TestRaftManager b = start("b", ManagerStart.JOIN);
        await("all writes on b", () -> b.read("later").isPresent());
        stop(b);
        await(
                "c to mark b unreachable",
                () -> !memberSeenBy(managers.get(2), "b").reachable());
        TestRaftManager again = start("b", ManagerStart.JOIN);
        await(
                "c to receive b's log position",
                () -> memberSeenBy(managers.get(2), "b").reachable());
        stop(again);
        stop(managers.get(0));

        delete(swarm.directory("b"));
        copy(old, swarm.directory("b"));
        TestRaftManager back = start("b", ManagerStart.JOIN);
        Path mark = swarm.directory("b").resolve("raft/incomplete");
        await("b's log to be marked incomplete", () -> Files.exists(mark));
        start("a", ManagerStart.JOIN);
        await("all writes on b", () -> back.read("later").isPresent());
        await("b's log to be marked complete", () -> Files.notExists(mark));
    }

    private static void copy(Path from, Path to) throws IOException {
        try (var files = Files.walk(from)) {
            for (Path file : files.toList()) {
                Files.copy(file, to.resolve(from.relativize(file)));
            }
        }
    }

    private static void damage(Path file) throws IOException {
        byte[] bytes = Files.readAllBytes(file);
        bytes[bytes.length / 2] ^= 1;
        Files.write(file, bytes);
    }

    @Test
    void leavesNoThreadBehind() throws Exception {
        Set<Thread> before = Thread.getAllStackTraces().keySet();
        startThree();
        List.copyOf(running).forEach(this::stop);
        Set<Thread> after = new HashSet<>(Thread.getAllStackTraces().keySet());
        after.removeAll(before);
        // A thread may still be listed shortly after its executor has terminated.
        Awaitility.await()
                .atMost(Duration.ofMinutes(1))
                .untilAsserted(() -> assertThat(after)
                        .filteredOn(
                                thread -> thread.isAlive() && !thread.getName().contains("surefire"))
                        .isEmpty());
    }

    @Test
    @Requires(MOUNTS)
    void leaderWithFullDiskStepsDown() throws Exception {
        Path disk = Files.createDirectories(swarm.directory("a"));
        assertThat(run("mount", "-t", "tmpfs", "-o", "size=8m", "tmpfs", disk.toString()))
                .isTrue();
        try {
            List<TestRaftManager> managers = startThree();
            Path filler = disk.resolve("filler");
            fill(filler);
            TestRaftManager a = managers.get(0);
            assertThatExceptionOfType(SkepException.class)
                    .isThrownBy(() -> {
                        for (int i = 0; i < 100; i++) {
                            a.write("doubtful" + i, 10_000);
                        }
                    })
                    .satisfies(e -> assertThat(e.code()).isIn("OUTCOME_UNKNOWN", "NO_LEADER"));
            new RetryingLeaderClient(managers.subList(1, 3)).write("elsewhere");
            Files.delete(filler);
            await(
                    "the write on all managers",
                    () -> running.stream()
                            .allMatch(manager -> manager.read("elsewhere").isPresent()));
            Set<String> there = new HashSet<>();
            managers.get(1).store.view().configs().all().forEach(config -> there.add(config.getId()));
            Set<String> here = new HashSet<>();
            a.store.view().configs().all().forEach(config -> here.add(config.getId()));
            assertThat(here).isEqualTo(there);
        } finally {
            List.copyOf(running).forEach(this::stop);
            run("umount", "-l", disk.toString());
        }
    }

    private static boolean run(String... command) throws Exception {
        return new ProcessBuilder(command).redirectErrorStream(true).start().waitFor() == 0;
    }

    private static void fill(Path filler) throws IOException {
        FileStore store = Files.getFileStore(filler.getParent());
        try (var out = Files.newOutputStream(filler)) {
            while (store.getUsableSpace() > 0) {
                out.write(new byte[4096]);
            }
        } catch (IOException full) {
            assertThat(store.getUsableSpace()).isZero();
        }
    }
}
