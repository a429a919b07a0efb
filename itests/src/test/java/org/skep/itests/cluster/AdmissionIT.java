package org.skep.itests.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.skep.api.testing.Requirement.OPENSSL;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.skep.api.testing.Requires;
import org.skep.itests.ProcessRunner;
import org.skep.itests.ProcessRunner.Result;
import org.skep.itests.cluster.support.DecryptedNodeKey;
import org.skep.itests.cluster.support.SwarmFixture;
import org.skep.itests.hosts.VirtualHost;
import org.skep.itests.hosts.VirtualHosts;

/** Managers reject invalid join requests and unauthorized clients. */
@Requires(OPENSSL)
class AdmissionIT {

    private static final int MANAGER_PORT = 2377;
    private static final int RAFT_PORT = 2378;

    @RegisterExtension
    static final VirtualHosts hosts = VirtualHosts.of(4);

    private static SwarmFixture swarm;
    private static SwarmFixture otherSwarm;

    private final VirtualHost manager = hosts.get(1);
    private final VirtualHost worker = hosts.get(2);
    private final VirtualHost outsider = hosts.get(3);

    @BeforeAll
    static void createSwarms() {
        swarm = SwarmFixture.of(hosts.all().subList(0, 1), hosts.all().subList(1, 2));
        otherSwarm = SwarmFixture.of(hosts.all().subList(3, 4), List.of());
        hosts.get(3).skepd().start();
    }

    @AfterEach
    void assertSwarmUnchanged() {
        assertThat(SwarmFixture.table(manager, "node ls", "Hostname"))
                .containsExactly(List.of("host1"), List.of("host2"));
        assertThat(outsider.state().resolve("node.json")).doesNotExist();
        swarm.awaitHealthy();
    }

    private Result assertRejected(VirtualHost host, String command, String expectedText) {
        Result result = host.skep(command);
        assertThat(result.status()).as(command + ": " + result.out()).isIn(1, 2);
        assertThat(result.err()).as(command).containsIgnoringCase(expectedText);
        assertThat(result.err().lines()).as(command).hasSizeLessThanOrEqualTo(2);
        assertThat(result.err()).doesNotContain("Exception");
        return result;
    }

    private void assertJoinRejected(String token, String expectedText) {
        Result result =
                assertRejected(outsider, "swarm join --token %s %s".formatted(token, manager.address()), expectedText);
        if (token.length() > 25) {
            assertThat(result.err()).as("the error message").doesNotContain(token.substring(token.length() - 25));
        }
    }

    @Test
    void refusesInvalidJoinToken() {
        String token = swarm.token("worker");
        assertJoinRejected("SWMTKN", "token");
        assertJoinRejected(token.substring(0, token.length() - 3), "token");
        assertJoinRejected(token.substring(0, token.length() - 25) + "0".repeat(25), "token");
        assertJoinRejected(otherSwarm.token("worker"), "");
        swarm.skep("swarm join-token --rotate worker");
        assertJoinRejected(token, "token");
        assertThat(manager.skepd().log() + outsider.skepd().log())
                .as("the logs")
                .doesNotContain(token.substring(token.length() - 25));
    }

    @Test
    void rejectsInvalidNodeAddresses() {
        for (String address : List.of("0.0.0.0", "10.77.0.99", "no.such.host", "10.77.0.3:99999", "nosuchif0")) {
            assertRejected(outsider, "swarm init --advertise-addr " + address, address.replaceFirst(":.*", ""));
        }
        assertRejected(outsider, "swarm join --token %s 10.77.0.99".formatted(swarm.token("worker")), "10.77.0.99");
        outsider.run("ip", "addr", "add", "10.78.0.3/24", "dev", "eth0").expectSuccess();
        assertRejected(outsider, "swarm init", "10.78.0.3");
        outsider.run("ip", "addr", "del", "10.78.0.3/24", "dev", "eth0").expectSuccess();
    }

