package org.skep.plugins.internal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.skep.api.testing.Eventually.eventually;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.osgi.framework.Bundle;
import org.skep.api.file.DirectoryTree;

class DeployDirectoryTest {

    @TempDir
    Path stateDir;

    private PluginTestFramework framework;
    private DeployDirectory deployments;

    @BeforeEach
    void start() throws Exception {
        framework = new PluginTestFramework(stateDir);
        deployments = new DeployDirectory(framework.context(), framework.config(), framework.installer());
    }

    @AfterEach
    void stop() throws Exception {
        deployments.close();
        framework.close();
    }

    @Test
    void installsUpdatesAndUninstallsWithFiles() throws Exception {
        put("a.jar", TestJar.of("a", "1.0.0"));
        eventually("the deploy directory is scanned", () -> active("a", "1.0.0"));

        put("a.jar", TestJar.of("a", "1.1.0"));
        eventually("the deploy directory is scanned", () -> active("a", "1.1.0"));

        Files.delete(stateDir.resolve("deploy/a.jar"));
        eventually("the deploy directory is scanned", () -> framework.bundle("a") == null);
    }

    @Test
    void watchesADirectoryThatWasReplaced() throws Exception {
        Path directory = stateDir.resolve("deploy");
        put("a.jar", TestJar.of("a", "1.0.0"));
        eventually("the first directory is scanned", () -> active("a", "1.0.0"));

        Files.move(directory, stateDir.resolve("old"));
        eventually("the bundle is uninstalled with its directory", () -> framework.bundle("a") == null);
        Files.createDirectory(directory);
        put("b.jar", TestJar.of("b", "1.0.0"));
        eventually("the second directory is scanned", () -> active("b", "1.0.0"));

        DirectoryTree.delete(directory);
        Files.createDirectory(directory);
        put("c.jar", TestJar.of("c", "1.0.0"));
        eventually("the third directory is scanned", () -> active("c", "1.0.0"));
    }

    @Test
    void installsDependenciesInAnyOrder() throws Exception {
        put("a-user.jar", TestJar.of("user", "1").importing("p"));
        eventually(
                "the deploy directory is scanned",
                () -> !deployments.rejections().isEmpty());
        assertThat(deployments.rejections())
                .containsExactly("deploy/a-user.jar: user 1.0.0 cannot be resolved: no bundle provides package p"
                        + " (nothing has changed)");

        put("b-lib.jar", TestJar.of("lib", "1").exporting("p"));
        eventually(
                "the deploy directory is scanned",
                () -> active("user", "1.0.0") && deployments.rejections().isEmpty());
    }

    @Test
    void reportsRejectedFiles() throws Exception {
        Files.writeString(stateDir.resolve("deploy/x.jar"), "not a jar");
        eventually(
                "the deploy directory is scanned",
                () -> deployments.rejections().contains("deploy/x.jar: x.jar is not a bundle: it is not a jar file"));

        Files.delete(stateDir.resolve("deploy/x.jar"));
        eventually(
                "the deploy directory is scanned",
                () -> deployments.rejections().isEmpty());
    }

    @Test
    void uninstallsBundleOnceNoLongerRequired() throws Exception {
        put("lib.jar", TestJar.of("lib", "1").exporting("p"));
        put("user.jar", TestJar.of("user", "1").importing("p"));
        eventually("the deploy directory is scanned", () -> active("user", "1.0.0"));
        put("other.jar", TestJar.of("other", "1").exporting("q"));
        put("another.jar", TestJar.of("another", "1").importing("q"));
        eventually("the deploy directory is scanned", () -> active("another", "1.0.0"));

        deployments.close();
        Files.delete(stateDir.resolve("deploy/lib.jar"));
        Files.delete(stateDir.resolve("deploy/user.jar"));
        Files.delete(stateDir.resolve("deploy/other.jar"));
        long installed = framework.bundle("another").getLastModified();
        eventually("the file system's coarse clock has advanced", () -> {
            put("another.jar", TestJar.of("another", "2"));
            return Files.getLastModifiedTime(stateDir.resolve("deploy/another.jar"))
                            .toMillis()
                    > installed;
        });
        deployments = new DeployDirectory(framework.context(), framework.config(), framework.installer());
        eventually(
                "the changed bundle is updated, and the bundles of deleted files are uninstalled",
                () -> active("another", "2.0.0")
                        && framework.bundle("user") == null
                        && framework.bundle("lib") == null
                        && framework.bundle("other") == null);
        assertThat(deployments.rejections()).isEmpty();
    }

    @Test
    void continuesAfterUnreadableFile() throws Exception {
        // Even root cannot read the first bytes of this file.
        Files.createSymbolicLink(stateDir.resolve("deploy/x.jar"), Path.of("/proc/self/mem"));
        eventually(
                "the deploy directory is scanned",
                () -> deployments.rejections().equals(List.of("deploy/x.jar: it cannot be read: Input/output error")));

        put("y.jar", TestJar.of("y", "1"));
        eventually("the deploy directory is scanned", () -> active("y", "1.0.0"));
    }

    @Test
    void keepsInstalledBundlesAfterRestart() throws Exception {
        put("a.jar", TestJar.of("a", "1.0.0"));
        put("gone.jar", TestJar.of("gone", "1.0.0"));
        eventually("the deploy directory is scanned", () -> active("a", "1.0.0") && active("gone", "1.0.0"));
        long installed = framework.bundle("a").getLastModified();
        deployments.close();
        Files.delete(stateDir.resolve("deploy/gone.jar"));

        deployments = new DeployDirectory(framework.context(), framework.config(), framework.installer());
        eventually("the deploy directory is scanned", () -> framework.bundle("gone") == null);

        assertThat(framework.bundle("a").getLastModified()).isEqualTo(installed);
    }

    private void put(String name, TestJar jar) throws Exception {
        Path file = stateDir.resolve(name);
        Files.write(file, jar.bytes());
        Files.move(file, stateDir.resolve("deploy").resolve(name), java.nio.file.StandardCopyOption.REPLACE_EXISTING);
    }

    private boolean active(String name, String version) {
        Bundle bundle = framework.bundle(name);
        return bundle != null
                && bundle.getState() == Bundle.ACTIVE
                && bundle.getVersion().toString().equals(version);
    }
}
