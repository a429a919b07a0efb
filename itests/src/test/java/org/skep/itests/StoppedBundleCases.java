package org.skep.itests;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.skep.itests.ProcessRunner.Result;

/** Tests how the shell treats the commands of stopped bundles. */
abstract class StoppedBundleCases extends SharedNodeCases {

    private static final int TIMEOUT_MILLIS = 30_000;
    private static final String STACK = "services: {web: {image: any, command: sleep 1000}}";

    StoppedBundleCases(SkepNode node) {
        super(node);
    }

    @BeforeAll
    void start() {
        node.init();
    }

    @Test
    void commandsNameTheBundleThatWasStoppedBeforeTheDaemonStarted() {
        List<String> bundles =
                List.of("org.skep.builds", "org.skep.compose.projects", "org.skep.migration", "org.skep.provisioning");
        bundles.forEach(bundle -> node.skep("bundle", "stop", bundle).expectSuccess());
        node.stop();
        node.start();

        assertStopped(node.skepWithInput(STACK, "stack", "deploy", "--build", "shop", "-"), "org.skep.builds");
        assertStopped(node.skep("compose", "-p", "shop", "ps"), "org.skep.compose.projects");
        assertStopped(node.skep("swarm", "migrate"), "org.skep.migration");
        assertStopped(node.skep("node", "create", "ssh://127.0.0.1:1"), "org.skep.provisioning");
        assertStopped(node.skep("node", "rm", "--wipe", "nosuch"), "org.skep.provisioning");
        assertThat(node.skep("node", "rm", "nosuch").err()).contains("nosuch").doesNotContain("bundle");
        node.skep("info").expectSuccess();
        await().atMost(Duration.ofMillis(TIMEOUT_MILLIS))
                .until(() -> node.skep("node", "ls").status() == 0);
        node.skepWithInput(STACK, "stack", "diff", "--resolve-image", "never", "shop", "-")
                .expectSuccess();

        bundles.forEach(bundle -> node.skep("bundle", "start", bundle).expectSuccess());
        node.skep("compose", "ls").expectSuccess();
    }

    @Test
    void stoppingABundleEndsItsRunningCommand() throws Exception {
        String key = node.stateDir().resolve("ssh/client_key").toString();
        try (ServerSocket silentHost = new ServerSocket(0, 1, InetAddress.getByName("127.0.0.1"))) {
            silentHost.setSoTimeout(TIMEOUT_MILLIS);
            String address = "ssh://127.0.0.1:" + silentHost.getLocalPort();
            CompletableFuture<Result> command =
                    CompletableFuture.supplyAsync(() -> node.skep("node", "create", "-i", key, address));
            try (Socket connection = silentHost.accept()) {
                connection.setSoTimeout(TIMEOUT_MILLIS);
                assertThat(connection.getInputStream().readNBytes(4)).asString().isEqualTo("SSH-");
                node.skep("bundle", "stop", "org.skep.provisioning").expectSuccess();

                assertStopped(command.join(), "org.skep.provisioning");
                assertThat(command.join().err()).contains("while the command was running");
                // The read times out unless the command has closed its connection.
                connection.getInputStream().readAllBytes();
            }
        } finally {
            node.skep("bundle", "start", "org.skep.provisioning").expectSuccess();
        }
    }

    private void assertStopped(Result result, String bundle) {
        assertThat(result.err()).contains("'bundle start " + bundle + "'");
        assertThat(result.status()).isEqualTo(1);
    }
}
