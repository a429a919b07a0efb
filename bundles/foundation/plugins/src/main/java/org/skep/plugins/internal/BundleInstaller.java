package org.skep.plugins.internal;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.osgi.framework.Bundle;
import org.osgi.framework.BundleContext;
import org.osgi.framework.BundleException;
import org.osgi.framework.ServiceRegistration;
import org.osgi.framework.hooks.service.EventListenerHook;
import org.osgi.framework.hooks.weaving.WeavingHook;
import org.osgi.framework.startlevel.BundleStartLevel;
import org.osgi.framework.wiring.FrameworkWiring;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Deactivate;
import org.osgi.service.component.annotations.Reference;
import org.skep.api.SkepException;
import org.skep.plugins.Plugins;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Installs, updates and uninstalls bundles. This is the only class that refreshes bundles, which restarts their
 * dependents. {@link BundlePlanner} lists the restarts in advance.
 */
@Component(service = BundleInstaller.class, immediate = true)
public final class BundleInstaller {

    private static final Logger LOG = LoggerFactory.getLogger(BundleInstaller.class);
    private static final long REFRESH_TIMEOUT_SECONDS = 60;

    private static final Duration STOP_TIMEOUT = Duration.ofSeconds(30);

    private static final Duration FRAMEWORK_START_TIMEOUT = Duration.ofMinutes(2);
    private static final Duration FRAMEWORK_POLL_INTERVAL = Duration.ofMillis(50);
    private static final Duration GRACE_PERIOD = Duration.ofSeconds(3);

    /** The stop of a version that is blocked in its start would only wait for the blocked constructor. */
    private static final Duration BLOCKED_STOP_TIMEOUT = Duration.ofMillis(500);

    /**
     * Separates dry runs from changes of the installed bundles. A change releases this lock while a bundle starts, so
     * that the replacement of a blocked version can be checked. Changes exclude each other with this object's monitor.
     */
    private final Lock bundlesLock = new ReentrantLock();

    /** Hides the moment in which a rollback has uninstalled a bundle, and has not yet installed the bundle again. */
    private final Object reinstallLock = new Object();

    private final BundleTasks tasks = new BundleTasks();
    private final PluginStarter starter = new PluginStarter(this);
    private final BundleContext context;
    private final FrameworkWiring wiring;
    private final BundleDiagnostics diagnostics;
    private volatile BundleTransaction transaction;
    private Optional<ServiceRegistration<WeavingHook>> weaver = Optional.empty();

    @Activate
    public BundleInstaller(BundleContext context, @Reference BundleDiagnostics diagnostics) {
        this.context = context;
        this.diagnostics = diagnostics;
        wiring = context.getBundle(0).adapt(FrameworkWiring.class);
    }

    @Activate
    void startPlugins() {
        weaver = Optional.of(context.registerService(WeavingHook.class, new ContextLoaderWeaver(), null));
        starter.start();
    }

    @Deactivate
    void close() throws InterruptedException {
        starter.close();
        weaver.ifPresent(ServiceRegistration::unregister);
    }

    static boolean isPlugin(Bundle bundle) {
        return PluginFiles.isPlugin(bundle.getLocation()) || DeployDirectory.isDeployed(bundle.getLocation());
    }

    /** Installs and starts the bundle. If the bundle or one of its components fails, uninstalls the bundle again. */
    List<String> install(BundleFile file, String location, Duration timeout, BooleanSupplier cancelled)
            throws InterruptedException {
        return change(
                List.of(new Replacement(file, location, Optional.empty(), PreviousVersion.UNAVAILABLE)),
                timeout,
                cancelled,
                dependent -> false);
    }

    /** Updates a bundle. Rolls back if the new version or one of its components fails or blocks. */
    synchronized List<String> update(
            Bundle bundle, BundleFile file, PreviousVersion previous, Duration timeout, BooleanSupplier cancelled)
            throws InterruptedException {
        if (restartsInstaller(bundle)) {
            awaitFrameworkStart();
            return locked(() -> updateOwnDependency(bundle, file, previous));
        }
        return change(
                List.of(new Replacement(file, bundle.getLocation(), Optional.of(bundle), previous)),
                timeout,
                cancelled,
                dependent -> false);
    }

