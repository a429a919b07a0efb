package org.skep.plugins.internal;

import java.io.IOException;
import java.nio.file.ClosedWatchServiceException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.NotDirectoryException;
import java.nio.file.Path;
import java.nio.file.StandardWatchEventKinds;
import java.nio.file.WatchKey;
import java.nio.file.WatchService;
import java.nio.file.attribute.FileTime;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.osgi.framework.Bundle;
import org.osgi.framework.BundleContext;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Deactivate;
import org.osgi.service.component.annotations.Reference;
import org.skep.api.SkepException;
import org.skep.api.file.IoReasons;
import org.skep.api.node.NodeConfig;
import org.skep.plugins.Plugins;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Synchronizes the bundles with the jars in {@code deploy/} in the state directory: a new file is installed, a changed
 * file updates the file's bundle, and deleting a file uninstalls the file's bundle. Each change is validated in the
 * same way as by the {@code bundle} commands.
 */
@Component(service = DeployDirectory.class, immediate = true)
public final class DeployDirectory {

    private static final Logger LOG = LoggerFactory.getLogger(DeployDirectory.class);
    static final String LOCATION_PREFIX = "deploy:";

    /**
     * The directory is scanned only after no change has occurred for this long, so that a file is not read while it is
     * being copied.
     */
    private static final long DEBOUNCE_MILLIS = 300;

    private final BundleContext context;
    private final BundleInstaller installer;
    private final BundlePlanner planner;
    private final Path directory;
    private final WatchService watch;
    private final Thread thread;
    private final Map<String, FileStamp> deployedFiles = new HashMap<>();
    private volatile Map<String, String> rejections = Map.of();

    @Activate
    public DeployDirectory(BundleContext context, @Reference NodeConfig config, @Reference BundleInstaller installer)
            throws IOException {
        this.context = context;
        this.installer = installer;
        planner = new BundlePlanner(context, installer);
        directory = config.stateDir().resolve("deploy");
        Files.createDirectories(directory);
        watch = directory.getFileSystem().newWatchService();
        // A watch stays with its directory, which users may replace.
        config.stateDir().register(watch, StandardWatchEventKinds.ENTRY_CREATE, StandardWatchEventKinds.ENTRY_DELETE);
        thread = new Thread(this::run, "deploy");
        thread.setDaemon(true);
        thread.start();
    }

    @Deactivate
    void close() throws IOException, InterruptedException {
        watch.close();
        thread.interrupt();
        if (thread != Thread.currentThread()) {
            thread.join(TimeUnit.SECONDS.toMillis(5));
        }
    }

    static boolean isDeployed(String location) {
        return location.startsWith(LOCATION_PREFIX);
    }

    static String file(String location) {
        return "deploy/" + location.substring(LOCATION_PREFIX.length());
    }

    /** Returns one line for each rejected file, with the reason. */
    List<String> rejections() {
        return rejections.entrySet().stream()
                .map(entry -> "deploy/" + entry.getKey() + ": " + entry.getValue())
                .toList();
    }

    /** A file's change time and size at the last scan. */
    private record FileStamp(FileTime changed, long size) {

        static FileStamp of(Path file) throws IOException {
            return new FileStamp(changeTime(file), Files.size(file));
        }
    }

    private void run() {
        try {
            adoptInstalled();
            while (!Thread.currentThread().isInterrupted()) {
                try {
                    directory.register(
                            watch,
                            StandardWatchEventKinds.ENTRY_CREATE,
                            StandardWatchEventKinds.ENTRY_MODIFY,
                            StandardWatchEventKinds.ENTRY_DELETE);
                } catch (NoSuchFileException | NotDirectoryException e) {
                    LOG.info("The directory {} is missing", directory);
                }
                scan();
                awaitChanges();
            }
        } catch (InterruptedException | ClosedWatchServiceException e) {
            // The component is being deactivated.
        } catch (IOException e) {
            LOG.error("The directory {} is no longer watched", directory, e);
        }
    }

    private void awaitChanges() throws InterruptedException {
        while (!hasChanged(watch.take())) {
            // Another entry of the state directory has changed.
        }
        boolean changed = true;
        while (changed) {
            Thread.sleep(DEBOUNCE_MILLIS);
            changed = false;
            for (WatchKey key = watch.poll(); key != null; key = watch.poll()) {
                changed |= hasChanged(key);
            }
        }
    }

