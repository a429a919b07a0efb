package org.skep.launcher;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.apache.felix.framework.Felix;
import org.apache.felix.framework.util.FelixConstants;
import org.osgi.framework.Bundle;
import org.osgi.framework.BundleContext;
import org.osgi.framework.BundleException;
import org.osgi.framework.Constants;
import org.osgi.framework.FrameworkEvent;
import org.osgi.framework.ServiceReference;
import org.osgi.framework.hooks.resolver.ResolverHookFactory;
import org.osgi.framework.startlevel.BundleStartLevel;
import org.osgi.framework.startlevel.FrameworkStartLevel;
import org.osgi.framework.wiring.BundleRevision;
import org.skep.api.file.DurableFile;
import org.skep.daemon.SwarmBundles;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The OSGi framework that runs this node's bundles. */
final class OsgiRuntime {

    private static final Logger LOG = LoggerFactory.getLogger(OsgiRuntime.class);
    private static final String PLUGIN_PREFIX = "plugin:";

    private final Distribution distribution;
    private final Felix framework;

    private OsgiRuntime(Distribution distribution, Felix framework) {
        this.distribution = distribution;
        this.framework = framework;
    }

    /** Creates a framework with the distribution's bundles and the node's plug-ins installed but not started. */
    static OsgiRuntime prepare(Distribution distribution, BundleCache cache, Path pluginDirectory)
            throws BundleException, IOException {
        String fingerprint = distribution.fingerprint();
        if (!cache.isFilledFrom(fingerprint)) {
            return rebuildCache(distribution, cache, pluginDirectory, fingerprint);
        }
        try {
            OsgiRuntime runtime = open(distribution, cache);
            runtime.installPlugins(pluginDirectory);
            return runtime;
        } catch (BundleException | RuntimeException e) {
            LOG.warn("The bundle cache {} is damaged; rebuilding it", cache.directory(), e);
            return rebuildCache(distribution, cache, pluginDirectory, fingerprint);
        }
    }

    private static OsgiRuntime rebuildCache(
            Distribution distribution, BundleCache cache, Path pluginDirectory, String fingerprint)
            throws BundleException, IOException {
        cache.clear();
        OsgiRuntime runtime = open(distribution, cache);
        runtime.installDistributionBundles();
        runtime.installPlugins(pluginDirectory);
        cache.mark(fingerprint);
        return runtime;
    }

    private static OsgiRuntime open(Distribution distribution, BundleCache cache) throws BundleException {
        Felix framework = new Felix(properties(distribution, cache));
        framework.init();
        framework
                .getBundleContext()
                .registerService(ResolverHookFactory.class, triggers -> new PluginIsolation(), null);
        // Plug-ins start after Skep's own bundles.
        framework.adapt(FrameworkStartLevel.class).setInitialBundleStartLevel(distribution.highestStartLevel());
        return new OsgiRuntime(distribution, framework);
    }

    private static Map<String, Object> properties(Distribution distribution, BundleCache cache) {
        Map<String, Object> properties = new HashMap<>();
        properties.put(Constants.FRAMEWORK_STORAGE, cache.directory().toString());
        properties.put(Constants.FRAMEWORK_SYSTEMPACKAGES_EXTRA, distribution.sharedPackages());
        properties.put(Constants.FRAMEWORK_BEGINNING_STARTLEVEL, Integer.toString(distribution.highestStartLevel()));
        properties.put(Constants.FRAMEWORK_BSNVERSION, Constants.FRAMEWORK_BSNVERSION_MULTIPLE);
        properties.put(FelixConstants.LOG_LOGGER_PROP, new FrameworkLog());
        // By default, stopping a plug-in that is blocked in a component's constructor would first wait for a minute.
        properties.put("ds.stop.timeout.milliseconds", "5000");
        // The state directory's lock already excludes other daemons.
        properties.put("felix.cache.locking", "false");
        return properties;
    }

    private void installDistributionBundles() throws BundleException {
        BundleContext context = framework.getBundleContext();
        for (Distribution.BundleJar bundleJar : distribution.bundles()) {
            Bundle bundle = context.installBundle(bundleJar.location());
            bundle.adapt(BundleStartLevel.class).setStartLevel(bundleJar.startLevel());
            if (!isFragment(bundle)) {
                bundle.start(Bundle.START_ACTIVATION_POLICY);
            }
        }
    }

    /**
     * Restores the jars from before the changes that the daemon's end has interrupted. The framework would start the new
     * version without a timeout. An empty file {@code <name>.previous} means that the plug-in was not installed.
     */
    private static void undoUnfinishedChanges(Path directory) throws IOException {
        if (!Files.isDirectory(directory)) {
            return;
        }
        try (DirectoryStream<Path> files = Files.newDirectoryStream(directory, "*.previous")) {
            for (Path previous : files) {
                Path jar = previous.resolveSibling(
                        previous.getFileName().toString().replaceFirst("previous$", "jar"));
                LOG.warn("Undoing the interrupted change of {}", jar);
                if (Files.size(previous) == 0) {
                    Files.deleteIfExists(jar);
                } else {
                    DurableFile.write(jar, Files.readAllBytes(previous));
                }
                DurableFile.delete(previous);
            }
        }
    }

