package org.skep.plugins.internal;

import static org.skep.plugins.internal.BundleInstaller.failure;
import static org.skep.plugins.internal.BundleInstaller.name;

import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.osgi.framework.Bundle;
import org.osgi.framework.BundleContext;
import org.osgi.framework.BundleException;
import org.osgi.framework.wiring.FrameworkWiring;
import org.osgi.service.resolver.ResolutionException;
import org.osgi.util.tracker.ServiceTracker;
import org.skep.api.ErrorCodes;
import org.skep.api.SkepException;
import org.skep.daemon.DriverUsageSource;

/** Checks a change of a bundle without making the change, and lists the effects on other bundles. */
final class BundlePlanner {

    private static final String CANDIDATE_PREFIX = "trial:";

    private final BundleContext context;
    private final FrameworkWiring wiring;
    private final BundleInstaller installer;

    BundlePlanner(BundleContext context, BundleInstaller installer) {
        this.context = context;
        this.installer = installer;
        wiring = context.getBundle(0).adapt(FrameworkWiring.class);
    }

    /** Checks that the bundle can be resolved, and returns the installation plan. */
    List<String> planInstall(BundleFile file) {
        for (Bundle bundle : context.getBundles()) {
            if (file.name().equals(bundle.getSymbolicName())) {
                throw SkepException.state(
                        "BUNDLE_EXISTS",
                        file.name() + " is already installed: bundle " + bundle.getBundleId() + ", version "
                                + bundle.getVersion(),
                        "use bundle update " + bundle.getBundleId() + " to replace it");
            }
        }
        requireInstallable(List.of(file), List.of());
        return List.of("install " + file + ": nothing else restarts");
    }

    /** Checks that the new version can be resolved, and returns the update plan with its effect on other bundles. */
    List<String> planUpdate(Bundle bundle, BundleFile file) {
        if (!file.name().equals(bundle.getSymbolicName())) {
            throw SkepException.user(
                    "BUNDLE_OTHER",
                    file.file() + " is " + file + ", not a version of " + bundle.getSymbolicName(),
                    "use bundle install for a new bundle");
        }
        requireUnused(requireInstallable(List.of(file), List.of(bundle)));
        List<String> plan = new ArrayList<>();
        plan.add("update " + bundle.getSymbolicName() + " from " + bundle.getVersion() + " to " + file.version());
        plan.addAll(effects(bundle, new BundleDependents(wiring)));
        return plan;
    }

    List<String> planStop(Bundle bundle) {
        List<String> plan = new ArrayList<>();
        plan.add("stop " + name(bundle));
        plan.addAll(describeServiceUsers(bundle));
        return plan;
    }

    Set<String> dependents(Bundle bundle) {
        return new BundleDependents(wiring)
                .findBrokenWires(List.of(bundle))
                .map(wire -> wire.getRequirer().getSymbolicName())
                .collect(Collectors.toSet());
    }

    List<String> planUninstall(Bundle bundle) {
        Set<String> broken = new BundleDependents(wiring).findBrokenRequirements(List.of(bundle));
        if (!broken.isEmpty()) {
            throw SkepException.state(
                    "BUNDLE_NEEDED",
                    name(bundle) + " is needed: " + String.join("; ", broken),
                    "uninstall the dependent bundles first");
        }
        List<String> plan = new ArrayList<>();
        plan.add("uninstall " + name(bundle));
        plan.addAll(describeServiceUsers(bundle));
        return plan;
    }

    /**
     * Checks that the files, and the dependents of the replaced bundles, can be resolved together, and that no
     * driver gets a second owner. The files are installed temporarily, but neither resolved nor started.
     *
     * @return the drivers of the replaced bundles that the files lack
     */
    List<DriverName> requireInstallable(Collection<BundleFile> files, List<Bundle> replaced) {
        return installer.locked(() -> {
            List<Bundle> candidates = new ArrayList<>();
            try {
                for (BundleFile file : files) {
                    Bundle candidate = installCandidate(file);
                    if (candidates.contains(candidate)) {
                        throw SkepException.user(
                                "BUNDLE_EXISTS", "two files contain the bundle " + file.name(), "omit one file");
                    }
                    candidates.add(candidate);
                }
                DriverOwners.installed(installer, DriverName::providedBy).requireNoSecondOwner(candidates);
                new TrialResolution(context, candidates, replaced).resolve();
                List<DriverName> kept = declaredDrivers(candidates).toList();
                return declaredDrivers(replaced)
                        .filter(driver -> !kept.contains(driver))
                        .toList();
            } catch (ResolutionException e) {
                throw explain(e, candidates, replaced);
            } finally {
                candidates.forEach(BundlePlanner::remove);
            }
        });
    }