    private boolean hasChanged(WatchKey key) {
        boolean changed = key.pollEvents().stream()
                .anyMatch(event -> key.watchable().equals(directory)
                        || event.context() == null
                        || event.context().equals(directory.getFileName()));
        key.reset();
        return changed;
    }

    /**
     * Records the bundles that an earlier run of the daemon installed, so that the first scan does not update bundles
     * whose files are unchanged.
     */
    private void adoptInstalled() throws IOException {
        for (Bundle bundle : deployed()) {
            Path file = directory.resolve(fileName(bundle));
            if (Files.exists(file) && changeTime(file).toMillis() <= bundle.getLastModified()) {
                deployedFiles.put(fileName(bundle), FileStamp.of(file));
            }
        }
    }

    private void scan() throws IOException, InterruptedException {
        Map<String, String> rejected = new TreeMap<>();
        boolean progress = true;
        while (progress) {
            rejected.clear();
            progress = uninstallDeleted(rejected);
            for (Path file : jars()) {
                progress |= deployIfChanged(file, rejected);
            }
            // Run another pass only if this pass changed something and rejected a file. The rejected file may depend on
            // a bundle that was handled later in the pass.
            progress &= !rejected.isEmpty();
        }
        rejected.forEach((file, reason) -> {
            if (!reason.equals(rejections.get(file))) {
                LOG.warn("deploy/{}: {}", file, reason);
            }
        });
        rejections = Map.copyOf(rejected);
    }

    private boolean deployIfChanged(Path file, Map<String, String> rejected) throws InterruptedException {
        String name = file.getFileName().toString();
        try {
            FileStamp stamp = FileStamp.of(file);
            if (stamp.equals(deployedFiles.get(name))) {
                return false;
            }
            deploy(name, BundleFile.of(name, Files.readAllBytes(file)));
            deployedFiles.put(name, stamp);
            return true;
        } catch (NoSuchFileException e) {
            return false;
        } catch (IOException e) {
            rejected.put(name, "it cannot be read: " + IoReasons.of(e));
            return false;
        } catch (SkepException e) {
            rejected.put(name, e.line());
            return false;
        }
    }

    private void deploy(String name, BundleFile file) throws InterruptedException {
        Bundle existing = context.getBundle(LOCATION_PREFIX + name);
        List<String> plan = existing == null ? planner.planInstall(file) : planner.planUpdate(existing, file);
        LOG.info("deploy/{}: {}", name, String.join("; ", plan));
        List<String> report = existing == null
                ? installer.install(file, LOCATION_PREFIX + name, Plugins.START_TIMEOUT, () -> false)
                : installer.update(existing, file, PreviousVersion.UNAVAILABLE, Plugins.START_TIMEOUT, () -> false);
        LOG.info("deploy/{}: {}", name, String.join("; ", report));
    }

    /** Uninstalls the bundles whose files were deleted, and records the reason for each bundle that must stay. */
    private boolean uninstallDeleted(Map<String, String> rejected) throws InterruptedException {
        boolean progress = false;
        for (Bundle bundle : deployed()) {
            String name = fileName(bundle);
            if (Files.exists(directory.resolve(name))) {
                continue;
            }
            try {
                LOG.info("deploy/{} was deleted: {}", name, String.join("; ", planner.planUninstall(bundle)));
                installer.uninstall(bundle);
                deployedFiles.remove(name);
                progress = true;
            } catch (SkepException e) {
                rejected.put(name, e.line());
            }
        }
        return progress;
    }

    private List<Path> jars() throws IOException {
        try (Stream<Path> files = Files.list(directory)) {
            return files.filter(file -> file.toString().endsWith(".jar"))
                    .filter(Files::isRegularFile)
                    .sorted()
                    .toList();
        } catch (NoSuchFileException | NotDirectoryException e) {
            return List.of();
        }
    }

    private List<Bundle> deployed() {
        return Arrays.stream(context.getBundles())
                .filter(bundle -> isDeployed(bundle.getLocation()))
                .toList();
    }

    private static String fileName(Bundle bundle) {
        return bundle.getLocation().substring(LOCATION_PREFIX.length());
    }

    private static FileTime changeTime(Path file) throws IOException {
        // Use the inode change time (ctime), because a copied file may keep the modification time of the original.
        return (FileTime) Files.getAttribute(file, "unix:ctime");
    }
}
