package org.skep.plugins.internal;

import static org.skep.plugins.internal.BundleInstaller.failure;
import static org.skep.plugins.internal.BundleInstaller.name;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.osgi.framework.Bundle;
import org.osgi.framework.BundleContext;
import org.osgi.framework.BundleException;
import org.osgi.framework.wiring.BundleRevision;
import org.osgi.framework.wiring.FrameworkWiring;
import org.skep.api.SkepException;

/** Checks a change of a bundle without making the change, and lists the effects on other bundles. */
final class BundlePlanner {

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
        return dryRun(file, Optional.empty(), candidate -> List.of("install " + file + ": nothing else restarts"));
    }

    /** Checks that the new version can be resolved, and returns the update plan with its effect on other bundles. */
    List<String> planUpdate(Bundle bundle, BundleFile file) {
        if (!file.name().equals(bundle.getSymbolicName())) {
            throw SkepException.user(
                    "BUNDLE_OTHER",
                    file.file() + " is " + file + ", not a version of " + bundle.getSymbolicName(),
                    "use bundle install for a new bundle");
        }
        return dryRun(file, Optional.of(bundle), candidate -> {
            BundleDependents dependents = new BundleDependents(wiring);
            Set<String> broken = dependents.findBrokenRequirements(bundle, Optional.of(candidate));
            if (!broken.isEmpty()) {
                throw SkepException.state(
                        "BUNDLE_NEEDED",
                        file + " no longer provides what other bundles require: " + String.join("; ", broken),
                        "nothing has changed");
            }
            List<String> plan = new ArrayList<>();
            plan.add("update " + bundle.getSymbolicName() + " from " + bundle.getVersion() + " to " + file.version());
            plan.addAll(effects(bundle, dependents));
            return plan;
        });
    }

    List<String> planStop(Bundle bundle) {
        List<String> plan = new ArrayList<>();
        plan.add("stop " + name(bundle));
        plan.addAll(describeServiceUsers(bundle));
        return plan;
    }

    Set<String> dependents(Bundle bundle) {
        return new BundleDependents(wiring)
                .findBrokenWires(bundle, Optional.empty())
                .map(wire -> wire.getRequirer().getSymbolicName())
                .collect(Collectors.toSet());
    }

    List<String> planUninstall(Bundle bundle) {
        Set<String> broken = new BundleDependents(wiring).findBrokenRequirements(bundle, Optional.empty());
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
     * Installs the candidate temporarily, and runs the planner on the candidate. The candidate is neither resolved nor
     * started.
     */
    private List<String> dryRun(
            BundleFile file, Optional<Bundle> replaced, Function<BundleRevision, List<String>> planner) {
        return installer.locked(() -> dryRunLocked(file, replaced, planner));
    }

    private List<String> dryRunLocked(
            BundleFile file, Optional<Bundle> replaced, Function<BundleRevision, List<String>> planner) {
        Bundle candidate;
        try {
            candidate = context.installBundle("trial:" + file.name(), file.stream());
        } catch (BundleException e) {
            throw failure(file.file() + " is not a bundle", e);
        }
        try {
            List<String> missing = new BundleRequirements(
                            wiring, other -> replaced.stream().noneMatch(other::equals))
                    .missing(candidate);
            if (!missing.isEmpty()) {
                throw SkepException.state(
                        "BUNDLE_UNRESOLVED",
                        file + " cannot be resolved: no bundle provides " + String.join("; ", missing),
                        "nothing has changed");
            }
            return planner.apply(candidate.adapt(BundleRevision.class));
        } finally {
            remove(candidate);
        }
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
