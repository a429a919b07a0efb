package org.skep.raft.log;

import java.io.IOException;
import java.io.PrintStream;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Clock;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.List;
import org.skep.api.file.DurableFile;

/**
 * Checks a log, and truncates a damaged log to its intact part. The daemon must be stopped. The tool needs no key, and
 * therefore cannot verify that this node encrypted the entries.
 */
public final class LogRepairTool {

    private static final DateTimeFormatter TIMESTAMP_FORMAT =
            DateTimeFormatter.ofPattern("yyyyMMdd-HHmmss").withZone(ZoneOffset.UTC);

    private final Path directory;
    private final boolean onlyManager;
    private final PrintStream out;
    private final Clock clock;

    /**
     * @param directory the log's directory, {@code raft} in the state directory
     * @param onlyManager whether this is the only known manager
     */
    public LogRepairTool(Path directory, boolean onlyManager, PrintStream out, Clock clock) {
        this.directory = directory;
        this.onlyManager = onlyManager;
        this.out = out;
        this.clock = clock;
    }

    /** Returns whether the log files are intact. Changes nothing. */
    public boolean check() throws IOException {
        if (!Files.isDirectory(directory)) {
            out.println("there is no log in " + directory);
            return true;
        }
        try {
            EntryLog.check(directory);
            out.println("the log in " + directory + " is intact");
            return true;
        } catch (DamagedLogException e) {
            out.println(e.getMessage());
            return false;
        }
    }

    /**
     * Returns whether the daemon has found that the log ends before the last entry applied to the state file
     * ({@code store.db}).
     */
    public boolean isMissingLastEntries() {
        return MarkerFile.SHORT.exists(directory);
    }

    /**
     * Copies the log, then drops everything from the first damaged entry on. If there are other managers, this manager
     * cannot vote until it has caught up. The state file is moved aside, so that the state is rebuilt from the
     * remaining log.
     *
     * @return whether the log is now intact
     */
    public boolean repair() throws IOException {
        String timestamp = TIMESTAMP_FORMAT.format(clock.instant());
        Path copy = directory.resolveSibling(directory.getFileName() + ".damaged-" + timestamp);
        copyTo(copy);
        out.println("saved a copy of the original log in " + copy);
        if (!onlyManager) {
            // Set the marker first, so that a crash cannot leave a truncated log that counts as complete.
            MarkerFile.INCOMPLETE.create(directory);
            out.println("the other managers will resend the missing entries; until then this manager cannot vote");
        }
        Path stateFile = directory.resolveSibling("store.db");
        if (Files.exists(stateFile)) {
            Path backup = directory.resolveSibling("store.db.damaged-" + timestamp);
            Files.move(stateFile, backup);
            out.println("saved the original state file as " + backup);
        }
        while (true) {
            try {
                EntryLog.check(directory);
                out.println("the log in " + directory + " is now intact");
                return true;
            } catch (DamagedLogException e) {
                if (!repairDamage(e)) {
                    return false;
                }
            }
        }
    }

    private void copyTo(Path copy) throws IOException {
        Files.createDirectory(copy);
        try (var files = Files.list(directory)) {
            for (Path file : files.toList()) {
                Files.copy(file, copy.resolve(file.getFileName()));
            }
        }
        DurableFile.syncDirectory(copy);
    }

    private boolean repairDamage(DamagedLogException damage) throws IOException {
        Path file = damage.file();
        if (file.equals(VoteFile.path(directory))) {
            VoteFile.create(directory, lastTerm());
            out.println("wrote a new " + file);
            return true;
        }
        if (file.equals(HighWaterMark.path(directory))) {
            DurableFile.delete(file);
            out.println("dropped " + file);
            return true;
        }
        List<Path> files = LogSegment.files(directory);
        if (!files.contains(file)) {
            out.println("this cannot be repaired: restore " + file + " from a backup");
            return false;
        }
        for (Path later : files.subList(files.indexOf(file) + 1, files.size())) {
            DurableFile.delete(later);
            out.println("dropped " + later);
        }
        if (damage.position() < LogSegment.FILE_HEADER_BYTES) {
            DurableFile.delete(file);
            out.println("dropped " + file);
        } else {
            try (FileChannel channel = FileChannel.open(file, StandardOpenOption.WRITE)) {
                channel.truncate(damage.position());
                channel.force(true);
            }
            out.println("truncated " + file + " to " + damage.position() + " bytes");
        }
        return true;
    }

    /** Returns the highest term among the intact entries, as the term for a new vote file. */
    private long lastTerm() throws IOException {
        long term = 0;
        for (Path file : LogSegment.files(directory)) {
            try (LogSegment segment = LogSegment.open(file, true, 0)) {
                if (segment.nextIndex() > segment.firstIndex()) {
                    term = Math.max(term, segment.term(segment.nextIndex() - 1));
                }
            } catch (DamagedLogException e) {
                out.println(e.getMessage());
            }
        }
        long snapshotTerm = SnapshotFile.find(directory)
                .map(file -> file.lastRecord().term())
                .orElse(0L);
        return Math.max(term, snapshotTerm);
    }
}
