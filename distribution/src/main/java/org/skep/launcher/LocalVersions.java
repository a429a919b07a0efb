package org.skep.launcher;

import java.io.IOException;
import java.io.OutputStream;
import java.lang.ProcessBuilder.Redirect;
import java.lang.module.ModuleDescriptor.Version;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.skep.api.SkepException;
import org.skep.api.file.DirectoryTree;
import org.skep.api.file.DurableFile;
import org.skep.api.file.IoReasons;
import org.skep.api.util.ChildProcess;
import org.skep.daemon.SkepVersions;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Manages {@code versions/} in the state directory, which holds one directory for each version that {@code swarm
 * upgrade} distributed. The link {@code current} selects the version that {@code bin/skepd} runs instead of the
 * installed version. A new version is on trial until the daemon has become ready once with that version. If the daemon
 * exits before becoming ready, {@code lib/skepd-home} rolls back to the previous version.
 */
final class LocalVersions implements SkepVersions {

    /** The environment variable that holds the installed version's home, regardless of the running version. */
    static final String INSTALLED_HOME_VARIABLE = "SKEPD_INSTALLED";

    private static final Logger LOG = LoggerFactory.getLogger(LocalVersions.class);
    private static final Pattern VERSION_PATTERN = Pattern.compile("[0-9][0-9A-Za-z.+~-]{0,63}");
    /** Marks a completely unpacked version, and holds the digest of its archive. */
    private static final String DIGEST_FILE = "archive";

    private static final String DOWNLOAD_FILE = "new.tar.gz";

    private static final Duration READY_TIMEOUT = Duration.ofMinutes(2);
    private static final Duration CHECK_TIMEOUT = Duration.ofMinutes(1);

    /** Covers the unpacked version, its class-data archives, and some space for a manager's Raft log. */
    private static final long REQUIRED_SPACE_MB = 256;

    private final Path directory;
    private final Path currentLink;
    private final Path trialFile;
    private final Path failedFile;
    private final Installation running;
    private final Installation installed;
    private final Optional<ReleaseKey> releaseKey;
    private final List<String> arguments;
    private final Runnable restart;
    /**
     * Guards the trial file. This object's own lock is held during a download, and the daemon must be able to stop
     * meanwhile.
     */
    private final Object trialLock = new Object();

    /**
     * @param releaseKey the key that archives must be signed with
     * @param arguments this daemon's arguments, which another version must accept too
     */
    LocalVersions(
            Path directory,
            Installation running,
            Installation installed,
            Optional<ReleaseKey> releaseKey,
            List<String> arguments,
            Runnable restart) {
        this.directory = directory;
        this.currentLink = directory.resolve("current");
        this.trialFile = directory.resolve("trial");
        this.failedFile = directory.resolve("failed");
        this.running = running;
        this.installed = installed;
        this.releaseKey = releaseKey;
        this.arguments = arguments;
        this.restart = restart;
    }

    /**
     * Part of {@code skepd --check}, which a daemon runs before that daemon switches to this version. The daemon's own
     * code cannot determine whether this version supports the daemon's version.
     *
     * @return why a rolling upgrade from the host's current version is not possible
     */
    Optional<String> findUpgradeObstacle() {
        if (running.equals(installed)) {
            return Optional.empty();
        }
        String current = (Files.exists(currentLink) ? new Installation(currentLink) : installed).version();
        String previous = running.previousRelease();
        return current.equals(running.version()) || Version.parse(current).compareTo(Version.parse(previous)) >= 0
                ? Optional.empty()
                : Optional.of(
                        "a rolling upgrade to " + running.version() + " works only from " + previous + ", not from "
                                + current + ": upgrade through each version, or stop skepd on all hosts, install "
                                + running.version() + ", and start skepd");
    }