    private static Stream<DriverName> declaredDrivers(List<Bundle> bundles) {
        return bundles.stream().flatMap(bundle -> DriverName.declaredBy(bundle).stream());
    }

    /** Checks that no service uses a driver that an update drops. */
    void requireUnused(List<DriverName> dropped) {
        for (DriverName driver : dropped) {
            Set<String> users = findUsers(driver);
            if (!users.isEmpty()) {
                throw SkepException.state(
                        ErrorCodes.IN_USE,
                        "the new version lacks the " + driver + ", which is used by "
                                + (users.size() == 1 ? "service " : "services ") + String.join(", ", users),
                        "keep the driver in the new version, or change those services first");
            }
        }
    }

    private Set<String> findUsers(DriverName driver) {
        Set<String> users = new TreeSet<>();
        ServiceTracker<DriverUsageSource, DriverUsageSource> sources =
                new ServiceTracker<>(context, DriverUsageSource.class, null);
        sources.open();
        try {
            sources.getTracked().values().forEach(source -> users.addAll(source.services(driver.toDrivers())));
        } finally {
            sources.close();
        }
        return users;
    }

    static boolean isCandidate(Bundle bundle) {
        return bundle.getLocation().startsWith(CANDIDATE_PREFIX);
    }

    private Bundle installCandidate(BundleFile file) {

        try {
            return context.installBundle(CANDIDATE_PREFIX + file.name(), file.stream());
        } catch (BundleException e) {
            throw failure("cannot install " + file.file(), e);
        }
    }

    /** The resolver's own message has only the first cause, as an LDAP filter. */
    private SkepException explain(ResolutionException failure, List<Bundle> candidates, List<Bundle> replaced) {
        BundleRequirements requirements = new BundleRequirements(wiring, other -> !replaced.contains(other));
        for (Bundle candidate : candidates) {
            List<String> missing = requirements.missing(candidate);
            if (!missing.isEmpty()) {
                return SkepException.state(
                        "BUNDLE_UNRESOLVED",
                        name(candidate) + " cannot be resolved: no bundle provides " + String.join("; ", missing),
                        "nothing has changed");
            }
        }
        String names = candidates.stream().map(BundleInstaller::name).collect(Collectors.joining(", "));
        Set<String> broken = new BundleDependents(wiring).findBrokenRequirements(replaced);
        return broken.isEmpty()
                ? SkepException.state(
                        "BUNDLE_UNRESOLVED",
                        names + " cannot be resolved: "
                                + failure.getMessage().lines().findFirst().orElse(""),
                        "nothing has changed")
                : SkepException.state(
                        "BUNDLE_NEEDED",
                        names + " no longer provides what other bundles require: " + String.join("; ", broken),
                        "nothing has changed");
    }

    private static void remove(Bundle candidate) {
        try {
            candidate.uninstall();
        } catch (BundleException e) {
            throw failure(candidate.getSymbolicName() + " cannot be removed after the check", e);
        }
    }

    private List<String> effects(Bundle bundle, BundleDependents dependents) {
        List<Bundle> restarting = dependents.findWiredDependents(bundle);
        List<String> effects = new ArrayList<>();
        effects.add(
                restarting.isEmpty()
                        ? "nothing else restarts"
                        : "these bundles restart: " + BundleDependents.names(restarting));
        effects.addAll(describeServiceUsers(bundle));
        if (installer.restartsInstaller(bundle)) {
            effects.add("the shell also restarts: this session may end");
        }
        return effects;
    }

    private static List<String> describeServiceUsers(Bundle bundle) {
        Set<String> users = BundleDependents.findServiceConsumers(bundle);
        return users.isEmpty() ? List.of() : List.of("its services are in use by: " + String.join(", ", users));
    }
}
