package org.skep.file.backups;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDateTime;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeParseException;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Deactivate;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.propertytypes.SatisfyingConditionTarget;
import org.skep.api.ErrorCodes;
import org.skep.api.SkepException;
import org.skep.api.check.Finding;
import org.skep.api.check.HostCheck;
import org.skep.api.file.DurableFile;
import org.skep.api.file.IoReasons;
import org.skep.api.file.TextLines;
import org.skep.api.node.NodeConfig;
import org.skep.api.swarm.NodeQuery;
import org.skep.api.swarm.NodeQueryHandler;
import org.skep.backup.file.Backup;
import org.skep.backup.file.BackupFile;
import org.skep.backup.file.Passphrase;
import org.skep.control.Control;
import org.skep.control.access.Principal;
import org.skep.protocol.volume.SwarmRestoreMode;
import org.skep.store.Store;
import org.skep.store.loop.Loop;
import org.skep.store.loop.Loops;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Takes periodic backups while this node is a manager. The timestamps in the file names determine when the next backup
 * is due.
 */
@Component(immediate = true)
@SatisfyingConditionTarget("(osgi.condition.id=skep.manager)")
public final class ScheduledBackups
        implements NodeQueryHandler<ScheduledBackups.Request, ScheduledBackups.Status>, HostCheck {

    static final NodeQuery<Request, Status> QUERY = new NodeQuery<>("file-backups", Request.class, Status.class);

    private static final Logger LOG = LoggerFactory.getLogger(ScheduledBackups.class);
    private static final Duration PAUSE_CHECK_INTERVAL = Duration.ofSeconds(10);
    private static final Duration RETRY_DELAY = Duration.ofMinutes(10);
    /** Delays the first backup, because a new swarm has a manager shortly before it has any state to back up. */
    private static final Duration INITIAL_DELAY = Duration.ofSeconds(10);

    private static final String FILE_SUFFIX = ".backup";
    private static final DateTimeFormatter TIME_FORMAT = DateTimeFormatter.ofPattern("yyyyMMdd'T'HHmmss'Z'");

    private final NodeConfig node;
    private final Control control;
    private final Store store;
    private final Optional<Loop> loop;
    private volatile String failure = "";

    public record Request() {}

    /** @param failure why the last attempt failed; otherwise empty */
    public record Status(String failure) {}

    @Activate
    public ScheduledBackups(
            @Reference NodeConfig node, @Reference Control control, @Reference Store store, @Reference Loops loops) {
        this.store = store;
        this.node = node;
        this.control = control;
        loop = node.backups().map(settings -> loops.open("skep-backup"));
    }

    @Activate
    public void start() {
        loop.ifPresent(openLoop -> openLoop.after(
                INITIAL_DELAY, () -> runAndReschedule(openLoop, node.backups().orElseThrow())));
    }

    @Override
    public NodeQuery<Request, Status> query() {
        return QUERY;
    }

    @Override
    public Status handle(Request request) {
        return new Status(failure);
    }

    @Override
    public String name() {
        return "file-backups";
    }

    /** Reports a failure also while the plug-in {@code alerts} is disabled. */
    @Override
    public List<Finding> run() {
        String last = failure;
        return last.isEmpty()
                ? List.of()
                : List.of(Finding.warning(
                        "the scheduled file backup failed: " + last,
                        "The backup files of this manager are out of date.",
                        "Check the settings backup-dir and backup-passphrase-file."));
    }

    private void runAndReschedule(Loop openLoop, NodeConfig.Backups settings) {
        openLoop.after(backUpIfDue(openLoop.now(), settings), () -> runAndReschedule(openLoop, settings));
    }

    /** Takes a backup if one is due, and returns the delay until the next check. */
    private Duration backUpIfDue(Instant now, NodeConfig.Backups settings) {
        if (store.view()
                .cluster()
                .filter(cluster -> cluster.getRestoreMode() != SwarmRestoreMode.NOT_RESTORING)
                .isPresent()) {
            return PAUSE_CHECK_INTERVAL;
        }
        try {
            // Ignore backups with a future timestamp, which were taken while the clock was ahead.
            NavigableMap<Instant, Path> ownBackups =
                    ownBackups(settings.directory()).headMap(now, true);
            Duration remaining = ownBackups.isEmpty()
                    ? Duration.ZERO
                    : Duration.between(now, ownBackups.lastKey().plus(settings.interval()));
            if (remaining.compareTo(Duration.ZERO) > 0) {
                failure = "";
                return remaining;
            }
            Path file = settings.directory()
                    .resolve(node.hostname() + "-" + TIME_FORMAT.format(LocalDateTime.ofInstant(now, ZoneOffset.UTC))
                            + FILE_SUFFIX);
            Passphrase passphrase = readPassphrase(settings.passphrase());
            String clusterId = write(file, passphrase);
            LOG.info("Saved a backup of the swarm to {}", file);
            ownBackups.put(now, file);
            for (Path old : ownBackups.descendingMap().values().stream()
                    .skip(settings.keep())
                    .takeWhile(older -> isOfSwarm(older, clusterId, passphrase))
                    .toList()) {
                DurableFile.delete(old);
            }
            failure = "";
            return settings.interval();
        } catch (SkepException e) {
            failure = e.line();
            LOG.warn("Cannot back up the swarm: {}", e.line());
        } catch (IOException e) {
            failure = "cannot write to " + settings.directory() + ": " + IoReasons.of(e);
            LOG.warn("Cannot back up the swarm to {}: {}", settings.directory(), IoReasons.of(e));
        } catch (RuntimeException e) {
            // Catch all exceptions, so that the next attempt is always scheduled.
            LOG.error("Cannot back up the swarm to {}", settings.directory(), e);
            failure = "internal error; see the skepd log on that manager";
        }
        return RETRY_DELAY.compareTo(settings.interval()) < 0 ? RETRY_DELAY : settings.interval();
    }

    /** Returns the ID of the swarm. */
    private String write(Path file, Passphrase passphrase) throws IOException {
        Backup backup = Principal.DAEMON.get(control::backups).take(node.hostname(), node.version());
        DurableFile.write(file, BackupFile.seal(backup, passphrase));
        return backup.cluster().getId();
    }

    /** A new swarm on the same host must not expire the backups of the swarm that was lost. */
    private static boolean isOfSwarm(Path file, String clusterId, Passphrase passphrase) {
        try {
            return BackupFile.clusterId(file.toString(), Files.readAllBytes(file), passphrase)
                    .equals(clusterId);
        } catch (IOException | SkepException e) {
            LOG.info("Keeping {} and older backups, which may belong to another swarm: {}", file, e.getMessage());
            return false;
        }
    }

    private static Passphrase readPassphrase(Path file) {
        try {
            return Passphrase.of(
                    TextLines.of(Files.readAllBytes(file)).stream().findFirst().orElse(""));
        } catch (IOException e) {
            throw SkepException.resource(
                    ErrorCodes.FILE_UNREADABLE,
                    "cannot read the passphrase in " + file + ": " + IoReasons.of(e),
                    "",
                    e);
        }
    }

    /** Lists this node's backups. Other managers may use the same directory. */
    private NavigableMap<Instant, Path> ownBackups(Path directory) throws IOException {
        NavigableMap<Instant, Path> ownBackups = new TreeMap<>();
        try (Stream<Path> files = Files.list(directory)) {
            files.flatMap(file -> parseBackupTime(file).map(at -> Map.entry(at, file)).stream())
                    .forEach(found -> ownBackups.put(found.getKey(), found.getValue()));
        }
        return ownBackups;
    }

    private Optional<Instant> parseBackupTime(Path file) {
        String name = file.getFileName().toString();
        String prefix = node.hostname() + "-";
        if (!name.startsWith(prefix)
                || !name.endsWith(FILE_SUFFIX)
                || name.length() < prefix.length() + FILE_SUFFIX.length()) {
            return Optional.empty();
        }
        try {
            String time = name.substring(prefix.length(), name.length() - FILE_SUFFIX.length());
            return Optional.of(LocalDateTime.parse(time, TIME_FORMAT).toInstant(ZoneOffset.UTC));
        } catch (DateTimeParseException e) {
            return Optional.empty();
        }
    }

    @Deactivate
    void close() {
        loop.ifPresent(Loop::close);
    }
}
