package org.skep.plugins.internal;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BooleanSupplier;
import org.osgi.framework.Bundle;
import org.osgi.framework.BundleContext;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.skep.api.SkepException;
import org.skep.api.node.NodeConfig;
import org.skep.api.node.SwarmBundles;
import org.skep.plugins.Plugins;

/** Installs swarm plug-ins in the local framework, with the same checks as {@code bundle install}. */
@Component
public final class LocalSwarmBundles implements SwarmBundles {

    private final BundleInstaller installer;
    private final BundlePlanner planner;
    private final BundleDiagnostics diagnostics;
    private final PluginFiles files;

    /**
     * Failed updates by symbolic name. Each attempt stops the running version of the plug-in, so a failed update is
     * retried only after another plug-in has been installed or removed.
     */
    private final Map<String, FailedUpdate> failedUpdates = new ConcurrentHashMap<>();

    private record FailedUpdate(String digest, Duration startTimeout, SkepException reason) {}

    @Activate
    public LocalSwarmBundles(
            BundleContext context,
            @Reference NodeConfig config,
            @Reference BundleInstaller installer,
            @Reference BundleDiagnostics diagnostics) {
        this.installer = installer;
        planner = new BundlePlanner(context, installer);
        this.diagnostics = diagnostics;
        files = new PluginFiles(config.stateDir());
    }

    /** Checks that the jar can be installed as a swarm plug-in, without installing it. */
    @Override
    public Description check(String file, byte[] jar) {
        BundleFile bundle = BundleFile.of(file, jar);
        installer.locked(() -> validate(bundle));
        return new Description(bundle.name(), bundle.version().toString(), bundle.summary());
    }

    /**
     * Checks that the file can be installed, or can update the installed plug-in.
     *
     * @return the installed bundle with the same symbolic name, if any
     */
    private Optional<Bundle> validate(BundleFile file) {
        Optional<Bundle> existing = installer.find(file.name());
        if (existing.isEmpty()) {
            planner.planInstall(file);
        } else if (files.isSwarmPlugin(existing.get())) {
            planner.planUpdate(existing.get(), file);
        } else {
            throw SkepException.state(
                    "BUNDLE_EXISTS",
                    file.name() + " is already installed on this node, but not as a swarm plug-in: bundle "
                            + existing.get().getBundleId() + ", version "
                            + existing.get().getVersion(),
                    PluginFiles.isPlugin(existing.get().getLocation())
                            ? "run \"bundle uninstall " + file.name() + "\" on the same node first"
                            : "");
        }
        return existing;
    }

    /** Returns the state of each installed swarm plug-in, by symbolic name. */
    @Override
    public Map<String, State> present() {
        Map<String, State> states = new TreeMap<>();
        for (Bundle bundle : installer.readBundles(installed -> installed)) {
            if (files.isSwarmPlugin(bundle)) {
                BundleStates.unlessUninstalled(bundle, this::state)
                        .ifPresent(state -> states.put(bundle.getSymbolicName(), state));
            }
        }
        return states;
    }

    private State state(Bundle bundle) {
        FailedUpdate update = failedUpdates.get(bundle.getSymbolicName());
        Drivers drivers = diagnostics.drivers(bundle).declared();
        if (update != null) {
            // Report the digest of the failed jar, so that the node does not download that jar again.
            return new State(update.digest(), update.reason().line(), List.of(), drivers);
        }
        return new State(
                files.digest(bundle.getSymbolicName()),
                String.join("; ", diagnostics.faults(bundle)),
                diagnostics.waiting(bundle),
                drivers);
    }

    @Override
    public void bring(String digest, byte[] jar) throws InterruptedException {
        bring(digest, jar, Plugins.START_TIMEOUT, () -> false);
    }

    /** Installs the plug-in, or updates it if another version is installed. */
    @Override
    public synchronized void bring(String digest, byte[] jar, Duration startTimeout, BooleanSupplier cancelled)
            throws InterruptedException {
        BundleFile file = BundleFile.of("the jar", jar);
        if (cancelled.getAsBoolean()) {
            throw BundleTasks.cancelled(file + " was not installed");
        }
        FailedUpdate previousFailure = failedUpdates.get(file.name());
        if (previousFailure != null
                && previousFailure.digest().equals(digest)
                && (installer.find(file.name()).isPresent() || installer.isBlocked(file.name()))) {
            throw previousFailure.reason();
        }
        Optional<Bundle> existing = installer.locked(() -> validate(file));
        if (existing.filter(BundleStates::isRunning).isPresent()
                && files.digest(file.name()).equals(digest)) {
            // The swarm has rolled back an update that this node had already undone.
            failedUpdates.remove(file.name());
            return;
        }
        files.change(file.name(), () -> {
            replace(existing, file, digest, startTimeout, cancelled);
            return file;
        });
        // Record the digest only when the launcher can no longer restore the previous jar.
        files.markAsSwarmPlugin(file.name(), digest);
    }

    private void replace(
            Optional<Bundle> existing, BundleFile file, String digest, Duration startTimeout, BooleanSupplier cancelled)
            throws InterruptedException {
        PreviousVersion previous = files.saveSwarmPlugin(file);
        if (existing.isPresent()) {
            try {
                installer.update(existing.get(), file, previous, startTimeout, cancelled);
            } catch (SkepException e) {
                recordFailure(file.name(), new FailedUpdate(digest, startTimeout, e));
                throw e;
            }
        } else {
            try {
                installer.install(file, PluginFiles.location(file.name()), startTimeout, cancelled);
            } catch (SkepException e) {
                files.delete(file.name());
                // Each further attempt would block another thread.
                if (installer.isBlocked(file.name())) {
                    recordFailure(file.name(), new FailedUpdate(digest, startTimeout, e));
                }
                throw e;
            }
        }
        failedUpdates.clear();
    }

    /** A cancelled version has not failed, so the swarm may request that version again. */
    private void recordFailure(String name, FailedUpdate update) {
        if (!update.reason().code().equals(BundleTasks.CANCELLED)) {
            failedUpdates.put(name, update);
        }
    }

    @Override
    public void allowRetry(String name, Duration startTimeout) {
        failedUpdates.computeIfPresent(
                name, (key, failed) -> failed.startTimeout().equals(startTimeout) ? failed : null);
    }

    @Override
    public Set<String> dependents(String name) {
        return installer.find(name).map(planner::dependents).orElse(Set.of());
    }

    @Override
    public void remove(String name) throws InterruptedException {
        Optional<Bundle> existing = installer.find(name).filter(files::isSwarmPlugin);
        if (existing.isPresent()) {
            planner.planUninstall(existing.get());
            files.delete(name);
            installer.uninstall(existing.get());
            failedUpdates.clear();
        }
    }
}