    /** Called at start, before any bundle runs. */
    void onStart() throws IOException {
        String selectedVersion = Files.isSymbolicLink(currentLink)
                ? Files.readSymbolicLink(currentLink).toString()
                : "";
        if (running.equals(installed)) {
            // A version that the operator installed after the last swarm upgrade takes precedence.
            Files.deleteIfExists(currentLink);
        }
        String previous = previousVersion();
        if (previous.equals(running.version())) {
            abandonTrial(selectedVersion);
        } else if (!previous.isEmpty()) {
            startTrialWatchdog();
        }
    }

    /**
     * Ends the trial because the previous version is running instead of the version that {@code current} selects.
     * Otherwise the upgrade would restart the daemon forever.
     */
    private void abandonTrial(String selectedVersion) throws IOException {
        if (!selectedVersion.isEmpty() && !selectedVersion.equals(running.version())) {
            LOG.error(
                    "{} was started instead of {}: bin/skepd cannot find {} (set the state directory with --state-dir)",
                    running.version(),
                    selectedVersion,
                    directory);
            write(failedFile, selectedVersion);
        }
        Files.delete(trialFile);
    }

    /** Halts a version on trial that hangs, so that it is rolled back. */
    private void startTrialWatchdog() {
        Thread thread = new Thread(
                () -> {
                    try {
                        TimeUnit.MILLISECONDS.sleep(READY_TIMEOUT.toMillis());
                        if (Files.exists(trialFile)) {
                            LOG.error("{} did not become ready within {}", running.version(), READY_TIMEOUT);
                            Runtime.getRuntime().halt(1);
                        }
                    } catch (InterruptedException e) {
                        LOG.trace("The daemon stopped during the trial");
                    }
                },
                "trial");
        thread.setDaemon(true);
        thread.start();
    }

    /**
     * Ends the running version's trial as successful. Keeps a trial file that names the running version as the rollback
     * version, because that trial belongs to the next version.
     */
    void confirmRunning() throws IOException {
        synchronized (trialLock) {
            if (!previousVersion().equals(running.version())) {
                Files.deleteIfExists(trialFile);
            }
        }
    }

    /** Returns the version to roll back to, or an empty string if there is no trial. */
    private String previousVersion() throws IOException {
        return Files.exists(trialFile) ? Files.readAllLines(trialFile).get(0) : "";
    }

    @Override
    public synchronized boolean has(String version, String digest) {
        return isRunningOrInstalled(version) || isUnpacked(version, digest);
    }

    private boolean isUnpacked(String version, String digest) {
        try {
            Path digestFile = directory.resolve(version).resolve(DIGEST_FILE);
            return VERSION_PATTERN.matcher(version).matches()
                    && Files.exists(digestFile)
                    && (digest.isEmpty() || Files.readString(digestFile).equals(digest));
        } catch (IOException e) {
            return false;
        }
    }

    private boolean isRunningOrInstalled(String version) {
        return version.equals(running.version()) || version.equals(installed.version());
    }

    @Override
    public int featureLevel(String version) {
        if (version.equals(running.version())) {
            return running.featureLevel();
        }
        return version.equals(installed.version())
                ? installed.featureLevel()
                : new Installation(directory.resolve(version)).featureLevel();
    }

    /** Returns why the version was rolled back, or an empty string if it was not. */
    @Override
    public synchronized String trouble(String version) {
        try {
            return Files.exists(failedFile) && Files.readString(failedFile).equals(version)
                    ? version + " did not become ready, and was rolled back to " + running.version()
                            + "; see the node's skepd.log"
                    : "";
        } catch (IOException e) {
            return "";
        }
    }

