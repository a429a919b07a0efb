package org.skep.plugins.internal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.FutureTask;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.osgi.framework.Bundle;
import org.osgi.framework.BundleContext;
import org.osgi.framework.BundleEvent;
import org.osgi.framework.SynchronousBundleListener;
import org.skep.api.SkepException;
import org.skep.api.util.Threads;
import org.skep.daemon.SwarmBundles;
import org.skep.daemon.SwarmBundles.State;
import org.skep.plugins.BundleInfo;
import org.skep.plugins.Plugins;

/** Tests swarm plug-ins next to locally installed bundles. */
@Tag("slow")
class LocalSwarmBundlesTest {

    @TempDir
    Path stateDir;

    private PluginTestFramework framework;
    private DeployDirectory deployments;
    private LocalPlugins plugins;
    private SwarmBundles bundles;

    @BeforeEach
    void start() throws Exception {
        framework = new PluginTestFramework(stateDir);
        BundleInstaller installer = framework.installer();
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

    private static byte[] jar(String version) {
        return TestJar.of("a", version).with("Bundle-Description", "Does it").bytes();
    }

    @Test
    void namesTheBundlesThatNeedALibrary() throws Exception {
        bundles.install("one", TestJar.of("lib", "1.0.0").exporting("p").bytes());
        bundles.install("two", TestJar.of("driver", "1.0.0").importing("p").bytes());
        bundles.install(
                "three",
                TestJar.of("other", "1.0.0").importing("p;resolution:=optional").bytes());

        assertThat(bundles.dependents("lib")).containsExactly("driver");
    }

    @Test
    void installsUpdatesAndRemovesBundle() throws Exception {
        assertThat(bundles.check("a.jar", jar("1.0.0")))
                .isEqualTo(new SwarmBundles.Description("a", "1.0.0", "Does it"));
        assertThat(framework.bundle("a")).isNull();

        bundles.install("one", jar("1.0.0"));
        assertThat(bundles.present()).isEqualTo(Map.of("a", new State("one", "")));

        bundles.install("two", jar("2.0.0"));
        assertThat(bundles.present()).isEqualTo(Map.of("a", new State("two", "")));
        assertThat(framework.bundle("a").getVersion()).hasToString("2.0.0");

        bundles.remove("a");
        assertThat(bundles.present()).isEmpty();
        assertThat(framework.bundle("a")).isNull();
        assertThat(stateDir.resolve("bundles")).isEmptyDirectory();
    }

    @Test
    void rollsBackUpdateThatFailsToStart() throws Exception {
        bundles.install("one", jar("1.0.0"));
        byte[] next =
                TestJar.of("a", "2.0.0").with("Bundle-Activator", "p.Missing").bytes();

        assertThatThrownBy(() -> bundles.install("two", next)).hasMessageStartingWith("a 2.0.0 failed to start: ");
        assertThat(framework.bundle("a").getVersion()).hasToString("1.0.0");
        assertThat(bundles.present().get("a").digest())
                .as("the failed digest is reported, so that the jar is not downloaded again")
                .isEqualTo("two");
        assertThat(bundles.present().get("a").problem()).startsWith("a 2.0.0 failed to start: ");

        long before = framework.bundle("a").getLastModified();
        assertThatThrownBy(() -> bundles.install("two", next)).hasMessageStartingWith("a 2.0.0 failed to start: ");
        assertThat(framework.bundle("a").getLastModified())
                .as("the running version is not restarted")
                .isEqualTo(before);

        bundles.install("other", TestJar.of("b", "1.0.0").bytes());
        assertThat(bundles.present().get("a")).as("the failure is cleared").isEqualTo(new State("one", ""));
    }

    @Test
    void returnToTheRestoredVersionRestartsNothingAndAllowsAnotherAttempt() throws Exception {
        bundles.install("one", jar("1.0.0"));
        byte[] next =
                TestJar.of("a", "2.0.0").with("Bundle-Activator", "p.Missing").bytes();
        Throwable first = catchThrowable(() -> bundles.install("two", next));
        BundleContext running = framework.bundle("a").getBundleContext();

        bundles.install("one", jar("1.0.0"));

        assertThat(bundles.present()).isEqualTo(Map.of("a", new State("one", "")));
        assertThat(framework.bundle("a").getBundleContext()).isSameAs(running);
        assertThatThrownBy(() -> bundles.install("two", next))
                .isInstanceOf(SkepException.class)
                .isNotSameAs(first);
    }

    @Test
    void bundleStaysListedDuringTheRollbackOfABlockedStart() throws Exception {
        bundles.install("one", jar("1.0.0"));
        CompletableFuture<Void> endOfTest = new CompletableFuture<>();
        FutureTask<List<BundleInfo>> listing = new FutureTask<>(plugins::bundles);
        FutureTask<?> lookup = new FutureTask<>(() -> plugins.diagnose(Optional.of("a")));
        AtomicBoolean blocked = new AtomicBoolean();
        framework.context().addBundleListener((SynchronousBundleListener) event -> {
            if (event.getType() == BundleEvent.STARTED && !blocked.getAndSet(true)) {
                endOfTest.join();
            } else if (event.getType() == BundleEvent.UNINSTALLED && blocked.get()) {
                runUntilDoneOrWaiting(listing);
                runUntilDoneOrWaiting(lookup);
            }
        });

        try {
            assertThatThrownBy(() -> bundles.install("two", jar("2.0.0"), Plugins.START_TIMEOUT, blocked::get))
                    .hasMessageEndingWith("no longer requested");
        } finally {
            endOfTest.complete(null);
        }

        assertThat(listing.get(1, TimeUnit.MINUTES))
                .extracting(BundleInfo::name)
                .contains("a");
        assertThat(lookup).succeedsWithin(1, TimeUnit.MINUTES);
    }

    private static void runUntilDoneOrWaiting(Runnable task) {
        Thread thread = new Thread(task);
        thread.start();
        await().until(() -> thread.getState() != Thread.State.RUNNABLE);
    }

    @Test
    void anotherStartTimeoutAllowsAnotherAttempt() throws Exception {
        bundles.install("one", jar("1.0.0"));
        byte[] next =
                TestJar.of("a", "2.0.0").with("Bundle-Activator", "p.Missing").bytes();
        assertThatThrownBy(() -> bundles.install("two", next)).isInstanceOf(SkepException.class);

        bundles.allowRetry("a", Plugins.START_TIMEOUT);
        assertThat(bundles.present().get("a").digest()).isEqualTo("two");

        bundles.allowRetry("a", Plugins.START_TIMEOUT.multipliedBy(2));
        assertThat(bundles.present().get("a").digest()).isEqualTo("one");
    }

    @Test
    void retriesFailedUpdateIfNoVersionIsInstalled() throws Exception {
        bundles.install("one", jar("1.0.0"));
        byte[] next =
                TestJar.of("a", "2.0.0").with("Bundle-Activator", "p.Missing").bytes();
        Throwable first = catchThrowable(() -> bundles.install("two", next));
        assertThatThrownBy(() -> bundles.install("two", next)).isSameAs(first);

        framework.bundle("a").uninstall();

        assertThatThrownBy(() -> bundles.install("two", next))
                .isInstanceOf(SkepException.class)
                .isNotSameAs(first);
    }

    @Test
    void swarmPluginCanBeStoppedButNotChangedLocally() throws Exception {
        bundles.install("one", jar("1.0.0"));

        assertThat(plugins.bundles())
                .filteredOn(bundle -> bundle.name().equals("a"))
                .extracting(BundleInfo::origin)
                .containsExactly(BundleInfo.Origin.SWARM);
        assertThatThrownBy(() -> plugins.uninstall("a")).hasMessageContaining("a is a swarm plug-in");
        assertThatThrownBy(() -> plugins.update("a", "a.jar", jar("2.0.0"), Plugins.START_TIMEOUT))
                .hasMessageContaining("a is a swarm plug-in");

        plugins.stop("a", Plugins.START_TIMEOUT).apply();
        assertThat(bundles.present()).isEqualTo(Map.of("a", new State("one", "a is stopped")));
    }

    @Test
    void keepsLocallyInstalledBundle() throws Exception {
        // A restart during the removal of a swarm plug-in leaves its marker behind.
        new PluginFiles(stateDir).markAsSwarmPlugin("a", "");
        plugins.install("a.jar", jar("1.0.0"), Plugins.START_TIMEOUT).apply();

        assertThat(bundles.present()).isEmpty();
        assertThatThrownBy(() -> bundles.install("one", jar("2.0.0")))
                .hasMessageContaining("a is already installed on this node, but not as a swarm plug-in")
                .hasMessageContaining("version 1.0.0");
        bundles.remove("a");
        assertThat(framework.bundle("a").getVersion()).hasToString("1.0.0");
    }

    /** Replaces the file with a directory that is not empty, which even root cannot delete. */
    private void blockDeletion(Path file) {
        try {
            Files.delete(file);
            Files.createDirectories(file.resolve("entry"));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Test
    void reportsUpdateThatTheNextStartWouldUndo() throws Exception {
        Path previous = stateDir.resolve("bundles/a.previous");
        bundles.install("one", jar("1.0.0"));
        framework.context().addBundleListener((SynchronousBundleListener) event -> {
            if (event.getType() == BundleEvent.UPDATED) {
                blockDeletion(previous);
            }
        });

        assertThatThrownBy(() -> bundles.install("two", jar("2.0.0")))
                .hasMessageStartingWith(
                        "a has changed, but the next start of skepd may undo the change: cannot delete " + previous);
        assertThat(bundles.present().get("a").digest())
                .as("without a digest, the node repeats the update")
                .isEmpty();
    }

    @Test
    void failedChangeKeepsItsErrorIfThePreviousVersionCannotBeDeleted() {
        SkepException failure = SkepException.user("BUNDLE_REFUSED", "a failed to start", "");

        assertThatThrownBy(() -> new PluginFiles(stateDir).change("a", () -> {
                    blockDeletion(stateDir.resolve("bundles/a.previous"));
                    throw failure;
                }))
                .isSameAs(failure);
    }

    private static Map<String, byte[]> pair(int version, TestJar driver) {
        return new TreeMap<>(Map.of(
                "driver" + version,
                driver.importing("p;version=\"[%d,%d)\"".formatted(version, version + 1))
                        .bytes(),
                "lib" + version,
                TestJar.of("lib", version + ".0.0")
                        .exporting("p;version=" + version)
                        .bytes()));
    }

    @Test
    void changesAllBundlesOrNone() throws Exception {
        bundles.install(pair(1, TestJar.of("driver", "1.0.0")), Plugins.START_TIMEOUT, digest -> true);
        Map<String, byte[]> broken = pair(2, TestJar.of("driver", "2.0.0").with("Bundle-Activator", "p.Missing"));

        assertThatThrownBy(() -> bundles.install(broken, Plugins.START_TIMEOUT, digest -> true))
                .hasMessageStartingWith("driver 2.0.0 failed to start");
        assertThat(List.of("lib", "driver"))
                .map(framework::bundle)
                .allMatch(bundle -> bundle.getVersion().getMajor() == 1 && BundleStates.isRunning(bundle));

        bundles.install(pair(3, TestJar.of("driver", "3.0.0")), Plugins.START_TIMEOUT, digest -> true);
        assertThat(bundles.present())
                .isEqualTo(Map.of("lib", new State("lib3", ""), "driver", new State("driver3", "")));
    }

    @Test
    void refusesBundleThatWouldSeeTwoVersionsOfAPackage() {
        Map<String, byte[]> jars = Map.of(
                "old.jar",
                TestJar.of("old", "1.0.0").exporting("p;version=1,q;uses:=p").bytes(),
                "new.jar",
                TestJar.of("new", "1.0.0").exporting("p;version=2").bytes(),
                "user.jar",
                TestJar.of("user", "1.0.0").importing("q,p;version=2").bytes());

        assertThatThrownBy(() -> bundles.check(jars)).hasMessageContaining("Uses constraint violation");
        assertThat(framework.context().getBundles()).hasSize(1);
    }

    @Test
    void failedUpdateOfALibraryRestartsItsDependents() throws Exception {
        bundles.install(pair(1, TestJar.of("driver", "1.0.0")), Plugins.START_TIMEOUT, digest -> true);
        // The driver cannot run with the new version of the library.
        framework.context().addBundleListener((SynchronousBundleListener) event -> {
            if (event.getType() == BundleEvent.STARTED
                    && event.getBundle().getSymbolicName().equals("driver")
                    && framework.bundle("lib").getVersion().getMinor() == 1) {
                assertThatCode(() -> event.getBundle().stop(Bundle.STOP_TRANSIENT))
                        .doesNotThrowAnyException();
            }
        });

        assertThatThrownBy(() -> bundles.install(
                        "next",
                        TestJar.of("lib", "1.1.0").exporting("p;version=1").bytes()))
                .hasMessageStartingWith("driver 1.0.0 failed to start");

        assertThat(bundles.present()).containsEntry("driver", new State("driver1", ""));
    }

    @Test
    void dependentThatFailsInARollbackIsRetriedAndStopsNoOther() throws Exception {
        bundles.install("lib1", TestJar.of("lib", "1.0.0").exporting("p").bytes());
        for (String name : List.of("a", "b", "c")) {
            bundles.install(name, TestJar.of(name, "1.0.0").importing("p").bytes());
        }
        CompletableFuture<Void> repaired = new CompletableFuture<>();
        framework.context().addBundleListener((SynchronousBundleListener) event -> {
            if (event.getType() == BundleEvent.STARTED
                    && event.getBundle().getSymbolicName().equals("b")
                    && !repaired.isDone()) {
                assertThatCode(() -> event.getBundle().stop(Bundle.STOP_TRANSIENT))
                        .doesNotThrowAnyException();
            }
        });

        assertThatThrownBy(() -> bundles.install(
                        "lib2", TestJar.of("lib", "2.0.0").exporting("p").bytes()))
                .hasMessageStartingWith("b 1.0.0 failed to start");

        assertThat(List.of("lib", "a", "c")).map(framework::bundle).allMatch(BundleStates::isRunning);
        repaired.complete(null);
        await().atMost(1, TimeUnit.MINUTES)
                .until(() -> bundles.present().get("b").problem().isEmpty());
    }

    @Test
    void rollbackCompletesAfterADependentHasIgnoredInterrupts() throws Exception {
        byte[] library = TestJar.of("lib", "1.0.0").exporting("p").bytes();
        bundles.install("lib1", library);
        for (String name : List.of("a", "b", "c")) {
            bundles.install(name, TestJar.of(name, "1.0.0").importing("p").bytes());
        }
        CompletableFuture<Void> repaired = new CompletableFuture<>();
        BooleanSupplier blocked = blockStartOfB(repaired);

        try {
            assertThatThrownBy(() -> bundles.install(
                            "lib2", TestJar.of("lib", "2.0.0").exporting("p").bytes(), Plugins.START_TIMEOUT, blocked))
                    .hasMessageContaining("was not undone");
            assertThat(bundles.present().get("b").problem()).isEqualTo("b is still starting");
            assertThatThrownBy(() -> bundles.install("lib1", library)).hasMessageContaining("b 1.0.0 is blocked");
            await().atMost(1, TimeUnit.MINUTES)
                    .until(() -> Stream.of("a", "c").map(framework::bundle).allMatch(BundleStates::isRunning));
        } finally {
            repaired.complete(null);
        }

        await().atMost(1, TimeUnit.MINUTES).until(() -> framework.bundle("b").getState() == Bundle.ACTIVE);
        bundles.install("lib1", library);
        assertThat(framework.bundle("lib").getVersion()).hasToString("1.0.0");
    }

    /** Starts an update of a library, and returns when the start of the dependent "b" blocks. */
    private FutureTask<Void> blockedUpdate(Predicate<String> isDesired) throws Exception {
        bundles.install("lib1", TestJar.of("lib", "1.0.0").exporting("p").bytes());
        for (String name : List.of("a", "b", "c")) {
            bundles.install(name, TestJar.of(name, "1.0.0").importing("p").bytes());
        }
        Semaphore start = new Semaphore(0);
        framework.context().addBundleListener((SynchronousBundleListener) event -> {
            if (event.getType() == BundleEvent.STARTING
                    && event.getBundle().getSymbolicName().equals("b")) {
                catchThrowable(start::acquire);
            }
        });
        FutureTask<Void> update = new FutureTask<>(() -> {
            bundles.install(
                    Map.of("lib2", TestJar.of("lib", "2.0.0").exporting("p").bytes()),
                    Duration.ofMinutes(5),
                    isDesired);
            return null;
        });
        Threads.start("update", update);
        await().atMost(1, TimeUnit.MINUTES).until(start::hasQueuedThreads);
        return update;
    }

    @Test
    void stopOfABlockedDependentLetsTheUpdateComplete() throws Exception {
        FutureTask<Void> update = blockedUpdate(digest -> true);

        plugins.stop("b", Plugins.START_TIMEOUT).apply();

        assertThat(update).succeedsWithin(1, TimeUnit.MINUTES);
        assertThat(List.of("lib", "a", "c")).map(framework::bundle).allMatch(BundleStates::isRunning);
        assertThat(bundles.present().get("b").problem()).isEqualTo("b is stopped");
    }

    @Test
    void removalOfABlockedDependentLetsTheUpdateComplete() throws Exception {
        Set<String> removed = ConcurrentHashMap.newKeySet();
        FutureTask<Void> update = blockedUpdate(digest -> !removed.contains(digest));

        removed.add("b");

        assertThat(update).succeedsWithin(1, TimeUnit.MINUTES);
        bundles.remove("b");
        assertThat(bundles.present())
                .isEqualTo(Map.of("lib", new State("lib2", ""), "a", new State("a", ""), "c", new State("c", "")));
    }

    @Test
    void failedRemovalCanBeRepeated() throws Exception {
        bundles.install("lib1", TestJar.of("lib", "1.0.0").exporting("p").bytes());
        bundles.install("b", TestJar.of("b", "1.0.0").importing("p").bytes());
        CompletableFuture<Void> repaired = new CompletableFuture<>();
        BooleanSupplier blocked = blockStartOfB(repaired);
        byte[] next = TestJar.of("lib", "2.0.0").exporting("p").bytes();

        try {
            assertThatThrownBy(() -> bundles.install("lib2", next, Plugins.START_TIMEOUT, blocked))
                    .isInstanceOf(SkepException.class);
            assertThatThrownBy(() -> bundles.remove("b")).isInstanceOf(SkepException.class);
            assertThat(bundles.present()).containsKey("b");
            assertThat(stateDir.resolve("bundles/b.jar"))
                    .as("the next daemon would install the jar")
                    .doesNotExist();
        } finally {
            repaired.complete(null);
        }

        await().atMost(1, TimeUnit.MINUTES).until(() -> !BundleStates.isChanging(framework.bundle("b")));
        bundles.remove("b");
        assertThat(framework.bundle("b")).isNull();
    }

    /** The start ignores interrupts. Returns whether the start has begun. */
    private BooleanSupplier blockStartOfB(CompletableFuture<Void> repaired) {
        AtomicBoolean blocked = new AtomicBoolean();
        framework.context().addBundleListener((SynchronousBundleListener) event -> {
            if (event.getType() == BundleEvent.STARTING
                    && event.getBundle().getSymbolicName().equals("b")) {
                blocked.set(true);
                repaired.join();
                Thread.interrupted();
            }
        });
        return blocked::get;
    }
}
