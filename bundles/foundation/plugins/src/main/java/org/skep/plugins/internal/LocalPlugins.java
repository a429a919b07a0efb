package org.skep.plugins.internal;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import org.osgi.framework.Bundle;
import org.osgi.framework.BundleContext;
import org.osgi.framework.startlevel.BundleStartLevel;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.skep.api.SkepException;
import org.skep.api.node.NodeConfig;
import org.skep.daemon.DisabledBundles;
import org.skep.daemon.SwarmBundles.Drivers;
import org.skep.plugins.BundleChange;
import org.skep.plugins.BundleInfo;
import org.skep.plugins.BundleInfo.Origin;
import org.skep.plugins.Plugins;

/** Implements {@link Plugins} for the local OSGi framework. */
@Component
public final class LocalPlugins implements Plugins {

    private final BundleContext context;
    private final BundleInstaller installer;
    private final BundlePlanner planner;
    private final BundleDiagnostics diagnostics;
    private final DeployDirectory deployDirectory;
    private final PluginFiles files;
    private final Map<String, Object> latestRequests = new ConcurrentHashMap<>();

    @Activate
    public LocalPlugins(
            BundleContext context,
            @Reference NodeConfig config,
            @Reference BundleInstaller installer,
            @Reference BundleDiagnostics diagnostics,
            @Reference DeployDirectory deployDirectory) {
        this.context = context;
        this.installer = installer;
        planner = new BundlePlanner(context, installer);
        this.diagnostics = diagnostics;
        this.deployDirectory = deployDirectory;
        files = new PluginFiles(config.stateDir());
    }

    @Override
    public List<BundleInfo> bundles() {
        return installer.readBundles(this::describe);
    }

    private BundleInfo describe(Bundle bundle) {
        return new BundleInfo(
                bundle.getBundleId(),
                bundle.getSymbolicName(),
                bundle.getVersion().toString(),
                BundleStates.of(bundle),
                bundle.adapt(BundleStartLevel.class).getStartLevel(),
                origin(bundle));
    }

    @Override
    public BundleChange install(String file, byte[] jar, Duration timeout) {
        BundleFile bundle = BundleFile.of(file, jar);
        return new PlannedChange(
                planner.planInstall(bundle),
                () -> installer.exclusively(() -> {
                    planner.planInstall(bundle);
                    files.delete(bundle.name());
                    return files.change(bundle.name(), () -> saveAndInstall(bundle, timeout));
                }));
    }

    private List<String> saveAndInstall(BundleFile bundle, Duration timeout) throws InterruptedException {
        files.save(bundle);
        try {
            return installer.install(bundle, PluginFiles.location(bundle.name()), timeout, () -> false);
        } catch (SkepException | InterruptedException e) {
            files.delete(bundle.name());
            throw e;
        }
    }

    @Override
    public Identity identify(String file, byte[] jar) {
        BundleFile bundle = BundleFile.of(file, jar);
        return new Identity(bundle.name(), bundle.version().toString());
    }

    @Override
    public BundleChange update(String idOrName, String file, byte[] jar, Duration timeout) {
        Bundle bundle = find(idOrName);
        BundleFile replacement = BundleFile.of(file, jar);
        Origin origin = origin(bundle);
        rejectFramework(bundle);
        rejectDeployed(bundle, "replace the file with the new version");
        rejectSwarmPlugin(bundle, "use \"plugin update\" to update it on all nodes");
        List<String> plan = new ArrayList<>(planner.planUpdate(bundle, replacement));
        if (origin == Origin.SKEP) {
            plan.add("it is part of Skep: the next Skep upgrade replaces it");
        }
        return new PlannedChange(plan, () -> {
            String name = replacement.name();
            BooleanSupplier superseded = request(name);
            return installer.exclusively(() -> {
                // An update that has failed meanwhile may have given the bundle another ID.
                Bundle current = find(name);
                if (origin == Origin.SKEP) {
                    // The bundle's location is the original jar in the distribution, so Bundle.update() without a
                    // stream rolls back to that jar.
                    return installer.update(current, replacement, Bundle::update, timeout, superseded);
                }
                return files.change(
                        name,
                        () -> installer.update(current, replacement, files.save(replacement), timeout, superseded));
            });
        });
    }

    /**
     * Cancels the start of the bundle's earlier update.
     *
     * @return reports whether a later request has cancelled this request
     */
    private BooleanSupplier request(String name) {
        Object request = new Object();
        latestRequests.put(name, request);
        return () -> latestRequests.get(name) != request;
    }

    @Override
    public Drivers drivers(String idOrName) {
        return diagnostics.drivers(find(idOrName)).declared();
    }

