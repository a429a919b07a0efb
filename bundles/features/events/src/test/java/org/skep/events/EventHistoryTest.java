package org.skep.events;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.skep.api.testing.TestCipher;
import org.skep.control.Events.Event;
import org.skep.protocol.control.RecordedEvent;

class EventHistoryTest {

    private static final Instant NOW = Instant.parse("2030-01-01T00:00:00Z");

    @TempDir
    Path stateDir;

    private final TestCipher cipher = new TestCipher();
    private Optional<List<RecordedEvent>> leaderEvents = Optional.empty();
    private int fetches;
    private EventLog log;
    private EventHistory history;

    /** Simulates the start of a manager whose store is empty. */
    private void open() {
        log = newLog();
        history = newHistory();
        history.load();
    }

    /** Simulates the start of a manager whose store is at this index. */
    private void open(long storeIndex) {
        log = newLog();
        log.startAfter(storeIndex);
        history = newHistory();
        history.load();
    }

    private static EventLog newLog() {
        return new EventLog(Clock.fixed(NOW, ZoneOffset.UTC));
    }

    private EventHistory newHistory() {
        return new EventHistory(log, stateDir, cipher, () -> {
            fetches++;
            return leaderEvents;
        });
    }

    private static Event event(String id) {
        return new Event(NOW, "service", "create", id, Map.of("name", "name-of-" + id));
    }

    private List<Event> events(Optional<Instant> since) throws InterruptedException {
        List<Event> events = new ArrayList<>();
        log.follow(since, Optional.of(NOW), true, events::add);
        return events;
    }

    private List<Event> replay() throws InterruptedException {
        return events(Optional.of(Instant.EPOCH));
    }

    private Path file() {
        return stateDir.resolve("events.db");
    }

    @Test
    void restoresEventsForReplayOnly() throws Exception {
        open(1);
        log.add(event("a"), 2);
        log.add(event("published"));
        history.save();
        assertThat(Files.readString(file(), StandardCharsets.ISO_8859_1)).doesNotContain("name-of-a");

        open(2);
        history.sync();

        assertThat(replay()).containsExactly(event("a"), event("published"));
        assertThat(events(Optional.empty())).isEmpty();
        assertThat(fetches).isZero();
    }

    @Test
    void doesNotDuplicateEntriesThatTheStoreAppliesAgain() throws Exception {
        open(1);
        log.add(event("a"), 2);
        log.add(event("b"), 3);
        history.save();

        open(2);
        log.add(event("b"), 3);

        assertThat(replay()).containsExactly(event("a"), event("b"));
    }

    @Test
    void keepsFileUntilStoreIsRebuilt() throws Exception {
        open(1);
        log.add(event("a"), 2);
        history.save();

        open();
        log.add(event("published"));
        history.save();
        open();
        log.startAfter(5);
        log.add(event("b"), 6);
        history.save();

        assertThat(replay()).containsExactly(event("a"), event("b"));
    }

    @Test
    void newManagerCopiesEventsOfLeaderOnce() throws Exception {
        EventLog leader = newLog();
        leader.add(event("a"), 2);
        leader.add(event("b"), 3);
        open(2);
        log.add(event("b"), 3);
        history.sync();
        leaderEvents = Optional.of(leader.history());

        history.sync();
        history.sync();

        assertThat(replay()).containsExactly(event("a"), event("b"));
        assertThat(fetches).isEqualTo(2);
    }

    @Test
    void restoresOnlyTheNewestEventsThatFit() throws Exception {
        open(0);
        for (int i = 1; i <= 1000; i++) {
            log.add(event("e" + i), i);
        }
        history.save();
        log = newLog();
        log.startAfter(1000);
        log.add(event("new"), 1001);

        newHistory().load();

        assertThat(replay()).hasSize(1000).startsWith(event("e2")).endsWith(event("e1000"), event("new"));
    }

    @Test
    void writesOnlyAfterChangeOrKeyRotation() throws Exception {
        open(1);
        log.add(event("a"), 2);
        history.save();
        Files.delete(file());

        history.save();
        assertThat(file()).doesNotExist();

        cipher.rotate();
        history.save();
        assertThat(file()).exists();
    }

    @Test
    void replacesDamagedFile() throws Exception {
        Files.write(file(), new byte[100]);
        open(1);
        log.add(event("a"), 2);
        history.save();

        open(2);

        assertThat(replay()).containsExactly(event("a"));
    }
}