    /**
     * Installs and updates bundles in one step. If a bundle fails or blocks, restores all bundles.
     *
     * @param isObsolete whether a dependent is about to be removed or replaced
     */
    synchronized List<String> change(
            List<Replacement> replacements, Duration timeout, BooleanSupplier cancelled, Predicate<Bundle> isObsolete)
            throws InterruptedException {
        awaitFrameworkStart();
        try {
            for (Bundle affected : wiring.getDependencyClosure(replacements.stream()
                    .flatMap(each -> each.existing().stream())
                    .toList())) {
                starter.cancel(affected);
            }
            return locked(() -> {
                transaction = new BundleTransaction(context, this, diagnostics, replacements, isObsolete);
                return transaction.run(timeout, cancelled);
            });
        } finally {
            transaction = null;
            starter.resume();
        }
    }

    /** While the daemon starts, the framework only queues the start of a bundle, so the result could not be checked. */
    void awaitFrameworkStart() throws InterruptedException {
        long start = System.nanoTime();
        while (context.getBundle(0).getState() == Bundle.STARTING
                && System.nanoTime() - start < FRAMEWORK_START_TIMEOUT.toNanos()) {
            Thread.sleep(FRAMEWORK_POLL_INTERVAL.toMillis());
        }
    }

    /** Leaves the bundles stopped, because a refresh would start them on the framework's thread, without a timeout. */
    void replace(List<Bundle> bundles, String failure, BundleTasks.Step replacement) {
        if (bundles.isEmpty()) {
            return;
        }
        bundles.forEach(bundle -> stopTemporarily(bundle, STOP_TIMEOUT));
        tasks.run(
                bundles.get(0).getSymbolicName(),
                failure,
                Duration.ofSeconds(2 * REFRESH_TIMEOUT_SECONDS),
                GRACE_PERIOD,
                () -> {
                    replacement.run();
                    refresh(bundles, false);
                });
    }

    /**
     * Installs a stopped bundle again, with a new ID. While a start is blocked, the component runtime keeps the names of
     * the components reserved for the old ID.
     */
    Bundle reinstall(Bundle bundle, BundleFile file) {
        String location = bundle.getLocation();
        int startLevel = bundle.adapt(BundleStartLevel.class).getStartLevel();
        synchronized (reinstallLock) {
            stopAndUninstall(bundle);

            try {
                Bundle installed = context.installBundle(location, file.stream());
                installed.adapt(BundleStartLevel.class).setStartLevel(startLevel);
                return installed;
            } catch (BundleException e) {
                throw failure("the previous version cannot be restored", e);
            }
        }
    }

    /** Applies the reader to each installed bundle. A bundle that is being rolled back counts as installed. */
    <T> List<T> readBundles(Function<Bundle, T> reader) {
        synchronized (reinstallLock) {
            return Stream.of(context.getBundles())
                    .flatMap(bundle -> BundleStates.unlessUninstalled(bundle, reader).stream())
                    .toList();
        }
    }

    Optional<Bundle> find(String name) {
        return readBundles(bundle -> bundle).stream()
                .filter(bundle -> name.equals(bundle.getSymbolicName()))
                .findFirst();
    }

    void stopAndUninstall(Bundle bundle) {
        stopTemporarily(bundle, STOP_TIMEOUT);
        try {
            bundle.uninstall();
        } catch (BundleException e) {
            throw failure(name(bundle) + " cannot be uninstalled", e);
        }
    }

    void stopFailed(Bundle bundle, SkepException failure) {
        stopTemporarily(bundle, BundleTasks.wasAborted(failure) ? BLOCKED_STOP_TIMEOUT : STOP_TIMEOUT);
    }

    /** A bundle that throws an exception, or that stops only after an interrupt, must still be replaceable. */
    private void stopTemporarily(Bundle bundle, Duration timeout) {
        if (BundleStates.isStopped(bundle) || bundle.getState() == Bundle.UNINSTALLED) {
            return;
        }
        try {
            tasks.run(
                    bundle.getSymbolicName(),
                    name(bundle) + " failed to stop",
                    timeout,
                    STOP_TIMEOUT,
                    () -> bundle.stop(Bundle.STOP_TRANSIENT));
        } catch (SkepException e) {
            if (!BundleStates.isStopped(bundle)) {
                throw e;
            }
            LOG.warn("{}; continuing", e.getMessage());
        }
    }

