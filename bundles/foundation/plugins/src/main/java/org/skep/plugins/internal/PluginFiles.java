package org.skep.plugins.internal;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.osgi.framework.Bundle;
import org.osgi.framework.BundleException;
import org.skep.api.SkepException;
import org.skep.api.file.DurableFile;
import org.skep.api.file.IoReasons;

/**
 * Stores the jars of installed plug-ins as {@code bundles/<symbolic name>.jar} in the state directory. The launcher
 * refills the framework's cache from these files, so the cache can be deleted at any time. A swarm plug-in also has a
 * marker file, {@code <symbolic name>.swarm}, which contains the jar's digest.
 */
final class PluginFiles {

    static final String LOCATION_PREFIX = "plugin:";

    private final Path directory;

    PluginFiles(Path stateDir) {
        directory = stateDir.resolve("bundles");
    }

    /** Returns a plug-in's bundle location. The launcher uses the same format. */
    static String location(String name) {
        return LOCATION_PREFIX + name + ".jar";
    }

    static boolean isPlugin(String location) {
        return location.startsWith(LOCATION_PREFIX);
    }

    boolean isSwarmPlugin(Bundle bundle) {
        return isPlugin(bundle.getLocation()) && Files.exists(markerFile(bundle.getSymbolicName()));
    }

    void markAsSwarmPlugin(String name, String digest) {
        write(markerFile(name), digest.getBytes(StandardCharsets.US_ASCII));
    }

    /** Returns the digest of the stored jar, or an empty string. */
    String digest(String name) {
        try {
            return Files.exists(file(name)) ? Files.readString(markerFile(name)) : "";
        } catch (NoSuchFileException e) {
            return "";
        } catch (IOException e) {
            throw SkepException.resource(
                    "BUNDLE_UNREADABLE", "cannot read " + markerFile(name) + ": " + IoReasons.of(e), "", e);
        }
    }

    /**
     * Runs a change of a plug-in. Meanwhile, {@code <symbolic name>.previous} has the old jar, or is empty if there is
     * none. If the daemon ends first, the launcher restores that jar, because the new version may block its start.
     */
    <T> T change(String name, BundleInstaller.Action<T, InterruptedException> change) throws InterruptedException {
        Path previous = directory.resolve(name + ".previous");
        try {
            write(previous, Files.exists(file(name)) ? Files.readAllBytes(file(name)) : new byte[0]);
        } catch (IOException e) {
            throw SkepException.resource(
                    "BUNDLE_NOT_SAVED",
                    "cannot keep the previous version in " + previous + ": " + IoReasons.of(e),
                    "",
                    e);
        }
        T result;
        try {
            result = change.run();
        } catch (InterruptedException | RuntimeException | Error e) {
            try {
                deletePrevious(name, previous);
            } catch (SkepException notDeleted) {
                // The next start only undoes the failed change again.
                e.addSuppressed(notDeleted);
            }
            throw e;
        }
        deletePrevious(name, previous);
        return result;
    }

    /** Like the other method, for several plug-ins. */
    <T> T change(List<String> names, BundleInstaller.Action<T, InterruptedException> change)
            throws InterruptedException {
        return names.isEmpty()
                ? change.run()
                : change(names.get(0), () -> change(names.subList(1, names.size()), change));
    }

    private static void deletePrevious(String name, Path previous) {
        // An interrupt would close the channel that syncs the directory.
        boolean interrupted = Thread.interrupted();
        try {
            Files.deleteIfExists(previous);
            DurableFile.syncDirectory(previous.getParent());
        } catch (IOException e) {
            throw SkepException.resource(
                    "BUNDLE_NOT_SAVED",
                    name + " has changed, but the next start of skepd may undo the change: cannot delete " + previous
                            + ": " + IoReasons.of(e),
                    "delete the file on that node before skepd restarts",
                    e);
        } finally {
            if (interrupted) {
                Thread.currentThread().interrupt();
            }
        }
    }

    /** Durably stores the jar, replacing any earlier version. */
    PreviousVersion save(BundleFile bundle) {
        return save(bundle, Optional.empty());
    }

    /** Stores the jar of a swarm plug-in. The digest is recorded later, so that an interrupted installation is repeated. */
    PreviousVersion saveSwarmPlugin(BundleFile bundle) {
        String digest = digest(bundle.name());
        markAsSwarmPlugin(bundle.name(), "");
        return save(bundle, Optional.of(digest));
    }

    private PreviousVersion save(BundleFile bundle, Optional<String> previousDigest) {
        PreviousVersion previous = capturePrevious(file(bundle.name()), previousDigest);
        write(file(bundle.name()), bundle.jar());
        return previous;
    }

    private PreviousVersion capturePrevious(Path file, Optional<String> digest) {
        try {
            byte[] jar = Files.readAllBytes(file);
            return new PreviousVersion() {
                @Override
                public void restoreFile() {
                    write(file, jar);
                }

                @Override
                public void restore(Bundle bundle) throws BundleException {
                    bundle.update(new ByteArrayInputStream(jar));
                    if (digest.isPresent()) {
                        markAsSwarmPlugin(bundle.getSymbolicName(), digest.get());
                    }
                }
            };
        } catch (IOException e) {
            return PreviousVersion.UNAVAILABLE;
        }
    }

    private void write(Path file, byte[] content) {
        try {
            Files.createDirectories(directory);
            DurableFile.write(file, content);
        } catch (IOException e) {
            throw SkepException.resource(
                    "BUNDLE_NOT_SAVED", "cannot write " + file + ": " + IoReasons.of(e), "nothing has changed", e);
        }
    }

    /** Lets a restart complete the removal. The marker stays, so that this daemon can repeat a removal that fails. */
    void beginRemoval(String name) {
        delete(file(name));
    }

    void delete(String name) {
        delete(file(name));
        delete(markerFile(name));
    }

    private static void delete(Path file) {
        try {
            Files.deleteIfExists(file);
        } catch (IOException e) {
            throw SkepException.resource("BUNDLE_NOT_DELETED", "cannot delete " + file + ": " + IoReasons.of(e), "", e);
        }
    }

    private Path markerFile(String name) {
        return directory.resolve(name + ".swarm");
    }

    private Path file(String name) {
        return directory.resolve(name + ".jar");
    }
}
