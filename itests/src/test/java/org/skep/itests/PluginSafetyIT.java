package org.skep.itests;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.skep.itests.ProcessRunner.Result;

/** Tests versions of a driver that do not start, on one node. */
class PluginSafetyIT {

    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    private static final String BUNDLE = FaultyPlugin.BUNDLE;

    private static SkepNode node;

    @TempDir
    Path directory;

    @BeforeAll
    static void start() {
        node = SkepNode.started("plugin-safety");
        node.init();
    }

    @AfterAll
    static void stop() {
        node.close();
    }

    @AfterEach
    void awaitRemoval() {
        await("the bundle is uninstalled").atMost(TIMEOUT).until(() -> version().isEmpty());
    }

    private String jar(int version, String fault) {
        return new FaultyPlugin(directory).jar(version, fault);
    }

    private static String version() {
        return node.skep("bundle", "ls", "--format", "{{.Name}} {{.Version}}").expect(0).lines().stream()
                .filter(line -> line.startsWith(BUNDLE + " "))
                .map(line -> line.substring(BUNDLE.length() + 1))
                .findFirst()
                .orElse("");
    }

    private static void createService(String name) {
        node.createService(
                name,
                "--mount",
                "type=volume,source=" + name + ",target=/data,volume-driver=faulty",
                "any",
                "sleep",
                "1000");
    }

    @Test
    void pluginUpdateReturnsToTheVersionThatWorks() {
        node.skep("plugin", "install", "--name", "faulty", jar(1, "none")).expectSuccess();
        assertThat(node.skep("plugin", "install", "--name", "faulty", jar(1, "none"))
                        .expect(1)
                        .err())
                .contains("plugin update faulty");
        assertThat(node.skep("plugin", "install", new FaultyPlugin(directory).fork())
                        .expect(1)
                        .err())
                .contains("volume driver faulty belongs to the bundle " + BUNDLE);
        assertThat(node.skep("plugin", "rollback", "faulty").expect(1).err()).contains("no version before 1.0.0");

        assertThat(node.skep("plugin", "update", "faulty", jar(2, "throws"))
                        .expect(1)
                        .err())
                .contains(
                        "the update to faulty 2.0.0 was rolled back",
                        "java.io.IOException: no licence file",
                        "faulty 1.0.0 runs on 1 of 1 nodes");
        assertThat(node.skep("plugin", "update", "--start-timeout", "2s", "faulty", jar(3, "blocks"))
                        .expect(1)
                        .err())
                .contains("timed out after 2s", "faulty 1.0.0 runs on 1 of 1 nodes");
        assertThat(node.skep("plugin", "ps", "faulty").expectSuccess())
                .contains("Running", "Update to 3.0.0: rolled back");
        createService("db");
        assertThat(node.skep("plugin", "update", "faulty", jar(5, "renamed"))
                        .expect(1)
                        .err())
                .contains("was rolled back", "lacks the volume driver faulty, which is used by service db");

        assertThat(node.skep("plugin", "update", "faulty", jar(4, "none")).expectSuccess())
                .contains("faulty 4.0.0 runs on 1 of 1 nodes");
        assertThat(node.skep("plugin", "rollback", "--timeout", "1m", "faulty").expectSuccess())
                .contains("faulty 1.0.0 runs on 1 of 1 nodes");
        assertThat(version()).isEqualTo("1.0.0");

        assertThat(node.skep("plugin", "rm", "faulty").expect(0).err())
                .contains("Volume driver faulty is used by service db.");
        node.skep("service", "rm", "db").expectSuccess();
    }

    private CompletableFuture<ProcessRunner.Result> startBlockedUpdate(int version) {
        String jar = jar(version, "blocks");
        CompletableFuture<ProcessRunner.Result> update =
                CompletableFuture.supplyAsync(() -> node.skep("bundle", "update", "--timeout", "1h", BUNDLE, jar));
        await("the update is blocked").atMost(TIMEOUT).until(() -> version().equals(version + ".0.0"));
        return update;
    }

