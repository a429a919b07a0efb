package org.skep.plugins.internal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.osgi.framework.Bundle;
import org.osgi.framework.BundleContext;
import org.skep.api.SkepException;
import org.skep.plugins.BundleChange;
import org.skep.plugins.BundleInfo;
import org.skep.plugins.Plugins;

class LocalPluginsTest {

    @TempDir
    Path stateDir;

    private PluginTestFramework framework;
    private DeployDirectory deployments;
    private Plugins plugins;

    @BeforeEach
    void start() throws Exception {
        framework = new PluginTestFramework(stateDir);
        BundleInstaller installer = framework.installer();
        deployments = new DeployDirectory(framework.context(), framework.config(), installer);
        plugins = new LocalPlugins(
                framework.context(), framework.config(), installer, framework.diagnosis(), deployments);
    }

    @AfterEach
    void stop() throws Exception {
        deployments.close();
        framework.close();
    }

    @Test
    void storageFailureDoesNotBlameTheJar() throws Exception {
        // The framework cannot create the directory for the next bundle.
        Files.createFile(stateDir.resolve("cache/bundle1"));

        assertThatThrownBy(
                        () -> plugins.install("a.jar", TestJar.of("a", "1.0.0").bytes(), Plugins.START_TIMEOUT))
                .hasMessageStartingWith("cannot install a.jar: ");
    }

    @Test
    void plansInstallBeforeApplyingIt() throws Exception {
        BundleChange change = plugins.install("a.jar", TestJar.of("a", "1.0.0").bytes(), Plugins.START_TIMEOUT);

        assertThat(change.plan()).containsExactly("install a 1.0.0: nothing else restarts");
        assertThat(framework.bundle("a")).isNull();

        assertThat(change.apply()).singleElement().asString().startsWith("installed a 1.0.0 as bundle ");
        assertThat(framework.bundle("a").getState()).isEqualTo(Bundle.ACTIVE);
        assertThat(stateDir.resolve("bundles/a.jar")).exists();
        assertThat(plugins.bundles())
                .filteredOn(bundle -> bundle.name().equals("a"))
                .extracting(BundleInfo::origin)
                .containsExactly(BundleInfo.Origin.INSTALLED);
    }

    @Test
    void undoesTheInstallationOfABundleWhoseComponentsAreNotLoaded() {
        byte[] jar = TestJar.of("a", "1.0.0")
                .with("Service-Component", "missing.xml")
                .bytes();

        assertThatThrownBy(() ->
                        plugins.install("a.jar", jar, Plugins.START_TIMEOUT).apply())
                .hasMessageContaining("none of its components can be loaded");

        assertThat(framework.bundle("a")).isNull();
    }

    @Test
    void listsBundlesWhileOneIsUninstalled() throws Exception {
        assertThat(pluginsWithConcurrentUninstall().bundles())
                .extracting(BundleInfo::name)
                .containsExactly("stays");
    }

    @Test
    void diagnosesBundlesWhileOneIsUninstalled() throws Exception {
        assertThat(pluginsWithConcurrentUninstall().diagnose(Optional.empty())).containsExactly("stays is stopped");
    }

    /** Has two stopped bundles. The first bundle is uninstalled after its state has been read. */
    private Plugins pluginsWithConcurrentUninstall() throws Exception {
        for (String name : List.of("leaves", "stays")) {
            install(TestJar.of(name, "1"));
            framework.bundle(name).stop();
        }
        Bundle leaves = framework.bundle("leaves");
        Bundle[] bundles = {
            proxy(Bundle.class, (proxy, method, arguments) -> {
                if (method.getName().equals("adapt")) {
                    leaves.uninstall();
                }
                return method.invoke(leaves, arguments);
            }),
            framework.bundle("stays")
        };
        BundleContext context = proxy(
                BundleContext.class,
                (proxy, method, arguments) -> method.getName().equals("getBundles")
                        ? bundles
                        : method.invoke(framework.context(), arguments));
        BundleInstaller installer = new BundleInstaller(context, framework.diagnosis());
        return new LocalPlugins(context, framework.config(), installer, framework.diagnosis(), deployments);
    }