    /** The components cannot be checked, because the update also stops this installer. */
    private List<String> updateOwnDependency(Bundle bundle, BundleFile file, PreviousVersion previous)
            throws InterruptedException {
        try {
            bundle.update(file.stream());
        } catch (BundleException e) {
            throw undo(
                    List.of(bundle),
                    failure(file + " failed to start", e),
                    () -> tasks.run(
                            file.name(),
                            "the previous version cannot be restored",
                            Plugins.START_TIMEOUT,
                            GRACE_PERIOD,
                            () -> {
                                previous.restoreFile();
                                previous.restore(bundle);
                                bundle.start(Bundle.START_ACTIVATION_POLICY);
                            }));
        } finally {
            refresh(List.of(bundle), true);
        }
        return List.of("updated " + file);
    }

    /**
     * Starts the bundle, and activates each component that this node can run. The caller holds {@link #bundlesLock}.
     */
    void startComponents(Bundle bundle, Duration timeout, BooleanSupplier cancelled) {
        String failure = name(bundle) + " failed to start";
        ServiceActivator activator = new ServiceActivator(bundle, diagnostics);
        // Skep's own components rely on late activation to avoid cycles.
        Optional<ServiceRegistration<?>> hook = isPlugin(bundle)
                ? Optional.of(context.registerService(EventListenerHook.class, activator, null))
                : Optional.empty();
        diagnostics.setStarting(bundle, true);
        // Without the lock, the start could wire the bundle to the candidate of a dry run.
        wiring.resolveBundles(List.of(bundle));
        bundlesLock.unlock();
        try {
            tasks.run(bundle.getSymbolicName(), failure, timeout, GRACE_PERIOD, cancelled, () -> {
                bundle.start(Bundle.START_ACTIVATION_POLICY | Bundle.START_TRANSIENT);
                activator.finish();
            });
        } finally {
            activator.abandon();
            bundlesLock.lock();
            diagnostics.setStarting(bundle, false);
            hook.ifPresent(ServiceRegistration::unregister);
        }
        List<String> faults = diagnostics.faults(bundle);
        BundleDrivers declared = diagnostics.drivers(bundle);
        Optional<String> problem = Stream.concat(faults.stream(), activator.problems().stream())
                .findFirst()
                .or(() -> diagnostics.findUnloadedComponents(bundle))
                .or(declared::findUnnamed);
        // The next daemon repeats a persistent start without a timeout, so a start that may block stays transient.
        if (problem.isEmpty() || !tasks.isBlocked(bundle.getSymbolicName())) {
            tasks.run(
                    bundle.getSymbolicName(),
                    failure,
                    STOP_TIMEOUT,
                    GRACE_PERIOD,
                    () -> bundle.start(Bundle.START_ACTIVATION_POLICY));
            if (BundleStates.isRunning(bundle)) {
                PluginStarter.clearPending(bundle);
            }
        }
        if (problem.isPresent()) {
            throw startFailure(bundle, problem.get());
        }
    }

    static SkepException startFailure(Bundle bundle, String problem) {
        return SkepException.external(
                "BUNDLE_REFUSED",
                name(bundle) + " failed to start: " + problem.replace(" failed to start: ", ": "),
                "",
                null);
    }

    /** Runs the step that undoes a failed change. Returns the failure, or a new failure if the step fails too. */
    static SkepException undo(List<Bundle> bundles, SkepException failure, Runnable step) {
        try {
            step.run();
            return failure;
        } catch (SkepException e) {
            String hint = bundles.stream().anyMatch(BundleStates::isChanging)
                    ? "restart skepd on that node"
                    : "install a version that starts";
            return new SkepException(
                    failure.kind(),
                    failure.code(),
                    failure.getMessage() + "; the change was not undone: " + e.getMessage(),
                    hint,
                    failure);
        }
    }

    /** Returns whether a thread is still blocked in the code of some version of the bundle. */
    boolean isBlocked(String name) {
        return tasks.isBlocked(name);
    }

    /** The framework can neither stop nor refresh a bundle while the bundle's activator runs. */
    void requireNotBlocked(Bundle bundle) {
        if (BundleStates.isChanging(bundle) && isBlocked(bundle.getSymbolicName())) {
            throw SkepException.state(
                    BundleTransaction.BUSY,
                    name(bundle) + " is blocked, and ignores interrupts",
                    "wait until it continues, or restart skepd on that node");
        }
    }

