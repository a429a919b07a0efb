package org.skep.agent.plugin;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.skep.agent.support.ArtifactFetcher;
import org.skep.api.SkepException;
import org.skep.daemon.SwarmBundles;
import org.skep.protocol.PluginVersions;
import org.skep.protocol.plugin.DisabledPlugin;
import org.skep.protocol.plugin.HostPlugin;
import org.skep.protocol.plugin.PluginList;
import org.skep.protocol.plugin.SwarmPlugin;
import org.skep.protocol.session.WorkerSession;
import org.skep.rpc.Download;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One pass that installs, updates, disables and removes plug-ins on this node to match the swarm's list.
 *
 * @param isDesired whether the swarm's newest list has the jar with this digest
 * @param onRestart receives the symbolic names of the plug-ins that a change is about to restart
 */
record PluginSync(
        SwarmBundles bundles, WorkerSession session, Predicate<String> isDesired, Consumer<Set<String>> onRestart) {

    private static final Logger LOG = LoggerFactory.getLogger(PluginSync.class);

    /** Error messages are truncated, because they become part of the node description, whose size is limited. */
    private static final int MAX_PROBLEM_LENGTH = 300;

    /** @return the status of each plug-in on this node */
    List<HostPlugin> run(PluginList list) throws InterruptedException {
        List<SwarmPlugin> desired = list.getPluginsList();
        Map<String, String> disabled = list.getDisabledList().stream()
                .collect(Collectors.toMap(DisabledPlugin::getBundle, DisabledPlugin::getName));
        Map<String, String> switchErrors = new TreeMap<>();
        disabled.keySet().forEach(bundle -> switchErrors.put(bundle, ""));
        // Disable first and enable last, so that neither a disabled plug-in nor an outdated version starts.
        switchErrors.putAll(bundles.disable(disabled));
        Set<String> desiredBundleNames =
                desired.stream().map(SwarmPlugin::getBundle).collect(Collectors.toSet());
        // present() lists the installed plug-in bundles by name.
        Set<String> obsolete = new TreeSet<>(bundles.present().keySet());
        obsolete.removeAll(desiredBundleNames);
        remove(bundles, obsolete);
        Map<String, SwarmBundles.State> states = new HashMap<>();
        for (List<SwarmPlugin> group : desired.stream()
                .collect(Collectors.groupingBy(PluginVersions::group, LinkedHashMap::new, Collectors.toList()))
                .values()) {
            String problem = install(group).orElse("it was removed during the installation");
            Map<String, SwarmBundles.State> present = bundles.present();
            group.forEach(plugin -> states.put(
                    plugin.getId(),
                    isInstalled(plugin, present)
                            ? present.get(plugin.getBundle())
                            : new SwarmBundles.State("", problem)));
        }
        switchErrors.putAll(bundles.enableExcept(disabled.keySet()));
        // A later group may have restarted a plug-in.
        Map<String, SwarmBundles.State> last = bundles.present();
        List<HostPlugin> statuses = new ArrayList<>();
        desired.forEach(plugin -> statuses.add(
                status(plugin, isInstalled(plugin, last) ? last.get(plugin.getBundle()) : states.get(plugin.getId()))));
        switchErrors.forEach((bundle, error) -> statuses.add(HostPlugin.newBuilder()
                .setId(bundle)
                .setDisabled(true)
                .setProblem(truncate(error))
                .build()));
        return statuses;
    }

    private static HostPlugin status(SwarmPlugin plugin, SwarmBundles.State state) {
        return HostPlugin.newBuilder()
                .setId(plugin.getId())
                .setDigest(plugin.getFile().getDigest())
                .setProblem(truncate(state.problem()))
                .setWaitingComponents(state.waiting().size())
                .setWaitingReason(state.waiting().stream()
                        .findFirst()
                        .map(PluginSync::truncate)
                        .orElse(""))
                .addAllVolumeDrivers(state.drivers().volume())
                .addAllNetworkDrivers(state.drivers().network())
                .build();
    }

    private static String truncate(String message) {
        return message.substring(0, Math.min(MAX_PROBLEM_LENGTH, message.length()));
    }

    static void remove(SwarmBundles bundles, Set<String> names) throws InterruptedException {
        Set<String> remaining = new TreeSet<>(names);
        while (!remaining.isEmpty()) {
            // A library can be removed only after the plug-ins that need the library.
            String name = remaining.stream()
                    .filter(each -> Collections.disjoint(bundles.dependents(each), remaining))
                    .findFirst()
                    .orElse(remaining.iterator().next());
            remaining.remove(name);
            remove(bundles, name);
        }
    }

    private static void remove(SwarmBundles bundles, String name) throws InterruptedException {
        try {
            bundles.remove(name);
            LOG.info("Uninstalled {}, which is no longer a plug-in of the swarm", name);
        } catch (SkepException e) {
            LOG.warn("Cannot uninstall {}, which is no longer a plug-in of the swarm: {}", name, e.line());
        }
    }

    private static boolean isInstalled(SwarmPlugin plugin, Map<String, SwarmBundles.State> present) {
        SwarmBundles.State state = present.get(plugin.getBundle());
        return state != null && state.digest().equals(plugin.getFile().getDigest());
    }

    /** Installs or updates the plug-ins in one step, unless all desired jars are installed. Returns the error. */
    private Optional<String> install(List<SwarmPlugin> group) throws InterruptedException {
        Duration startTimeout = group.stream()
                .filter(SwarmPlugin::hasStartTimeout)
                .map(PluginVersions::current)
                .map(PluginVersions::startTimeout)
                .max(Duration::compareTo)
                .orElse(PluginVersions.DEFAULT_START_TIMEOUT);
        String names = group.stream()
                .map(plugin -> plugin.getBundle() + " " + plugin.getVersion())
                .collect(Collectors.joining(", "));
        try {
            group.forEach(plugin -> bundles.allowRetry(plugin.getBundle(), startTimeout));
            Map<String, SwarmBundles.State> present = bundles.present();
            if (!group.stream().allMatch(plugin -> isInstalled(plugin, present))) {
                Map<String, byte[]> jars = new LinkedHashMap<>();
                for (SwarmPlugin plugin : group) {
                    jars.put(
                            plugin.getFile().getDigest(),
                            new Download(plugin.getFile(), new ArtifactFetcher(session)).content());
                }
                Set<String> dependents = new HashSet<>();
                group.forEach(plugin -> addDependents(plugin.getBundle(), dependents));
                onRestart.accept(dependents);
                bundles.install(jars, startTimeout, isDesired);
                LOG.info("Installed plug-in {} from the swarm", names);
            }
            return Optional.empty();
        } catch (SkepException e) {
            return Optional.of(e.line());
        } catch (RuntimeException | LinkageError e) {
            LOG.error("Cannot install {}", names, e);
            return Optional.of("its installation failed; see the skepd log on that node");
        }
    }

    private void addDependents(String name, Set<String> found) {
        for (String dependent : bundles.dependents(name)) {
            if (found.add(dependent)) {
                addDependents(dependent, found);
            }
        }
    }
}