    @Test
    void blockedBundleUpdateSurvivesNeitherItsReplacementNorARestart() {
        node.skep("bundle", "install", jar(1, "none")).expectSuccess();
        CompletableFuture<ProcessRunner.Result> replaced = startBlockedUpdate(2);
        String third = jar(3, "none");

        node.skep("bundle", "update", BUNDLE, third).expectSuccess();

        assertThat(replaced.join().expect(1).err()).contains("no longer requested");
        assertThat(node.stateDir().resolve("bundles/" + BUNDLE + ".jar")).hasSameBinaryContentAs(Path.of(third));

        CompletableFuture<ProcessRunner.Result> interrupted = startBlockedUpdate(4);
        node.kill();
        node.start();

        assertThat(interrupted.join().status()).isNotZero();
        assertThat(version()).isEqualTo("3.0.0");

        node.skep("bundle", "stop", BUNDLE).expectSuccess();
        node.skep("bundle", "update", BUNDLE, jar(5, "ignores interrupts")).expectSuccess();
        node.skep("bundle", "start", "--timeout", "1s", BUNDLE).expect(1);
        node.skep("bundle", "start", "--timeout", "1s", BUNDLE).expect(1);
        node.kill();
        node.start();

        node.skep("bundle", "uninstall", BUNDLE).expectSuccess();
    }

    @Test
    void bundleUpdateReturnsToTheVersionThatWorks() {
        assertThat(node.skep("bundle", "install", jar(1, "unnamed")).expect(1).err())
                .contains("Driver lacks the property skep.driver");
        node.skep("bundle", "install", jar(2, "none")).expectSuccess();

        assertThat(node.skep("bundle", "update", BUNDLE, jar(3, "throws when used"))
                        .expect(1)
                        .err())
                .contains("java.io.IOException: no licence file");
        assertThat(node.skep("bundle", "update", BUNDLE, jar(4, "waits"))
                        .expect(1)
                        .err())
                .contains("VolumeDriver faulty is not available", "(missing=true)");
        assertThat(version()).isEqualTo("2.0.0");

        node.skep(
                        "service",
                        "create",
                        "-d",
                        "--name",
                        "bad",
                        "--restart-condition",
                        "none",
                        "--mount",
                        "type=volume,source=unmountable,target=/data,volume-driver=faulty",
                        "any",
                        "sleep",
                        "1000")
                .expectSuccess();
        await("the task names the driver")
                .atMost(TIMEOUT)
                .untilAsserted(
                        () -> assertThat(node.skep("service", "ps", "--no-trunc", "bad")
                                        .out())
                                .contains(
                                        "volume driver faulty cannot mount volume unmountable: java.lang.IllegalStateException"));
        assertThat(node.skep("bundle", "uninstall", BUNDLE).expect(0).err())
                .contains("Volume driver faulty is used by service bad.");
        node.skep("service", "rm", "bad").expectSuccess();
    }

    @Test
    @LongTest
    void versionThatIgnoresInterruptsCanBeReplaced() {
        Result install = node.skep(
                "plugin", "install", "--start-timeout", "2s", "--name", "faulty", jar(1, "ignores interrupts"));
        assertThat(install.expect(1).err()).contains("runs on 0 of 1 nodes", "timed out after 2s");
        node.skep("plugin", "update", "--start-timeout", "30s", "faulty", jar(2, "none"))
                .expectSuccess();

        node.skep("plugin", "update", "-d", "faulty", jar(3, "ignores interrupts"))
                .expectSuccess();
        await("diag reports the start")
                .atMost(TIMEOUT)
                .until(() -> node.skep("bundle", "diag", BUNDLE).out().contains("is still starting"));
        assertThat(node.skep("plugin", "update", "faulty", jar(4, "none")).expectSuccess())
                .contains("faulty 4.0.0 runs on 1 of 1 nodes");

        createService("replaced");
        node.skep("service", "rm", "replaced").expectSuccess();
        node.skep("plugin", "rm", "faulty").expectSuccess();
    }

    /** The start timeout exceeds the time limit of the test, so the test fails if a command waits for the start. */
    @ParameterizedTest
    @ValueSource(strings = {"blocks", "ignores interrupts"})
    void blockedStartDoesNotDelayItsReplacement(String fault) {
        startBlocked("install", "--name=faulty", jar(1, fault));
        assertThat(node.skep("plugin", "update", "faulty", jar(2, "none")).expectSuccess())
                .contains("faulty 2.0.0 runs on 1 of 1 nodes");

        startBlocked("update", "faulty", jar(3, fault));
        assertThat(node.skep("plugin", "rollback", "faulty").expectSuccess())
                .contains("faulty 2.0.0 runs on 1 of 1 nodes");

        startBlocked("update", "faulty", jar(4, fault));
        assertThat(node.skep("plugin", "update", "faulty", jar(5, "none")).expectSuccess())
                .contains("faulty 5.0.0 runs on 1 of 1 nodes");
        createService("replaced");
        node.skep("service", "rm", "replaced").expectSuccess();

        startBlocked("update", "faulty", jar(6, fault));
        node.skep("plugin", "rm", "faulty").expectSuccess();
    }

