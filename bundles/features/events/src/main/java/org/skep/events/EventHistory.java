package org.skep.events;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.skep.api.SkepException;
import org.skep.api.file.DurableFile;
import org.skep.daemon.StateCipher;
import org.skep.protocol.control.RecordedEvent;
import org.skep.protocol.control.RecordedEventList;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Saves an {@link EventLog} to an encrypted file, and restores the log from that file. A manager without the file
 * copies the leader's events instead. The whole file is rewritten, so the cost does not depend on the rate of events.
 * Thread-safe.
 */
final class EventHistory {

    private static final Logger LOG = LoggerFactory.getLogger(EventHistory.class);
    private static final String FILE_NAME = "events.db";

    /** The attempts are limited, because a leader without this bundle rejects every request. */
    private static final int MAX_COPY_ATTEMPTS = 12;

    /** Provides the leader's events. */
    @FunctionalInterface
    interface LeaderEvents {
        /** Returns empty if the leader is unavailable. */
        Optional<List<RecordedEvent>> fetch() throws InterruptedException;
    }

    private final EventLog log;
    private final Path file;
    private final StateCipher cipher;
    private final LeaderEvents leader;

    /** Earlier events that the log has not accepted yet. */
    private Optional<List<RecordedEvent>> pending = Optional.empty();

    private int copyAttemptsLeft;
    private long savedCount;
    private int savedKeyVersion;
    private boolean saveFailed;

    EventHistory(EventLog log, Path stateDir, StateCipher cipher, LeaderEvents leader) {
        this.log = log;
        this.file = stateDir.resolve(FILE_NAME);
        this.cipher = cipher;
        this.leader = leader;
        this.savedKeyVersion = cipher.keyVersion();
    }

    /** Restores the saved events. */
    synchronized void load() {
        pending = read();
        copyAttemptsLeft = pending.isPresent() ? 0 : MAX_COPY_ATTEMPTS;
        restorePending();
        log.markLoaded();
    }

    private Optional<List<RecordedEvent>> read() {
        try {
            byte[] content = cipher.open(Files.readAllBytes(file), context());
            return Optional.of(RecordedEventList.parseFrom(content).getEventsList());
        } catch (NoSuchFileException e) {
            return Optional.empty();
        } catch (IOException | SkepException e) {
            LOG.warn("cannot read the saved events from {}: {}", file, e.getMessage());
            return Optional.empty();
        }
    }

    /** Copies the leader's events if this manager had no saved events, and then saves the log. Called periodically. */
    synchronized void sync() throws InterruptedException {
        if (copyAttemptsLeft > 0) {
            pending = leader.fetch();
            copyAttemptsLeft = pending.isPresent() ? 0 : copyAttemptsLeft - 1;
        }
        save();
    }

    /** Writes the file if there are new events or the key was rotated. A failure is only logged. */
    synchronized void save() {
        restorePending();
        long count = log.count();
        int keyVersion = cipher.keyVersion();
        if (pending.isPresent() || (count == savedCount && keyVersion == savedKeyVersion)) {
            return;
        }
        try {
            byte[] content = EventRecorder.toList(log.history()).toByteArray();
            DurableFile.write(file, cipher.seal(content, context()));
            savedCount = count;
            savedKeyVersion = keyVersion;
            saveFailed = false;
        } catch (IOException | SkepException e) {
            if (!saveFailed && !Thread.currentThread().isInterrupted()) {
                LOG.warn("cannot save the events to {}: {}", file, e.getMessage());
                saveFailed = true;
            }
        }
    }

    private void restorePending() {
        if (pending.isPresent() && log.restore(pending.get())) {
            pending = Optional.empty();
        }
    }

    private static byte[] context() {
        return FILE_NAME.getBytes(StandardCharsets.UTF_8);
    }
}
