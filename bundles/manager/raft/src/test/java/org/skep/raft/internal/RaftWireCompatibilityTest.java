package org.skep.raft.internal;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.DataInputStream;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.Socket;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HexFormat;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManager;
import org.jgroups.Version;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.skep.api.node.NodeCredentials;
import org.skep.daemon.Endpoint;
import org.skep.daemon.ManagerStart;
import org.skep.raft.net.HeartbeatProtocol;

/** Tests that managers of adjacent releases can communicate, regardless of their JGroups versions. */
class RaftWireCompatibilityTest {

    /** The connection preamble and the hello that a manager of the first release sends. */
    private static final String GREETING = "62656c61" + "29470007047f000009094a";

    private static final String HELLO = "294700000003000110047f000001094a00000c00000000000000020000000000000002"
            + "000107726166742d69640162000102bd1b5810047f000009094a10047f000001094a0001000001030000000000";

    /** Part of a heartbeat's payload: b is reachable, followed by a's log position. */
    private static final String PEER_REPORT = HexFormat.of().formatHex("b a:".getBytes(StandardCharsets.UTF_8));

    @TempDir
    Path directory;

    @Test
    void respondsToManagerOfFirstRelease() throws Exception {
        TestRaftCluster swarm = new TestRaftCluster(directory);
        try (TestRaftManager manager = swarm.start("a", ManagerStart.FOUND).awaitLeadership();
                Socket socket = connect(swarm.credentials("b"), swarm.raftEndpoint("a"))) {
            byte[] hello = HexFormat.of().parseHex(HELLO);
            OutputStream out = socket.getOutputStream();
            out.write(HexFormat.of().parseHex(GREETING + HexFormat.of().toHexDigits(hello.length)));
            out.write(hello);
            out.flush();

            socket.setSoTimeout(60_000);
            DataInputStream in = new DataInputStream(socket.getInputStream());
            String answer;
            // Every message must carry the same wire version.
            do {
                answer = HexFormat.of().formatHex(in.readNBytes(in.readInt()));
                assertThat(answer).startsWith("294700");
            } while (!answer.contains(PEER_REPORT));
            assertThat(manager.consensus().status().self()).isEqualTo("a");
        }
    }

    private static Socket connect(NodeCredentials credentials, Endpoint to) throws Exception {
        SSLContext context = SSLContext.getInstance("TLS");
        context.init(
                new KeyManager[] {credentials.keyManager()},
                new TrustManager[] {credentials.trustManager(peer -> {})},
                null);
        return context.getSocketFactory().createSocket(InetAddress.getByName(to.host()), to.port());
    }

    @Test
    void wireVersionIsIndependentOfJGroupsVersion() throws Exception {
        Path other = Files.writeString(directory.resolve("JGROUPS_VERSION.properties"), "jgroups.version=6.1.0.Final")
                .getParent();
        URL jgroups = codeSource(Version.class);

        assertThat(version(other.toUri().toURL(), jgroups)).isEqualTo("6.1.0");
        assertThat(version(codeSource(HeartbeatProtocol.class), other.toUri().toURL(), jgroups))
                .isEqualTo("5.5.7");
    }

    private static URL codeSource(Class<?> type) {
        return type.getProtectionDomain().getCodeSource().getLocation();
    }

    private static Object version(URL... classes) throws Exception {
        try (URLClassLoader loader = new URLClassLoader(classes, ClassLoader.getPlatformClassLoader())) {
            return loader.loadClass(Version.class.getName())
                    .getMethod("printVersion")
                    .invoke(null);
        }
    }
}
