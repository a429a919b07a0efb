package org.skep.plugins.internal;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.osgi.framework.Bundle;
import org.osgi.framework.BundleContext;
import org.osgi.framework.BundleException;
import org.osgi.framework.startlevel.BundleStartLevel;
import org.osgi.framework.wiring.FrameworkWiring;
import org.skep.api.SkepException;
import org.skep.plugins.Plugins;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** One change of several bundles, which is undone as a whole. The caller holds the installer's locks. */
final class BundleTransaction {

    /** The error code of a change that was not tried. */
    static final String BUSY = "BUNDLE_BUSY";

    private static final Logger LOG = LoggerFactory.getLogger(BundleTransaction.class);

    private final BundleContext context;
    private final BundleInstaller installer;
    private final BundleDiagnostics diagnostics;
    private final List<Replacement> replacements;
    private final FrameworkWiring wiring;
    private final Map<Replacement, Bundle> bundles = new LinkedHashMap<>();

    /** The working plug-ins that use the changed bundles. They restart with the same checks. */
    private final List<Bundle> dependents;

    /** Bundles that other bundles may still be wired to until the next refresh. */
    private final List<Bundle> uninstalled = new ArrayList<>();

    /** The names of the bundles that an admin has stopped or disabled, which stay stopped. */
    private final Set<String> stopped = new HashSet<>();

    /** Dependents that are about to be stopped, removed or replaced. They must neither delay nor fail the change. */
    private final Set<Bundle> excluded = ConcurrentHashMap.newKeySet();

    private final Predicate<Bundle> isObsolete;

    BundleTransaction(
            BundleContext context,
            BundleInstaller installer,
            BundleDiagnostics diagnostics,
            List<Replacement> replacements,
            Predicate<Bundle> isObsolete) {
        this.context = context;
        this.installer = installer;
        this.diagnostics = diagnostics;
        this.replacements = replacements;
        this.isObsolete = isObsolete;
        wiring = context.getBundle(0).adapt(FrameworkWiring.class);
        for (Replacement replacement : replacements) {
            if (diagnostics.findDisabled(replacement.file().name()).isPresent()) {
                stopped.add(replacement.file().name());
            }
            replacement.existing().ifPresent(bundle -> {
                bundles.put(replacement, bundle);
                if (!bundle.adapt(BundleStartLevel.class).isPersistentlyStarted() && !PluginStarter.isPending(bundle)) {
                    stopped.add(bundle.getSymbolicName());
                }
            });
        }
        dependents = wiring.getDependencyClosure(bundles.values()).stream()
                .filter(bundle -> !bundles.containsValue(bundle)
                        && BundleInstaller.isPlugin(bundle)
                        && BundleStates.isRunning(bundle)
                        && diagnostics.faults(bundle).isEmpty())
                .toList();
    }

    List<String> run(Duration timeout, BooleanSupplier cancelled) {
        requireNoneBlocked();

        DriverOwners owners = DriverOwners.installed(installer, DriverName::providedBy);
        Map<Bundle, List<DriverName>> drivers = new LinkedHashMap<>();
        affected()
                .filter(bundle -> !stopped.contains(bundle.getSymbolicName()))
                .forEach(bundle -> drivers.put(bundle, DriverName.registeredBy(bundle)));
        try {
            replace();
            startOrder()
                    .forEach(bundle -> startUnlessExcluded(
                            bundle,
                            () -> installer.startComponents(
                                    bundle, timeout, () -> cancelled.getAsBoolean() || isExcluded(bundle))));
            drivers.forEach(this::requireWorking);
            // The plan has checked only the drivers that the jars declare.
            owners.requireNoSecondOwner(List.copyOf(bundles.values()));
        } catch (SkepException e) {
            LOG.warn("Undoing a change of bundles: {}", e.getMessage(), e.getCause());
            throw BundleInstaller.undo(affected().toList(), e, () -> restore(e, timeout));
        }
        return replacements.stream()
                .flatMap(each ->
                        installer
                                .report(each.existing().isPresent() ? "updated" : "installed", bundles.get(each))
                                .stream())
                .toList();
    }

    private void requireNoneBlocked() {
        try {
            wiring.getDependencyClosure(bundles.values()).forEach(installer::requireNotBlocked);
        } catch (SkepException e) {
            replacements.forEach(each -> each.previous().restoreFile());
            throw e;
        }
    }