    /** Switches to the version: starts its trial, and restarts the daemon. */
    @Override
    public synchronized void goOn(String version) throws InterruptedException {
        try {
            Files.deleteIfExists(failedFile);
            if (version.equals(running.version())) {
                return;
            }
            Files.createDirectories(directory);
            // Run "skepd --check" again, because the settings may have changed since the version was unpacked. A
            // version that rejects the settings at startup exits with a status that the service manager does not
            // restart on, so no rollback would happen.
            String checkOutput =
                    runCheck(version.equals(installed.version()) ? installed.home() : directory.resolve(version));
            if (!checkOutput.equals("skepd " + version)) {
                throw SkepException.state(
                        "VERSION_UNFIT",
                        version + " does not run on this host: " + checkOutput,
                        "fix the node's settings, or choose another version");
            }
            // Record the installed version, so that lib/skepd-home notices when the operator installs another one.
            write(directory.resolve("installed"), installed.launcherJarName());
            synchronized (trialLock) {
                write(trialFile, running.version() + "\n");
            }
            linkCurrent(version);
        } catch (IOException e) {
            throw unwritable(e);
        }
        LOG.info("Restarting the daemon with version {}", version);
        restart.run();
    }

    private static void write(Path file, String text) throws IOException {
        DurableFile.write(file, text.getBytes(StandardCharsets.UTF_8));
    }

    private void linkCurrent(String version) throws IOException {
        if (version.equals(installed.version())) {
            Files.deleteIfExists(currentLink);
        } else {
            Path link = directory.resolve("next");
            Files.deleteIfExists(link);
            Files.createSymbolicLink(link, Path.of(version));
            Files.move(link, currentLink, StandardCopyOption.ATOMIC_MOVE, StandardCopyOption.REPLACE_EXISTING);
        }
        DurableFile.syncDirectory(directory);
    }

    @Override
    public synchronized String unpack(String digest, byte[] signature, Archive archive) throws InterruptedException {
        releaseKey.ifPresent(key -> key.check(digest, signature));
        Path staging = directory.resolve("new");
        try {
            Files.createDirectories(directory);
            Optional<String> existing = findUnpacked(digest);
            if (existing.isPresent()) {
                return existing.get();
            }
            removeUnusedVersions();
            Files.deleteIfExists(directory.resolve(DOWNLOAD_FILE));
            checkDiskSpace();
            Files.createDirectory(staging);
            extract(archive, staging);
            String version = verifyAndReadVersion(staging);
            if (!isRunningOrInstalled(version)) {
                Files.writeString(staging.resolve(DIGEST_FILE), digest);
                sync(staging);
                Files.move(staging, directory.resolve(version), StandardCopyOption.ATOMIC_MOVE);
                DurableFile.syncDirectory(directory);
            }
            return version;
        } catch (IOException e) {
            throw unwritable(e);
        } finally {
            remove(staging);
        }
    }

    /** Returns the version that was already unpacked from the archive with this digest. */
    private Optional<String> findUnpacked(String digest) throws IOException {
        try (Stream<Path> files = Files.list(directory)) {
            return files.map(file -> file.getFileName().toString())
                    .filter(version -> isUnpacked(version, digest))
                    .findFirst();
        }
    }

    /** Removes all versions except the running version, the next version and the rollback version. */
    private void removeUnusedVersions() throws IOException {
        Set<Path> kept = new HashSet<>();
        for (Path home : List.of(running.home(), currentLink, directory.resolve(previousVersion()))) {
            if (Files.exists(home)) {
                kept.add(home.toRealPath());
            }
        }
        try (Stream<Path> files = Files.list(directory)) {
            for (Path file : files.filter(file -> Files.isDirectory(file) && !Files.isSymbolicLink(file))
                    .toList()) {
                if (!kept.contains(file.toRealPath())) {
                    // Delete the marker first, so that a partly deleted directory never counts as a version.
                    Files.deleteIfExists(file.resolve(DIGEST_FILE));
                    DurableFile.syncDirectory(file);
                    DirectoryTree.delete(file);
                }
            }
        }
    }

    private static void sync(Path home) throws IOException, InterruptedException {
        if (ChildProcess.run("sync", "-f", home.toString()).status() != 0) {
            throw new IOException("cannot sync the unpacked files to disk");
        }
    }