    /**
     * Synchronizes the installed plug-ins with {@code bundles/<name>.jar} in the state directory, where {@code bundle
     * install} stores the plug-ins. The files take precedence over the cache. The OSGi bundle locations must be the
     * same as the locations that {@code bundle install} uses.
     */
    private void installPlugins(Path directory) throws IOException, BundleException {
        BundleContext context = framework.getBundleContext();
        undoUnfinishedChanges(directory);
        List<Path> jars = jars(directory);
        for (Bundle installed : context.getBundles()) {
            if (installed.getLocation().startsWith(PLUGIN_PREFIX)
                    && jars.stream().noneMatch(jar -> isJarOf(jar, installed))) {
                installed.uninstall();
            }
        }
        for (Path jar : jars) {
            Bundle installed = context.getBundle(PLUGIN_PREFIX + jar.getFileName());
            try (InputStream content = Files.newInputStream(jar)) {
                if (installed == null) {
                    context.installBundle(PLUGIN_PREFIX + jar.getFileName(), content)
                            .start(Bundle.START_ACTIVATION_POLICY);
                } else if (Files.getLastModifiedTime(jar).toMillis() > installed.getLastModified()) {
                    installed.update(content);
                }
            } catch (BundleException e) {
                LOG.error("The plug-in {} cannot be installed", jar, e);
            }
        }
    }

    private static boolean isJarOf(Path jar, Bundle plugin) {
        return plugin.getLocation().equals(PLUGIN_PREFIX + jar.getFileName());
    }

    private static List<Path> jars(Path directory) throws IOException {
        if (Files.notExists(directory)) {
            return List.of();
        }
        try (Stream<Path> files = Files.list(directory)) {
            return files.filter(file -> file.toString().endsWith(".jar"))
                    .sorted()
                    .toList();
        }
    }

    private static boolean isFragment(Bundle bundle) {
        return (bundle.adapt(BundleRevision.class).getTypes() & BundleRevision.TYPE_FRAGMENT) != 0;
    }

    <S> void register(Class<S> type, S service) {
        framework.getBundleContext().registerService(type, service, null);
    }

    /**
     * Starts the bundles by start level. A bundle that fails is logged, and the others still start.
     *
     * @param disabled the symbolic names of the bundles that stay stopped
     */
    void start(Set<String> disabled) throws BundleException, IOException {
        for (Bundle bundle : context().getBundles()) {
            if (disabled.contains(String.valueOf(bundle.getSymbolicName())) && !isFragment(bundle)) {
                bundle.stop();
                Files.deleteIfExists(
                        bundle.getDataFile(SwarmBundles.START_PENDING).toPath());
            }
        }
        // The framework starts all bundles on one thread, which a plug-in could block. PluginStarter starts those.
        for (Bundle plugin : plugins()) {
            if (plugin.adapt(BundleStartLevel.class).isPersistentlyStarted()) {
                DurableFile.write(plugin.getDataFile(SwarmBundles.START_PENDING).toPath(), new byte[0]);
                plugin.stop();
            }
        }
        framework.start();
    }

    boolean hasPendingPlugins() {
        try {
            return plugins().stream()
                    .anyMatch(plugin ->
                            plugin.getDataFile(SwarmBundles.START_PENDING).exists());
        } catch (IllegalStateException uninstalled) {
            return true;
        }
    }

    private List<Bundle> plugins() {
        return Stream.of(context().getBundles())
                .filter(bundle ->
                        PluginIsolation.isPlugin(bundle) && bundle.getHeaders().get(Constants.FRAGMENT_HOST) == null)
                .toList();
    }

    /** Returns the bundles that could not be resolved or started. */
    List<Bundle> inactiveBundles() {
        List<Bundle> bundles = new ArrayList<>();
        for (Bundle bundle : framework.getBundleContext().getBundles()) {
            if (bundle.getState() != Bundle.ACTIVE && bundle.getState() != Bundle.STARTING && !isFragment(bundle)) {
                bundles.add(bundle);
            }
        }
        return bundles;
    }

    BundleContext context() {
        return framework.getBundleContext();
    }

    /** Returns the registered service of this type, or null. */
    <S> S service(Class<S> type) {
        BundleContext context = framework.getBundleContext();
        ServiceReference<S> reference = context == null ? null : context.getServiceReference(type);
        return reference == null ? null : context.getService(reference);
    }

    /** @return whether the framework stopped within the timeout; 0 waits forever */
    boolean awaitStop(long millis) throws InterruptedException {
        return framework.waitForStop(millis).getType() != FrameworkEvent.WAIT_TIMEDOUT;
    }

    /** Stops all bundles in reverse order. Returns whether they stopped within the timeout. */
    boolean stop(long millis) throws BundleException, InterruptedException {
        framework.stop();
        return awaitStop(millis);
    }
}