    private void replace() {
        List.copyOf(bundles.keySet()).stream()
                .filter(each -> PluginStarter.isPending(bundles.get(each)))
                .forEach(this::reinstallIfBlocked);
        Map<Replacement, Bundle> updated = new LinkedHashMap<>(bundles);
        List<Bundle> stopOrder = stopOrder();
        String failure =
                replacements.stream().map(each -> each.file().toString()).collect(Collectors.joining(", "))
                        + " cannot be installed";
        try {
            for (Replacement each : replacements) {
                if (each.existing().isEmpty()) {
                    bundles.put(each, context.installBundle(each.location(), each.file().stream()));
                }
            }
        } catch (BundleException e) {
            throw BundleInstaller.failure(failure, e);
        }
        installer.replace(stopOrder, failure, () -> {
            for (Map.Entry<Replacement, Bundle> each : updated.entrySet()) {
                each.getValue().update(each.getKey().file().stream());
            }
        });
    }

    private List<Bundle> startOrder() {
        wiring.resolveBundles(affected().toList());
        return affected()
                .filter(bundle -> !stopped.contains(bundle.getSymbolicName()))
                .sorted(librariesLast().reversed())
                .toList();
    }

    /** Returns whether the bundle is a dependent. May be called from any thread. */
    boolean exclude(Bundle bundle) {
        if (dependents.contains(bundle)) {
            excluded.add(bundle);
        }
        return excluded.contains(bundle);
    }

    private boolean isExcluded(Bundle bundle) {
        return excluded.contains(bundle) || (dependents.contains(bundle) && isObsolete.test(bundle) && exclude(bundle));
    }

    /** Leaves an excluded dependent to {@link PluginStarter}, because the swarm may request the dependent again. */
    private void startUnlessExcluded(Bundle bundle, Runnable start) {
        try {
            if (!isExcluded(bundle)) {
                start.run();
                return;
            }
        } catch (SkepException e) {
            if (!isExcluded(bundle)) {
                throw e;
            }
            installer.stopFailed(bundle, e);
        }
        PluginStarter.setPending(bundle);
    }

    private void requireWorking(Bundle bundle, List<DriverName> driversBefore) {
        if (uninstalled.contains(bundle) || isExcluded(bundle)) {
            return;
        }
        diagnostics.faults(bundle).stream()
                .findFirst()
                .or(() -> diagnostics
                        .drivers(bundle)
                        .findLost(driversBefore)
                        .map(driver -> "the " + driver + " is not available: "
                                + String.join("; ", diagnostics.diagnose(bundle))))
                .ifPresent(problem -> {
                    throw BundleInstaller.startFailure(bundle, problem);
                });
    }

    private void restore(SkepException failure, Duration timeout) {
        replacements.forEach(each -> each.previous().restoreFile());
        // If a bundle cannot be stopped, the others must still start again.
        affected()
                .filter(bundle -> !stopped.contains(bundle.getSymbolicName()))
                .filter(bundle -> bundle.getState() != Bundle.UNINSTALLED)
                .forEach(PluginStarter::setPending);
        stopOrder().forEach(bundle -> installer.stopFailed(bundle, failure));
        for (Replacement each : List.copyOf(bundles.keySet())) {
            if (each.existing().isEmpty()) {
                uninstalled.add(bundles.get(each));
                installer.stopAndUninstall(bundles.remove(each));
            } else if (BundleTasks.wasAborted(failure)) {
                reinstallIfBlocked(each);
            }
        }
        installer.replace(stopOrder(), "the previous version cannot be restored", () -> {
            for (Map.Entry<Replacement, Bundle> each : bundles.entrySet()) {
                each.getKey().previous().restore(each.getValue());
            }
        });
        // The previous version must not fail because a user has chosen a short timeout.
        restart(Collections.max(List.of(timeout, Plugins.START_TIMEOUT)));
    }

    /** Continues after a failure. {@link PluginStarter} retries the plug-ins that stay stopped. */
    private void restart(Duration timeout) {
        List<SkepException> failures = new ArrayList<>();
        for (Bundle bundle : startOrder()) {
            PluginStarter.setPending(bundle);
            try {
                startUnlessExcluded(bundle, () -> installer.startLocked(bundle, timeout, () -> isExcluded(bundle)));
            } catch (SkepException e) {
                failures.add(e);
            }
        }
        if (!failures.isEmpty()) {
            throw failures.get(0);
        }
    }

    private void reinstallIfBlocked(Replacement each) {
        if (installer.isBlocked(each.file().name())) {
            uninstalled.add(bundles.get(each));
            bundles.put(each, installer.reinstall(bundles.get(each), each.file()));
        }
    }

    private Stream<Bundle> affected() {
        return Stream.concat(bundles.values().stream(), dependents.stream());
    }

    private List<Bundle> stopOrder() {
        return Stream.concat(affected().sorted(librariesLast()), uninstalled.stream())
                .toList();
    }

    private Comparator<Bundle> librariesLast() {
        return Comparator.comparingInt(
                bundle -> wiring.getDependencyClosure(List.of(bundle)).size());
    }
}