    private void checkDiskSpace() {
        // Use File instead of FileStore, which reads the mount table and fails in a chroot, where the table's paths
        // differ.
        long free = directory.toFile().getUsableSpace() >> 20;
        if (free < REQUIRED_SPACE_MB) {
            throw SkepException.resource(
                    "NO_ROOM",
                    directory + " has only " + free + " MB of free space",
                    "free some disk space; a version needs " + REQUIRED_SPACE_MB + " MB",
                    null);
        }
    }

    private static void remove(Path leftover) {
        try {
            if (Files.exists(leftover)) {
                DirectoryTree.delete(leftover);
            }
        } catch (IOException e) {
            LOG.warn("{} cannot be deleted: {}", leftover, IoReasons.of(e));
        }
    }

    /** Saves the archive first, because its digest is checked only after the last byte. */
    private void extract(Archive archive, Path target) throws IOException, InterruptedException {
        Path file = directory.resolve(DOWNLOAD_FILE);
        try {
            try (OutputStream out = Files.newOutputStream(file)) {
                archive.writeTo(out);
            }
            Process tar = ChildProcess.start(new ProcessBuilder(
                            "tar", "-xz", "-f", "-", "-C", target.toString(), "--strip-components=1", "--no-same-owner")
                    .redirectInput(file.toFile())
                    .redirectOutput(Redirect.DISCARD));
            try {
                String error = firstLine(tar.errorReader().lines());
                if (tar.waitFor() != 0) {
                    throw invalid("it cannot be unpacked: " + error);
                }
            } finally {
                tar.destroy();
            }
        } finally {
            Files.deleteIfExists(file);
        }
    }

    /** @return the version that the unpacked daemon reports when it runs on this host */
    private String verifyAndReadVersion(Path home) throws IOException, InterruptedException {
        Path skepd = home.resolve("bin/skepd");
        if (!Files.exists(skepd)) {
            throw invalid("it has no bin/skepd");
        }
        if (!Files.isExecutable(skepd)) {
            throw invalid("its bin/skepd is not executable in " + directory + " (is that mounted with noexec?)");
        }
        if (!Files.exists(home.resolve("lib/skepd-home"))) {
            throw invalid("its version is too old to be started from a state directory: install it manually");
        }
        String checkOutput = runCheck(home);
        String version = checkOutput.replaceFirst("^skepd ", "");
        if (checkOutput.equals(version) || !VERSION_PATTERN.matcher(version).matches()) {
            throw invalid("it does not run on this host: " + checkOutput);
        }
        return version;
    }

    /** @return the first line of output from {@code skepd --check} with this daemon's arguments */
    private String runCheck(Path home) throws IOException, InterruptedException {
        List<String> command = new ArrayList<>(List.of(home.resolve("bin/skepd").toString(), "--check"));
        command.addAll(arguments);
        ProcessBuilder builder = new ProcessBuilder(command);
        builder.environment().put(INSTALLED_HOME_VARIABLE, installed.home().toString());
        try {
            return firstLine(ChildProcess.run(builder, new byte[0], CHECK_TIMEOUT)
                    .output()
                    .lines());
        } catch (TimeoutException _) {
            return "skepd --check timed out";
        }
    }

    /**
     * Returns the first line, skipping the JVM's "Picked up" notices about option variables. Reads to the end, so that
     * the writing process never blocks.
     */
    private static String firstLine(Stream<String> lines) {
        return lines.filter(line -> !line.isBlank() && !line.startsWith("Picked up "))
                .reduce((first, later) -> first)
                .orElse("no output");
    }

    private static SkepException invalid(String reason) {
        return SkepException.user("ARCHIVE_INVALID", "invalid Skep archive: " + reason, "");
    }

    private SkepException unwritable(IOException e) {
        return SkepException.resource(
                "VERSION_NOT_SAVED", "cannot write to " + directory + ": " + IoReasons.of(e), "nothing has changed", e);
    }
}