    synchronized List<String> uninstall(Bundle bundle) throws InterruptedException {
        starter.cancel(bundle);
        return locked(() -> {
            requireNotBlocked(bundle);
            String name = name(bundle);
            boolean restartsInstaller = restartsInstaller(bundle);
            stopAndUninstall(bundle);
            refresh(List.of(bundle), restartsInstaller);
            return List.of("uninstalled " + name);
        });
    }

    /** Fails if a component fails. The bundle then stays started, because its other components may work. */
    List<String> start(Bundle bundle, Duration timeout) throws InterruptedException {
        starter.cancel(bundle);
        try {
            return start(bundle, timeout, () -> false);
        } finally {
            starter.resume();
        }
    }

    List<String> start(Bundle bundle, Duration timeout, BooleanSupplier cancelled) {
        return locked(() -> startLocked(bundle, timeout, cancelled));
    }

    List<String> startLocked(Bundle bundle, Duration timeout, BooleanSupplier cancelled) {
        try {
            startComponents(bundle, timeout, cancelled);
        } catch (SkepException e) {
            // A bundle whose start is blocked must not look active.
            throw BundleTasks.wasAborted(e) ? undo(List.of(bundle), e, () -> stopFailed(bundle, e)) : e;
        }
        return report("started", bundle);
    }

    List<String> stop(Bundle bundle, Duration timeout) throws InterruptedException {
        BundleTransaction current = transaction;
        return current != null && current.exclude(bundle)
                ? exclusively(() -> stopNow(bundle, timeout))
                : stopNow(bundle, timeout);
    }

    private List<String> stopNow(Bundle bundle, Duration timeout) throws InterruptedException {
        starter.cancel(bundle);
        PluginStarter.clearPending(bundle);
        tasks.run(bundle.getSymbolicName(), name(bundle) + " failed to stop", timeout, GRACE_PERIOD, bundle::stop);
        return List.of("stopped " + name(bundle));
    }

    /** Calls the bundle's code, which must not block the caller. */
    void call(Bundle bundle, String failure, BundleTasks.Step step) {
        tasks.run(bundle.getSymbolicName(), name(bundle) + " " + failure, STOP_TIMEOUT, GRACE_PERIOD, step);
    }

    interface Action<T, E extends Exception> {
        T run() throws E;
    }

    /** Runs a change, together with the change of its files, after all earlier changes have ended. */
    synchronized <T> T exclusively(Action<T, InterruptedException> change) throws InterruptedException {
        return change.run();
    }

    /** Runs the action while no other thread installs, replaces or uninstalls a bundle. */
    <T, E extends Exception> T locked(Action<T, E> action) throws E {
        bundlesLock.lock();
        try {
            return action.run();
        } finally {
            bundlesLock.unlock();
        }
    }

    /** Returns whether refreshing the bundle also restarts this installer and its callers. */
    boolean restartsInstaller(Bundle bundle) {
        return bundle.equals(context.getBundle())
                || new BundleDependents(wiring).findWiredDependents(bundle).contains(context.getBundle());
    }

    private void refresh(List<Bundle> bundles, boolean restartsInstaller) throws InterruptedException {
        CountDownLatch done = new CountDownLatch(1);
        wiring.refreshBundles(bundles, event -> done.countDown());
        // Do not wait if the refresh restarts this installer.
        if (!restartsInstaller && !done.await(REFRESH_TIMEOUT_SECONDS, TimeUnit.SECONDS)) {
            throw SkepException.state(
                    "BUNDLE_SLOW",
                    "the bundles that depend on " + BundleDependents.names(bundles) + " have not restarted after "
                            + REFRESH_TIMEOUT_SECONDS + " seconds",
                    "run 'bundle diag' for details");
        }
    }

    List<String> report(String action, Bundle bundle) {
        List<String> report = new ArrayList<>();
        report.add(action + " " + name(bundle) + " as bundle " + bundle.getBundleId());
        report.addAll(diagnostics.diagnose(bundle));
        return report;
    }

    static String name(Bundle bundle) {
        return bundle.getSymbolicName() + " " + bundle.getVersion();
    }

    static SkepException failure(String message, Throwable e) {
        Throwable cause = e.getCause() == null ? e : e.getCause();
        String reason = String.valueOf(cause instanceof LinkageError ? cause : cause.getMessage())
                .lines()
                .findFirst()
                .orElse("");
        return SkepException.external("BUNDLE_REFUSED", message + ": " + reason, "", e);
    }
}