    @Override
    public BundleChange start(String idOrName, Duration timeout) {
        Bundle bundle = find(idOrName);
        diagnostics.findDisabled(bundle.getSymbolicName()).ifPresent(plugin -> {
            throw DisabledBundles.error("cannot start " + bundle.getSymbolicName(), plugin);
        });
        return new PlannedChange(
                List.of("start " + bundle.getSymbolicName() + " " + bundle.getVersion()),
                () -> installer.start(bundle, timeout));
    }

    @Override
    public BundleChange stop(String idOrName, Duration timeout) {
        Bundle bundle = find(idOrName);
        rejectFramework(bundle);
        if (installer.restartsInstaller(bundle) || isRequiredByShell(bundle)) {
            throw SkepException.state(
                    "BUNDLE_NEEDED",
                    bundle.getSymbolicName() + " is required by this shell and could not be started again",
                    "stop skepd instead");
        }
        return new PlannedChange(planner.planStop(bundle), () -> installer.stop(bundle, timeout));
    }

    @Override
    public BundleChange uninstall(String idOrName) {
        Bundle bundle = find(idOrName);
        rejectFramework(bundle);
        rejectDeployed(bundle, "delete the file");
        rejectSwarmPlugin(bundle, "use \"plugin rm\" to remove it from all nodes");
        if (origin(bundle) == Origin.SKEP) {
            throw SkepException.state(
                    "BUNDLE_PROTECTED",
                    bundle.getSymbolicName() + " is part of Skep and cannot be uninstalled",
                    "use bundle stop to stop it");
        }
        return new PlannedChange(planner.planUninstall(bundle), () -> {
            String name = bundle.getSymbolicName();
            request(name);
            return installer.exclusively(() -> {
                Bundle current = find(name);
                files.delete(name);
                latestRequests.remove(name);
                return installer.uninstall(current);
            });
        });
    }

    @Override
    public List<String> diagnose(Optional<String> idOrName) {
        return diagnostics.withoutRoleWaits(findProblems(idOrName));
    }

    private List<String> findProblems(Optional<String> idOrName) {
        if (idOrName.isPresent()) {
            return diagnostics.diagnose(find(idOrName.get()));
        }
        return Stream.concat(
                        Arrays.stream(context.getBundles()).flatMap(bundle -> diagnostics.diagnose(bundle).stream()),
                        deployDirectory.rejections().stream())
                .sorted(Comparator.comparing(line -> !BundleDiagnostics.isFault(line)))
                .toList();
    }

    private Bundle find(String idOrName) {
        if (idOrName.matches("[0-9]{1,18}")) {
            Bundle bundle = context.getBundle(Long.parseLong(idOrName));
            if (bundle != null) {
                return bundle;
            }
        }
        return installer
                .find(idOrName)
                .orElseThrow(() -> SkepException.user(
                        "BUNDLE_UNKNOWN", "no such bundle: " + idOrName, "bundle ls shows IDs and names"));
    }

    private Origin origin(Bundle bundle) {
        String location = bundle.getLocation();
        if (DeployDirectory.isDeployed(location)) {
            return Origin.DEPLOYED;
        }
        if (files.isSwarmPlugin(bundle)) {
            return Origin.SWARM;
        }
        return PluginFiles.isPlugin(location) ? Origin.INSTALLED : Origin.SKEP;
    }

    private static void rejectFramework(Bundle bundle) {
        if (bundle.getBundleId() == 0) {
            throw SkepException.state(
                    "BUNDLE_PROTECTED", bundle.getSymbolicName() + " is the framework itself", "stop skepd instead");
        }
    }

    private void rejectSwarmPlugin(Bundle bundle, String hint) {
        if (origin(bundle) == Origin.SWARM) {
            throw SkepException.state(
                    "BUNDLE_OF_SWARM",
                    bundle.getSymbolicName() + " is a swarm plug-in and cannot be changed on a single node",
                    hint);
        }
    }

    private void rejectDeployed(Bundle bundle, String hint) {
        if (origin(bundle) == Origin.DEPLOYED) {
            throw SkepException.state(
                    "BUNDLE_DEPLOYED",
                    bundle.getSymbolicName() + " comes from the file " + DeployDirectory.file(bundle.getLocation()),
                    hint);
        }
    }

    private static boolean isRequiredByShell(Bundle bundle) {
        return bundle.getSymbolicName().equals("org.skep.shell")
                || bundle.getSymbolicName().equals("org.skep.access")
                || bundle.getSymbolicName().equals("org.apache.felix.scr")
                || bundle.getSymbolicName().equals("org.skep.shell.commands");
    }
}