    private static <T> T proxy(Class<T> type, InvocationHandler handler) {
        return type.cast(Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, handler));
    }

    @Test
    void rejectsFileThatIsNotABundle() {
        assertRefused("a.txt is not a bundle: it is not a jar file", "a.txt", "hello".getBytes());
        assertRefused("a.jar is not a bundle: it is empty", "a.jar", new byte[0]);
        byte[] whole = TestJar.of("a", "1").bytes();
        byte[] half = java.util.Arrays.copyOf(whole, whole.length / 3);
        assertRefused("a.jar is not a bundle: it is a damaged jar file", "a.jar", half);
        assertRefused(
                "a.jar is not a bundle: its Bundle-Version 'x.y' is not a valid version",
                "a.jar",
                TestJar.of("a", "x.y").bytes());
        assertRefused(
                "a.jar is not a bundle: its manifest has no Bundle-SymbolicName",
                "a.jar",
                TestJar.of("", "1").bytes());
    }

    @Test
    void namesMissingImportsAndChangesNothing() throws Exception {
        install(TestJar.of("old", "1").exporting("p.there;version=\"1.5\""));
        byte[] jar = TestJar.of("a", "1.0.0")
                .importing("p.gone;version=\"[2,3)\",p.there;version=\"2\",p.optional;resolution:=optional,java.util")
                .bytes();

        assertRefused(
                "a 1.0.0 cannot be resolved: no bundle provides package p.gone [2.0.0,3.0.0); package p.there 2.0.0"
                        + " (available: 1.5.0 from old) (nothing has changed)",
                "a.jar",
                jar);
        assertThat(framework.bundle("a")).isNull();
        assertThat(stateDir.resolve("bundles/a.jar")).doesNotExist();
    }

    @Test
    void rejectsDuplicateSymbolicName() throws Exception {
        install(TestJar.of("a", "1.0.0"));
        long id = framework.bundle("a").getBundleId();

        assertRefused(
                "a is already installed: bundle " + id + ", version 1.0.0 (use bundle update " + id + " to replace it)",
                "a.jar",
                TestJar.of("a", "2.0.0").bytes());
    }

    @Test
    void planListsBundlesThatRestart() throws Exception {
        install(TestJar.of("lib", "1.0.0").exporting("p;version=\"1.0.0\""));
        install(TestJar.of("user", "1.0.0").importing("p;version=\"[1,2)\""));
        install(TestJar.of("bystander", "1.0.0"));
        BundleChange change = plugins.update(
                "lib",
                "lib.jar",
                TestJar.of("lib", "1.1.0").exporting("p;version=\"1.1.0\"").bytes(),
                Plugins.START_TIMEOUT);

        assertThat(change.plan()).containsExactly("update lib from 1.0.0 to 1.1.0", "these bundles restart: user");
        change.apply();

        assertThat(framework.bundle("lib").getVersion()).hasToString("1.1.0");
        assertThat(framework.bundle("user").getState()).isEqualTo(Bundle.ACTIVE);
    }

    @Test
    void rejectsUpdateThatBreaksDependents() throws Exception {
        install(TestJar.of("lib", "1.0.0").exporting("p;version=\"1.0.0\""));
        install(TestJar.of("user", "1.0.0").importing("p;version=\"[1,2)\""));
        byte[] next =
                TestJar.of("lib", "2.0.0").exporting("p;version=\"2.0.0\"").bytes();

        assertThatThrownBy(() -> plugins.update("lib", "lib.jar", next, Plugins.START_TIMEOUT))
                .isInstanceOfSatisfying(
                        SkepException.class,
                        e -> assertThat(e.line())
                                .isEqualTo(
                                        "lib 2.0.0 no longer provides what other bundles require: user needs package p [1.0.0,2.0.0)"
                                                + " (nothing has changed)"));
        assertThat(framework.bundle("lib").getVersion()).hasToString("1.0.0");
    }

    @Test
    void rollsBackUpdateThatFailsToStart() throws Exception {
        byte[] first = TestJar.of("a", "1.0.0").exporting("p").bytes();
        plugins.install("a.jar", first, Plugins.START_TIMEOUT).apply();
        install(TestJar.of("user", "1.0.0").importing("p"));
        TestJar next = TestJar.of("a", "2.0.0").exporting("p").with("Bundle-Activator", "p.Missing");
        BundleChange change = plugins.update("a", "a.jar", next.bytes(), Plugins.START_TIMEOUT);

        assertThatThrownBy(change::apply).hasMessageStartingWith("a 2.0.0 failed to start: ");
        assertRuns("a", "1.0.0");
        assertRuns("user", "1.0.0");
        assertThat(Files.readAllBytes(stateDir.resolve("bundles/a.jar"))).isEqualTo(first);
    }

    private void assertRuns(String name, String version) {
        assertThat(framework.bundle(name).getVersion()).hasToString(version);
        assertThat(framework.bundle(name).getState()).isEqualTo(Bundle.ACTIVE);
    }

    @Test
    void rejectsUninstallOfRequiredBundle() throws Exception {
        install(TestJar.of("lib", "1.0.0").exporting("p"));
        install(TestJar.of("user", "1.0.0").importing("p"));

        assertThatThrownBy(() -> plugins.uninstall("lib"))
                .isInstanceOfSatisfying(
                        SkepException.class,
                        e -> assertThat(e.line()).startsWith("lib 1.0.0 is needed: user needs package p"));
        plugins.uninstall("user").apply();
        plugins.uninstall("lib").apply();

        assertThat(framework.bundle("lib")).isNull();
        assertThat(Files.list(stateDir.resolve("bundles"))).isEmpty();
    }

    @Test
    void protectsBuiltInBundles() throws Exception {
        framework
                .context()
                .installBundle(
                        "reference-like:x",
                        BundleFile.of("x", TestJar.of("x", "1").bytes()).stream());

        assertThatThrownBy(() -> plugins.uninstall("x")).hasMessage("x is part of Skep and cannot be uninstalled");
        assertThatThrownBy(() -> plugins.stop("0", Plugins.START_TIMEOUT))
                .hasMessageEndingWith("is the framework itself");
        assertThatThrownBy(() -> plugins.stop("no.such", Plugins.START_TIMEOUT)).hasMessage("no such bundle: no.such");
    }

    @Test
    void explainsInactiveBundle() throws Exception {
        framework
                .context()
                .installBundle(
                        "test:needy",
                        BundleFile.of(
                                "x",
                                TestJar.of("needy", "1").importing("p.gone").bytes())
                                .stream());
        install(TestJar.of("idle", "1"));
        plugins.stop("idle", Plugins.START_TIMEOUT).apply();

        assertThat(plugins.diagnose(Optional.empty()))
                .contains("needy is not resolved: no bundle provides package p.gone", "idle is stopped");
        assertThat(plugins.diagnose(Optional.of("idle"))).containsExactly("idle is stopped");
        plugins.start("idle", Plugins.START_TIMEOUT).apply();
        assertThat(plugins.diagnose(Optional.of("idle"))).isEmpty();
    }

    private void install(TestJar jar) throws InterruptedException {
        plugins.install("x.jar", jar.bytes(), Plugins.START_TIMEOUT).apply();
    }

    private void assertRefused(String line, String file, byte[] content) {
        assertThatThrownBy(() -> plugins.install(file, content, Plugins.START_TIMEOUT))
                .isInstanceOfSatisfying(
                        SkepException.class, e -> assertThat(e.line()).isEqualTo(line));
    }
}