    @Test
    void initReportsPortInUse() throws IOException, InterruptedException {
        Process holder = new ProcessBuilder(outsider.command(List.of("busybox", "nc", "-l", "-p", "2377"))).start();
        try {
            SwarmFixture.eventually(
                    "the port is in use",
                    () -> outsider.run("sh", "-c", "grep -q :0949 /proc/net/tcp*")
                                    .status()
                            == 0);
            assertRejected(outsider, "swarm init", "2377");
        } finally {
            holder.descendants().forEach(ProcessHandle::destroyForcibly);
            holder.destroyForcibly();
            holder.waitFor();
        }
    }

    @Test
    void swarmMemberCannotJoinSecondSwarm() {
        assertRejected(
                worker,
                "swarm join --token %s %s"
                        .formatted(otherSwarm.token("worker"), hosts.get(4).address()),
                "swarm");
        assertRejected(worker, "swarm init", "swarm");
    }

    /** Calls a gRPC method with curl. The result contains the gRPC status or the TLS handshake error. */
    private Result callGrpc(String method, Path certificate) {
        List<String> curl = new ArrayList<>(List.of("curl", "-sS", "-k", "--http2", "-m", "10", "-D", "-", "-o"));
        curl.addAll(List.of("/dev/null", "-H", "content-type: application/grpc", "-H", "te: trailers"));
        curl.addAll(List.of("--cert", certificate.toString(), "--key", certificate.toString()));
        curl.addAll(List.of("--data-binary", "@" + emptyMessage(), "https://" + manager.address() + ":2377/" + method));
        return hosts.runExternally(new byte[0], curl.toArray(String[]::new));
    }

    private Path emptyMessage() {
        try {
            return Files.write(outsider.home().resolve("empty"), new byte[5]);
        } catch (IOException e) {
            throw new IllegalStateException(e);
        }
    }

    /**
     * A rejected client receives a TLS alert. An accepted client receives nothing, because the manager waits for it to
     * send first.
     */
    private boolean canConnectToRaftPort(Path certificate) {
        String to = manager.address() + ":" + RAFT_PORT;
        Result handshake = hosts.runExternally(
                new byte[0],
                "timeout",
                "10",
                "openssl",
                "s_client",
                "-quiet",
                "-connect",
                to,
                "-cert",
                certificate.toString(),
                "-key",
                certificate.toString());
        assertThat(handshake.out()).isEmpty();
        return !handshake.err().contains("SSL alert number");
    }

    @Test
    void workerCertificateGivesNoManagerAccess() {
        Path certificate = DecryptedNodeKey.export(
                worker.state().resolve("keys/node.pem"), outsider.home().resolve("worker.pem"));
        // Alerts and disk usage can change the state at any time, so the test compares only the membership.
        List<List<String>> members = SwarmFixture.table(manager, "node ls", "ID", "ManagerStatus");

        Result unlockKey = callGrpc("docker.swarmkit.v1.CA/GetUnlockKey", certificate);
        Result control = callGrpc("skep.v1.Control/ListNodes", certificate);
        Result health = callGrpc("docker.swarmkit.v1.Health/Check", certificate);

        for (Result result : List.of(unlockKey, control, health)) {
            assertThat(result.out() + result.err()).containsPattern("(?i)grpc-status: (7|12|16)");
        }
        assertThat(canConnectToRaftPort(certificate)).isFalse();
        assertThat(SwarmFixture.table(manager, "node ls", "ID", "ManagerStatus"))
                .isEqualTo(members);
    }

    @Test
    void refusesForeignCertificateInTlsHandshake() {
        Path certificate = outsider.home().resolve("foreign.pem");
        ProcessRunner.run(List.of(
                        "openssl",
                        "req",
                        "-x509",
                        "-newkey",
                        "ec",
                        "-pkeyopt",
                        "ec_paramgen_curve:prime256v1",
                        "-nodes",
                        "-subj",
                        "/O="
                                + SwarmFixture.swarmStatus(manager)
                                        .required("ClusterID")
                                        .asText() + "/OU=swarm-manager/CN="
                                + SwarmFixture.swarmStatus(manager)
                                        .required("NodeID")
                                        .asText(),
                        "-keyout",
                        certificate.toString(),
                        "-out",
                        certificate + ".crt"))
                .expectSuccess();
        ProcessRunner.run(List.of("sh", "-c", "cat " + certificate + ".crt >>" + certificate));

        Result call = callGrpc("docker.swarmkit.v1.CA/GetUnlockKey", certificate);

        assertThat(call.status()).as(call.out()).isNotZero();
        assertThat(canConnectToRaftPort(certificate)).isFalse();
    }

