package org.skep.plugins.internal;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.osgi.framework.Bundle;
import org.osgi.framework.BundleContext;
import org.osgi.framework.BundleException;
import org.osgi.framework.wiring.BundleRevision;
import org.osgi.framework.wiring.FrameworkWiring;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.skep.api.SkepException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Validates, installs, updates and uninstalls bundles. This is the only class that refreshes bundles (which restarts
 * their dependents), and each plan lists the restarts in advance.
 */
@Component(service = BundleInstaller.class)
public final class BundleInstaller {

    private static final Logger LOG = LoggerFactory.getLogger(BundleInstaller.class);
    private static final long REFRESH_TIMEOUT_SECONDS = 60;

    private final BundleContext context;
    private final FrameworkWiring wiring;
    private final BundleDiagnostics diagnostics;

    @Activate
    public BundleInstaller(BundleContext context, @Reference BundleDiagnostics diagnostics) {
        this.context = context;
        this.diagnostics = diagnostics;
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

    /** Installs and starts the bundle. If the start fails, uninstalls the bundle again. */
    synchronized List<String> install(BundleFile file, String location) {
        try {
            Bundle bundle = context.installBundle(location, file.stream());
            try {
                bundle.start(Bundle.START_ACTIVATION_POLICY);
            } catch (BundleException e) {
                bundle.uninstall();
                throw failure(file + " failed to start", e);
            }
            return report("installed", bundle);
        } catch (BundleException e) {
            throw failure(file + " cannot be installed", e);
        }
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

    /** Updates a bundle. Rolls back if the new version fails to start. */
    synchronized List<String> update(Bundle bundle, BundleFile file, PreviousVersion previous)
            throws InterruptedException {
        boolean restartsInstaller = restartsInstaller(bundle);
        boolean wasRunning = bundle.getState() == Bundle.ACTIVE || bundle.getState() == Bundle.STARTING;
        try {
            bundle.update(file.stream());
        } catch (BundleException e) {
            rollBack(bundle, previous, wasRunning);
            refresh(bundle, restartsInstaller);
            throw failure(file + " failed to start", e);
        }
        refresh(bundle, restartsInstaller);
        return restartsInstaller ? List.of("updated " + file) : report("updated", bundle);
    }

    private static void rollBack(Bundle bundle, PreviousVersion previous, boolean wasRunning) {
        try {
            previous.restore(bundle);
            if (wasRunning) {
                bundle.start(Bundle.START_ACTIVATION_POLICY);
            }
        } catch (BundleException e) {
            SkepException reason = failure(bundle.getSymbolicName() + " is no longer running", e);
            LOG.warn("{}; install a version that starts", reason.getMessage());
        } catch (SkepException e) {
            LOG.warn("{} is no longer running: {}", bundle.getSymbolicName(), e.line());
        }
    }

    List<String> planStop(Bundle bundle) {
        List<String> plan = new ArrayList<>();
        plan.add("stop " + name(bundle));
        plan.addAll(describeServiceUsers(bundle));
        return plan;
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

    synchronized List<String> uninstall(Bundle bundle) throws InterruptedException {
        String name = name(bundle);
        boolean restartsInstaller = restartsInstaller(bundle);
        try {
            bundle.uninstall();
        } catch (BundleException e) {
            throw failure(name + " cannot be uninstalled", e);
        }
        refresh(bundle, restartsInstaller);
        return List.of("uninstalled " + name);
    }

    List<String> start(Bundle bundle) {
        try {
            bundle.start(Bundle.START_ACTIVATION_POLICY);
            return report("started", bundle);
        } catch (BundleException e) {
            throw failure(name(bundle) + " failed to start", e);
        }
    }

    List<String> stop(Bundle bundle) {
        try {
            bundle.stop();
            return List.of("stopped " + name(bundle));
        } catch (BundleException e) {
            throw failure(name(bundle) + " failed to stop", e);
        }
    }

    /** Returns whether refreshing the bundle also restarts this installer and its callers. */
    boolean restartsInstaller(Bundle bundle) {
        return bundle.equals(context.getBundle())
                || new BundleDependents(wiring).findWiredDependents(bundle).contains(context.getBundle());
    }

    private interface Planner {
        List<String> plan(BundleRevision candidate);
    }

    /**
     * Installs the candidate temporarily, and runs the planner on the candidate. The candidate is neither resolved nor
     * started.
     */
    private synchronized List<String> dryRun(BundleFile file, Optional<Bundle> replaced, Planner planner) {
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
            return planner.plan(candidate.adapt(BundleRevision.class));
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
        if (restartsInstaller(bundle)) {
            effects.add("the shell also restarts: this session may end");
        }
        return effects;
    }

    private static List<String> describeServiceUsers(Bundle bundle) {
        Set<String> users = BundleDependents.findServiceConsumers(bundle);
        return users.isEmpty() ? List.of() : List.of("its services are in use by: " + String.join(", ", users));
    }

    private void refresh(Bundle bundle, boolean restartsInstaller) throws InterruptedException {
        CountDownLatch done = new CountDownLatch(1);
        wiring.refreshBundles(List.of(bundle), event -> done.countDown());
        // Do not wait if the refresh restarts this installer.
        if (!restartsInstaller && !done.await(REFRESH_TIMEOUT_SECONDS, TimeUnit.SECONDS)) {
            throw SkepException.state(
                    "BUNDLE_SLOW",
                    "the bundles that depend on " + bundle.getSymbolicName() + " have not restarted after "
                            + REFRESH_TIMEOUT_SECONDS + " seconds",
                    "run 'bundle diag' for details");
        }
    }

    private List<String> report(String action, Bundle bundle) {
        List<String> report = new ArrayList<>();
        report.add(action + " " + name(bundle) + " as bundle " + bundle.getBundleId());
        report.addAll(diagnostics.diagnose(bundle));
        return report;
    }

    private static String name(Bundle bundle) {
        return bundle.getSymbolicName() + " " + bundle.getVersion();
    }

    private static SkepException failure(String message, BundleException e) {
        Throwable cause = e.getCause() == null ? e : e.getCause();
        String reason = String.valueOf(cause.getMessage()).lines().findFirst().orElse("");
        return SkepException.external("BUNDLE_REFUSED", message + ": " + reason, "", e);
    }
}