    private static void startBlocked(String verb, String plugin, String jar) {
        node.skep("plugin", verb, "--detach", "--start-timeout", "1h", plugin, jar)
                .expectSuccess();
        await("diag reports the start")
                .atMost(TIMEOUT)
                .until(() -> node.skep("bundle", "diag", BUNDLE).out().contains("is still starting"));
    }

    @Test
    void bundleStartFailsIfAComponentFails() {
        node.skep("bundle", "install", jar(1, "none")).expectSuccess();
        node.skep("bundle", "stop", BUNDLE).expectSuccess();
        // A stopped bundle stays stopped, so the update does not find the fault.
        node.skep("bundle", "update", BUNDLE, jar(2, "throws")).expectSuccess();
        try {
            assertThat(node.skep("bundle", "start", BUNDLE).expect(1).err()).contains("no licence file");

            node.skep("bundle", "stop", "--timeout", "1m", BUNDLE).expectSuccess();
            node.skep("bundle", "update", BUNDLE, jar(3, "blocks")).expectSuccess();
            assertThat(node.skep("bundle", "start", "--timeout", "1s", BUNDLE)
                            .expect(1)
                            .err())
                    .contains("timed out after 1s");
        } finally {
            node.skep("bundle", "uninstall", BUNDLE).expectSuccess();
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"blocks", "ignores interrupts"})
    @LongTest
    void driverThatBlocksAtTheDaemonsStartIsReportedAndReplaceable(String fault) throws IOException {
        node.skep("plugin", "install", "--name", "faulty", jar(1, "from a file"))
                .expectSuccess();
        Path file = Files.writeString(node.stateDir().resolve("fault"), fault);
        node.kill();
        node.start();

        await("all commands report the plug-in").atMost(TIMEOUT).untilAsserted(() -> {
            assertThat(node.skep("plugin", "ps", "faulty").out()).contains("Failed", "is still starting");
            assertThat(node.skep("overview").out()).contains("1 plug-in has failed");
            assertThat(node.skep("doctor").out()).containsOnlyOnce("is still starting");
            assertThat(node.skep("alert", "ls").out()).contains("plugin-failed");
        });

        Files.delete(file);
        node.skep("plugin", "update", "faulty", jar(2, "none")).expectSuccess();
        createService("replaced");
        node.skep("service", "rm", "replaced").expectSuccess();
        node.skep("plugin", "rm", "faulty").expectSuccess();
    }

    @Test
    void diagIsSilentOnANodeWithoutRoles() {
        try (SkepNode alone = SkepNode.started("diag")) {
            await().atMost(TIMEOUT)
                    .untilAsserted(() -> assertThat(alone.skep("bundle", "diag").expectSuccess())
                            .isEqualToIgnoringNewLines("all bundles and components are active"));
        }
    }

    private Result withLibrary(String verb, String plugin, int version, String fault) {
        List<String> jars = new FaultyPlugin(directory).withLibrary(version, fault);
        return node.skep("plugin", verb, plugin, jars.get(0), jars.get(1));
    }

    private static void assertAllRun(String version) {
        assertThat(node.skep("plugin", "ls", "--format", "{{.Version}} {{.Nodes}}")
                        .lines())
                .containsExactly(version + " 1/1", version + " 1/1");
    }

    @Test
    void driverAndLibraryChangeTogether() {
        withLibrary("install", "--name=faulty", 1, "none").expectSuccess();
        withLibrary("update", "faulty", 2, "none").expectSuccess();
        assertThat(withLibrary("update", "faulty", 3, "throws").expect(1).err()).contains("rolled back");
        assertAllRun("2.0.0");
        assertThat(node.stateDir().resolve("log/skepd.log"))
                .content()
                .contains("Undoing a change of bundles: " + BUNDLE + " 3.0.0 failed to start");

        node.skep("plugin", "rollback", "lib").expectSuccess();

        assertAllRun("1.0.0");
        assertThat(node.skep("plugin", "update", "--start-timeout", "2s", "faulty", jar(4, "blocks"))
                        .expect(1)
                        .err())
                .contains("timed out after 2s");
        assertThat(node.skep("plugin", "rm", "lib").expect(1).err()).contains("needed by faulty");
        node.skep("plugin", "rm", "lib", "faulty").expectSuccess();
    }
}
