package org.skep.agent.plugin;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.skep.agent.support.ArtifactFetcher;
import org.skep.api.SkepException;
import org.skep.api.node.SwarmBundles;
import org.skep.protocol.PluginVersions;
import org.skep.protocol.plugin.HostPlugin;
import org.skep.protocol.plugin.SwarmPlugin;
import org.skep.protocol.session.WorkerSession;
import org.skep.rpc.Download;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One pass that installs, updates and removes plug-ins on this node to match the swarm's list.
 *
 * @param isDesired whether the swarm's newest list has the jar with this digest
 */
record PluginSync(SwarmBundles bundles, WorkerSession session, Predicate<String> isDesired) {

    private static final Logger LOG = LoggerFactory.getLogger(PluginSync.class);

    /** Error messages are truncated, because they become part of the node description, whose size is limited. */
    private static final int MAX_PROBLEM_LENGTH = 300;

    /** @return the status of each plug-in on this node */
    List<HostPlugin> run(List<SwarmPlugin> desired) throws InterruptedException {
        Set<String> desiredBundleNames =
                desired.stream().map(SwarmPlugin::getBundle).collect(Collectors.toSet());
        // present() lists the installed plug-in bundles by name.
        Set<String> obsolete = new TreeSet<>(bundles.present().keySet());
        obsolete.removeAll(desiredBundleNames);
        while (!obsolete.isEmpty()) {
            // A library can be removed only after the plug-ins that need the library.
            String name = obsolete.stream()
                    .filter(each -> Collections.disjoint(bundles.dependents(each), obsolete))
                    .findFirst()
                    .orElse(obsolete.iterator().next());
            obsolete.remove(name);
            remove(name);
        }
        List<HostPlugin> statuses = new ArrayList<>();
        for (SwarmPlugin plugin : desired) {
            statuses.add(status(plugin, install(plugin)));
        }
        return statuses;
    }

    private static HostPlugin status(SwarmPlugin plugin, SwarmBundles.State state) {
        return HostPlugin.newBuilder()
                .setId(plugin.getId())
                .setDigest(plugin.getFile().getDigest())
                .setProblem(truncate(state.trouble()))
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

    private void remove(String name) throws InterruptedException {
        try {
            bundles.remove(name);
            LOG.info("Uninstalled {}, which is no longer a plug-in of the swarm", name);
        } catch (SkepException e) {
            LOG.warn("Cannot uninstall {}, which is no longer a plug-in of the swarm: {}", name, e.line());
        }
    }

    /** Installs or updates the plug-in, unless the jar with the desired digest is already installed. */
    private SwarmBundles.State install(SwarmPlugin plugin) throws InterruptedException {
        String digest = plugin.getFile().getDigest();
        Duration startTimeout = PluginVersions.startTimeout(PluginVersions.current(plugin));
        try {
            bundles.allowRetry(plugin.getBundle(), startTimeout);
            SwarmBundles.State installed = bundles.present().get(plugin.getBundle());
            if (installed == null || !installed.digest().equals(digest)) {
                // Download the jar from the manager, and install it.
                bundles.bring(
                        digest,
                        new Download(plugin.getFile(), new ArtifactFetcher(session)).content(),
                        startTimeout,
                        () -> !isDesired.test(digest));
                LOG.info("Installed plug-in {} {} from the swarm", plugin.getBundle(), plugin.getVersion());
                installed = bundles.present().get(plugin.getBundle());
            }
            return installed == null
                    ? new SwarmBundles.State(digest, "it was removed during the installation")
                    : installed;
        } catch (SkepException e) {
            return new SwarmBundles.State(digest, e.line());
        } catch (RuntimeException | LinkageError e) {
            LOG.error("Cannot install {}", plugin.getBundle(), e);
            return new SwarmBundles.State(digest, "its installation failed; see the skepd log on that node");
        }
    }
}
