package org.skep.itests;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/** Tests the example plug-in on a running node. */
abstract class PluginCases extends SharedNodeCases {

    private static final String NAME = "org.example.scratch";
    private static final Duration TIMEOUT = Duration.ofSeconds(30);
    private static final Path JAR =
            Path.of(System.getProperty("skep.sources"), "examples/plugin/target/org.example.scratch-1.0.0.jar");

    PluginCases(SkepNode node) {
        super(node);
    }

    @BeforeAll
    void start() {
        node.init();
    }

    @AfterEach
    void removePlugin() throws IOException {
        Files.deleteIfExists(node.stateDir().resolve("deploy/scratch.jar"));
        if (bundleState().endsWith(" installed")) {
            node.skep("bundle", "uninstall", NAME).expectSuccess();
        }
        await("the plug-in is uninstalled")
                .atMost(TIMEOUT)
                .until(() -> bundleState().isEmpty());
    }

    @Test
    void taskSurvivesPluginInstallAndUninstall() {
        assertThat(node.skep("bundle", "install", "--dry-run", JAR.toString()).expectSuccess())
                .isEqualToIgnoringNewLines("install org.example.scratch 1.0.0: nothing else restarts");
        node.skep("scratch", "tasks", "work").expect(2);

        node.skep("bundle", "install", JAR.toString()).expectSuccess();
        node.createService(
                "user",
                "--mount",
                "type=volume,source=work,target=/work,volume-driver=scratch",
                "any",
                "sleep",
                "1000");
        String task = node.skep("service", "ps", "-q", "--no-trunc", "user").expectSuccess();
        assertThat(node.skep("scratch", "tasks", "work").expectSuccess()).contains(task.strip());

        assertThat(node.skep("bundle", "update", NAME, JAR.toString()).expectSuccess())
                .contains("update org.example.scratch from 1.0.0 to 1.0.0")
                .contains("its services are in use by: ")
                .contains("org.skep.agent");
        node.skep("bundle", "stop", NAME).expectSuccess();
        assertThat(node.skep("scratch", "tasks", "work").expect(1).err()).contains("bundle start " + NAME);
        assertThat(node.skep("bundle", "diag", NAME).expectSuccess()).contains("org.example.scratch is stopped");
        node.skep("bundle", "start", NAME).expectSuccess();

        assertThat(node.skep("service", "ps", "-q", "--no-trunc", "user").expectSuccess())
                .as("the task was not replaced")
                .isEqualTo(task);
        node.skep("service", "rm", "user").expectSuccess();
        node.skep("bundle", "uninstall", NAME).expectSuccess();
    }

    @Test
    void pluginSurvivesRestart() {
        node.skep("bundle", "install", JAR.toString()).expectSuccess();

        node.stop();
        node.start();
        assertThat(bundleState()).isEqualTo("active installed");

        node.kill();
        node.start();
        assertThat(bundleState()).isEqualTo("active installed");
    }

    @Test
    void deployDirectoryInstallsAndUninstallsPlugin() throws IOException {
        Path deployed = node.stateDir().resolve("deploy/scratch.jar");
        Files.copy(JAR, deployed, StandardCopyOption.REPLACE_EXISTING);
        await("the plug-in is installed")
                .atMost(TIMEOUT)
                .until(() -> bundleState().equals("active deployed"));

        Files.delete(deployed);
        await("the plug-in is uninstalled")
                .atMost(TIMEOUT)
                .until(() -> bundleState().isEmpty());

        Files.writeString(deployed, "no jar");
        await("diag reports the cause")
                .atMost(TIMEOUT)
                .until(() -> node.skep("bundle", "diag")
                        .expectSuccess()
                        .contains("deploy/scratch.jar: scratch.jar is not a bundle: it is not a jar file"));
    }

    @Test
    void installsAFileThatWasDeployedWhileTheDaemonWasStopped() throws IOException {
        node.stop();
        int logLength = node.log().length();
        Files.copy(JAR, node.stateDir().resolve("deploy/scratch.jar"));

        node.start();

        await("the plug-in is installed")
                .atMost(TIMEOUT)
                .until(() -> node.log().substring(logLength).contains("installed " + NAME));
        assertThat(bundleState()).isEqualTo("active deployed");
    }

    private String bundleState() {
        return node.skep("bundle", "ls", "--format", "{{.Name}}:{{.State}} {{.Origin}}").lines().stream()
                .filter(line -> line.startsWith(NAME + ":"))
                .map(line -> line.substring(NAME.length() + 1))
                .findFirst()
                .orElse("");
    }
}