    @Test
    void refusesManagerCertificateAfterDemotion() {
        swarm.join(outsider, "manager");
        SwarmFixture.eventually(
                "the node is a manager",
                () -> SwarmFixture.managerStatus(manager, outsider).equals("Reachable"));
        Path certificate = DecryptedNodeKey.export(
                outsider.state().resolve("keys/node.pem"), outsider.home().resolve("manager.pem"));
        assertThat(canConnectToRaftPort(certificate)).as("a manager").isTrue();

        swarm.skep("node demote " + outsider);
        SwarmFixture.eventually(
                "the node is demoted",
                () -> SwarmFixture.managerStatus(manager, outsider).isEmpty());
        assertThat(canConnectToRaftPort(certificate)).as("a worker").isFalse();

        swarm.skep("node rm --force " + outsider);
        assertThat(canConnectToRaftPort(certificate))
                .as("a node that was removed")
                .isFalse();
        outsider.skep("swarm leave --force").expectSuccess();
    }

    @Test
    void toleratesGarbageAndIdleConnections() {
        long before = residentKilobytes();
        int lines = manager.skepd().log().split("\n").length;
        for (int port : List.of(MANAGER_PORT, RAFT_PORT)) {
            String to = " >/dev/tcp/" + manager.address() + "/" + port;
            // Send random bytes, an HTTP request and a partial handshake, and then open many idle connections.
            hosts.runExternally(
                    new byte[0],
                    "bash",
                    "-c",
                    "for i in 1 2 3 4 5; do head -c 1000000 /dev/urandom" + to + "; echo 'GET / HTTP/1.1'" + to
                            + "; printf '\\x16\\x03\\x01\\x40\\x00\\x01'" + to + "; done 2>/dev/null;"
                            + " for i in {10..250}; do eval \"exec $i<>/dev/tcp/" + manager.address() + "/" + port
                            + "\" || break; done 2>/dev/null; sleep 5");
        }
        Result listed = manager.skep("node ls");

        assertThat(listed.status()).isZero();
        assertThat(residentKilobytes() - before).as("growth of memory in KiB").isLessThan(100_000);
        assertThat(manager.skepd().log().split("\n").length - lines)
                .as("lines in the log")
                .isLessThan(60);
        assertThat(manager.skepd().log()).doesNotContain("OutOfMemoryError");
    }

    private long residentKilobytes() {
        String status = ProcessRunner.run(
                        List.of("grep", "VmRSS", "/proc/" + manager.skepd().pid() + "/status"))
                .expectSuccess();
        return Long.parseLong(status.replaceAll("\\D", ""));
    }

    @Test
    void refusesSecondDaemonWithCopiedStateDirectory() throws IOException {
        outsider.skepd().stop();
        Path state = outsider.home().resolve("state");
        Path originalState = outsider.home().resolve("own");
        Files.move(state, originalState);
        ProcessRunner.run(List.of("cp", "-a", worker.home() + "/state", state.toString()))
                .expectSuccess();
        try {
            outsider.skepd().launch();

            assertThat(outsider.skepd().awaitExit())
                    .as("the second daemon's exit status")
                    .isNotZero();
            assertThat(outsider.skepd().consoleOutput()).contains("another daemon runs as node", worker.address());
            assertThat(SwarmFixture.status(manager, worker)).isEqualTo("Ready");
        } finally {
            outsider.skepd().kill();
            ProcessRunner.run(List.of("rm", "-rf", state.toString()));
            Files.move(originalState, state);
            outsider.skepd().start();
        }
    }
}
