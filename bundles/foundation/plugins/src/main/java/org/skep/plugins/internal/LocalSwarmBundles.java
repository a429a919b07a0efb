package org.skep.plugins.internal;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import org.osgi.framework.Bundle;
import org.osgi.framework.BundleContext;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.skep.api.SkepException;
import org.skep.api.node.Departure;
import org.skep.api.node.NodeConfig;
import org.skep.daemon.DisabledBundles;
import org.skep.daemon.SwarmBundles;
import org.skep.plugins.Plugins;

/** Installs swarm plug-ins in the local framework, with the same checks as {@code bundle install}. */
// The ranking delays the departure until the agent has removed the swarm's plug-ins.
@Component(property = "service.ranking:Integer=2000")
public final class LocalSwarmBundles implements SwarmBundles, Departure {

    private final BundleInstaller installer;
    private final BundlePlanner planner;
    private final BundleDiagnostics diagnostics;
    private final PluginFiles files;
    private final PluginSwitch pluginSwitch;

    /**
     * Failed updates by symbolic name. Each attempt stops the running version of the plug-in, so a failed update is
     * retried only after another plug-in has been installed or removed.
     */
    private final Map<String, FailedUpdate> failedUpdates = new ConcurrentHashMap<>();

    /** @param attempt the digests of all jars that were tried together */
    private record FailedUpdate(String digest, Set<String> attempt, Duration startTimeout, SkepException reason) {}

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
        pluginSwitch = new PluginSwitch(context, installer, DisabledBundles.of(config));
    }

    /** Checks that the jar can be installed as a swarm plug-in, without installing it. */
    @Override
    public Description check(String file, byte[] jar) {
        return check(Map.of(file, jar)).get(0);
    }

    @Override
    public List<Description> check(Map<String, byte[]> jars) {
        List<BundleFile> all = jars.entrySet().stream()
                .map(jar -> BundleFile.of(jar.getKey(), jar.getValue()))
                .toList();
        validate(all);
        return all.stream()
                .map(file -> new Description(file.name(), file.version().toString(), file.summary()))
                .toList();
    }

    /** Returns the drivers that the files drop. */
    private List<DriverName> validate(Collection<BundleFile> all) {
        return installer.locked(() -> planner.requireInstallable(
                all, all.stream().flatMap(file -> findReplaced(file).stream()).toList()));
    }

    private Optional<Bundle> findReplaced(BundleFile file) {
        Optional<Bundle> existing = installer.find(file.name());
        if (existing.isPresent() && !files.isSwarmPlugin(existing.get())) {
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
    public void install(String digest, byte[] jar) throws InterruptedException {
        install(digest, jar, Plugins.START_TIMEOUT, () -> false);
    }

    /** Installs the plug-in, or updates it if another version is installed. */
    @Override
    public void install(String digest, byte[] jar, Duration startTimeout, BooleanSupplier cancelled)
            throws InterruptedException {
        install(Map.of(digest, jar), startTimeout, each -> !each.equals(digest) || !cancelled.getAsBoolean());
    }

    @Override
    public synchronized void install(Map<String, byte[]> jars, Duration startTimeout, Predicate<String> isDesired)
            throws InterruptedException {
        BooleanSupplier cancelled = () -> !jars.keySet().stream().allMatch(isDesired);
        if (cancelled.getAsBoolean()) {
            throw BundleTasks.cancelled("the plug-in was not installed");
        }
        Map<BundleFile, String> digests = new LinkedHashMap<>();
        jars.forEach((digest, jar) -> {
            BundleFile file = BundleFile.of("the jar", jar);
            // A failure to undo an update can leave the right jar stopped.
            boolean usable = installer
                    .find(file.name())
                    .filter(bundle -> BundleStates.isRunning(bundle) || !failedUpdates.containsKey(file.name()))
                    .isPresent();
            if (usable && files.digest(file.name()).equals(digest)) {
                // The swarm may have rolled back an update that this node had already undone.
                failedUpdates.remove(file.name());
            } else {
                digests.put(file, digest);
            }
        });
        if (digests.isEmpty()) {
            return;
        }
        List<String> names = digests.keySet().stream().map(BundleFile::name).toList();
        FailedUpdate failure = failedUpdates.get(names.get(0));
        if (failure != null && failure.attempt().equals(Set.copyOf(digests.values())) && isRetryHarmful(names)) {
            throw failure.reason();
        }
        planner.requireUnused(validate(digests.keySet()));
        files.change(names, () -> {
            replace(
                    digests,
                    startTimeout,
                    cancelled,
                    bundle -> files.isSwarmPlugin(bundle) && !isDesired.test(files.digest(bundle.getSymbolicName())));
            return null;
        });
        // Record the digests only when the launcher can no longer restore the previous jars.
        digests.forEach((file, digest) -> files.markAsSwarmPlugin(file.name(), digest));
    }

    /** Each attempt stops a running version, or blocks another thread. */
    private boolean isRetryHarmful(List<String> names) {
        return names.stream().anyMatch(name -> installer.find(name).isPresent() || installer.isBlocked(name));
    }

    private void replace(
            Map<BundleFile, String> digests,
            Duration startTimeout,
            BooleanSupplier cancelled,
            Predicate<Bundle> isObsolete)
            throws InterruptedException {
        List<Replacement> replacements = new ArrayList<>();
        try {
            for (BundleFile file : digests.keySet()) {
                replacements.add(new Replacement(
                        file,
                        PluginFiles.location(file.name()),
                        installer.locked(() -> findReplaced(file)),
                        files.saveSwarmPlugin(file)));
            }
            installer.change(replacements, startTimeout, cancelled, isObsolete);
        } catch (SkepException e) {
            for (Replacement replacement : replacements) {
                if (replacement.existing().isEmpty()) {
                    files.delete(replacement.file().name());
                } else if (replacements.size() < digests.size()) {
                    replacement.previous().restoreFile();
                }
            }
            // A jar that could not be stored has not been tried.
            if (replacements.size() == digests.size()) {
                digests.forEach((file, digest) -> recordFailure(
                        file.name(), new FailedUpdate(digest, Set.copyOf(digests.values()), startTimeout, e)));
            }
            throw e;
        }
        failedUpdates.clear();
    }

    /** A cancelled or untried version has not failed, so the swarm may request that version again. */
    private void recordFailure(String name, FailedUpdate update) {
        if (!Set.of(BundleTasks.CANCELLED, BundleTransaction.BUSY)
                .contains(update.reason().code())) {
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
            files.beginRemoval(name);
            installer.uninstall(existing.get());
            files.delete(name);
            failedUpdates.clear();
        }
    }

    @Override
    public Map<String, String> disable(Map<String, String> names) throws InterruptedException {
        return pluginSwitch.disable(names);
    }

    @Override
    public Map<String, String> enableExcept(Set<String> bundles) throws InterruptedException {
        return pluginSwitch.enableExcept(bundles);
    }

    @Override
    public void depart() throws InterruptedException {
        enableExcept(Set.of());
    }
}
