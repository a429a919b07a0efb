package org.skep.plugins.internal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.ByteArrayInputStream;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.osgi.framework.BundleContext;
import org.osgi.framework.BundleEvent;
import org.osgi.framework.BundleException;
import org.osgi.framework.FrameworkUtil;
import org.osgi.framework.SynchronousBundleListener;
import org.skep.api.check.Finding;
import org.skep.api.network.NetworkDriver;
import org.skep.api.volume.VolumeDriver;
import org.skep.daemon.DriverUsageSource;
import org.skep.daemon.SwarmBundles;
import org.skep.plugins.Plugins;

/** Tests changes of bundles that add or drop the name of a driver. */
class DriverOwnershipTest {

    @TempDir
    Path stateDir;

    private PluginTestFramework framework;
    private BundleInstaller installer;
    private DeployDirectory deployments;
    private LocalPlugins plugins;
    private SwarmBundles bundles;

    @BeforeEach
    void start() throws Exception {
        framework = new PluginTestFramework(stateDir);
        installer = framework.installer();
        deployments = new DeployDirectory(framework.context(), framework.config(), installer);
        plugins = new LocalPlugins(
                framework.context(), framework.config(), installer, framework.diagnosis(), deployments);
        bundles = new LocalSwarmBundles(framework.context(), framework.config(), installer, framework.diagnosis());
    }

    @AfterEach
    void stop() throws Exception {
        deployments.close();
        framework.close();
    }

    private static byte[] volume(String bundle, int version, String driver) {
        return TestJar.of(bundle, version + ".0.0")
                .withDriver(VolumeDriver.class, driver)
                .bytes();
    }

    private static byte[] network(String bundle, String driver) {
        return TestJar.of(bundle, "1.0.0")
                .withDriver(NetworkDriver.class, driver)
                .bytes();
    }

    /** Installs a bundle without checks, as the launcher does. */
    private void preinstall(String location, byte[] jar) throws BundleException {
        framework.context().installBundle(location, new ByteArrayInputStream(jar));
    }

    @Test
    void refusesASecondOwner() throws Exception {
        bundles.install("one", volume("a", 1, "dir"));
        bundles.install("two", network("b", "dir"));
        String message = "volume driver dir belongs to the bundle a";

        assertThatThrownBy(() -> bundles.check("fork.jar", volume("fork", 1, "dir")))
                .hasMessage("cannot install fork 1.0.0: " + message);
        assertThatThrownBy(() -> bundles.install("three", volume("fork", 1, "dir")))
                .hasMessageContaining(message);
        assertThatThrownBy(() -> bundles.install("four", volume("b", 2, "dir"))).hasMessageContaining(message);
        assertThatThrownBy(() -> plugins.install("fork.jar", volume("fork", 1, "dir"), Plugins.START_TIMEOUT))
                .hasMessageContaining(message);
        assertThatThrownBy(() -> bundles.check(Map.of("c", network("c", "vlan"), "d", network("d", "vlan"))))
                .hasMessageContaining("network driver vlan belongs to");
        assertThat(framework.bundle("fork")).isNull();
    }

    @Test
    void stoppedBundleOfSkepOwnsItsDriver() throws Exception {
        preinstall("file:overlay.jar", network("org.skep.overlay", "overlay"));

        assertThatThrownBy(() -> bundles.check("fork.jar", network("fork", "overlay")))
                .hasMessageContaining("network driver overlay belongs to the bundle org.skep.overlay");
    }

    @Test
    void undoesAnInstallationThatRegistersADriverWithoutAComponent() throws Exception {
        bundles.install("one", volume("a", 1, "dir"));
        Object driver = Proxy.newProxyInstance(
                getClass().getClassLoader(), new Class<?>[] {VolumeDriver.class}, (proxy, method, arguments) -> null);
        framework.context().addBundleListener((SynchronousBundleListener) event -> {
            if (event.getType() == BundleEvent.STARTED) {
                event.getBundle()
                        .getBundleContext()
                        .registerService(
                                VolumeDriver.class.getName(),
                                driver,
                                FrameworkUtil.asDictionary(Map.of("skep.driver", "dir")));
            }
        });

        assertThatThrownBy(
                        () -> bundles.install("two", TestJar.of("fork", "1.0.0").bytes()))
                .hasMessageContaining("volume driver dir belongs to the bundle a");
        assertThat(framework.bundle("fork")).isNull();
    }

    @Test
    void reportsAnExistingConflictUntilTheSecondOwnerIsRemoved() throws Exception {
        BundleContext context = framework.context();
        preinstall(PluginFiles.location("a"), volume("a", 1, "dir"));
        preinstall(PluginFiles.location("fork"), volume("fork", 1, "dir"));

        assertThat(new BundleCheck(context, installer, framework.diagnosis(), deployments).run())
                .map(Finding::problem)
                .contains("the bundles a and fork provide the same volume driver dir");

        plugins.uninstall("fork").apply();
        assertThat(new BundleCheck(context, installer, framework.diagnosis(), deployments).run())
                .noneMatch(finding -> finding.problem().contains("provide the same"));
    }

    private void useVolumeDriver(String name) {
        framework
                .context()
                .registerService(
                        DriverUsageSource.class,
                        drivers -> drivers.volume().contains(name) ? List.of("db") : List.of(),
                        null);
    }

    @Test
    void updateDropsOnlyUnusedDrivers() throws Exception {
        bundles.install("one", volume("a", 1, "unused"));
        plugins.install("b.jar", volume("b", 1, "other"), Plugins.START_TIMEOUT).apply();
        useVolumeDriver("dir");
        useVolumeDriver("other");

        bundles.install("two", volume("a", 2, "dir"));

        assertThatThrownBy(() -> bundles.install("three", volume("a", 3, "renamed")))
                .hasMessage("the new version lacks the volume driver dir, which is used by service db");
        assertThat(bundles.present().get("a").digest()).isEqualTo("two");
        assertThatThrownBy(() -> plugins.update("b", "b.jar", network("b", "other"), Plugins.START_TIMEOUT))
                .hasMessageContaining("lacks the volume driver other");
    }

    @Test
    void updateKeepsOrMovesADriver() throws Exception {
        bundles.install("one", volume("a", 1, "dir"));
        useVolumeDriver("dir");
        bundles.install(
                Map.of("two", volume("a", 2, "other"), "three", volume("b", 1, "dir")),
                Plugins.START_TIMEOUT,
                digest -> true);

        // Version 0.5.0 accepted a second owner.
        preinstall(PluginFiles.location("fork"), volume("fork", 1, "dir"));
        bundles.install("four", volume("b", 2, "dir"));

        assertThat(framework.bundle("b").getVersion()).hasToString("2.0.0");
    }
}
