package org.skep.history;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.skep.api.monitor.History;
import org.skep.api.monitor.SeriesKey;
import org.skep.api.monitor.Unit;
import org.skep.api.node.SwarmMembership;
import org.skep.api.swarm.NodeQueries;
import org.skep.history.usage.ServiceSeries;
import org.skep.testkit.FakeNodeQueries;
import org.skep.testkit.TestService;
import org.skep.testkit.TestSwarm;

class HistoryTest {

    private static final SeriesKey KEY = key("web");
    private static final Duration HOUR = Duration.ofHours(1);

    @TempDir
    Path directory;

    private final TestSwarm swarm = new TestSwarm();

    @AfterEach
    void close() {
        swarm.close();
        assertThat(swarm.failures()).isEmpty();
    }

    private static SeriesKey key(String service) {
        return new SeriesKey(SeriesKey.SERVICE, service, "cpu", Unit.PERCENT);
    }

    private LocalHistory open(String node) throws IOException {
        return new LocalHistory(Files.createDirectories(directory.resolve(node)), swarm::now);
    }

    private void record(LocalHistory history, Duration length, double value) {
        for (long i = 0; i < length.toSeconds() / 10; i++) {
            history.store().record(swarm.now(), Map.of(KEY, value));
            swarm.advance(Duration.ofSeconds(10));
        }
    }

    @Test
    void keepsAnHourInDetailAndADayAsAverages() throws IOException {
        LocalHistory history = open("a");
        record(history, Duration.ofSeconds(150), 1);
        record(history, Duration.ofSeconds(150), 3);
        assertThat(history.read(KEY, HOUR).samples().toArray()).hasSize(30).containsOnly(1, 3);

        swarm.advance(Duration.ofHours(23));
        assertThat(history.read(KEY, HOUR).samples()).isEmpty();
        assertThat(history.read(KEY, History.MAX_RANGE).samples()).containsExactly(2.0);

        swarm.advance(Duration.ofHours(2));
        history.store().record(swarm.now(), Map.of());
        assertThat(history.keys(SeriesKey.SERVICE, "web")).isEmpty();
    }

    @Test
    void survivesARestartADamagedFileAndAChangedClock() throws IOException {
        LocalHistory history = open("a");
        record(history, Duration.ofHours(2), 7);
        history.save();
        for (Duration range : List.of(HOUR, History.MAX_RANGE)) {
            assertThat(open("a").read(KEY, range)).isEqualTo(history.read(KEY, range));
        }

        swarm.setClockBack(Duration.ofDays(3));
        record(history, Duration.ofSeconds(10), 9);
        assertThat(history.read(KEY, HOUR).samples()).containsExactly(9.0);

        Files.writeString(directory.resolve("a/series-1.gz"), "damaged");
        assertThat(open("a").read(KEY, HOUR).samples()).isEmpty();
        history.depart();
        history.save();
        assertThat(directory.resolve("a")).isEmptyDirectory();
    }

    @Test
    void fullStoreRefusesNewSeriesUntilOthersAreIdle() throws IOException {
        SeriesStore store = open("a").store();
        store.record(swarm.now(), many(SeriesStore.MAX_SERIES));
        assertThat(store.record(swarm.now(), Map.of(KEY, 1.0))).isEqualTo(1);

        swarm.advance(Duration.ofMinutes(11));
        assertThat(store.record(swarm.now(), Map.of(KEY, 1.0))).isZero();
    }

    private static Map<SeriesKey, Double> many(int count) {
        return IntStream.range(0, count).boxed().collect(Collectors.toMap(n -> key("service" + n), n -> (double) n));
    }

    @Test
    void managerFillsItsGapsFromAnotherManager() throws IOException {
        LocalHistory own = open("own");
        LocalHistory other = open("other");
        record(own, Duration.ofMinutes(5), 1);
        record(other, Duration.ofHours(2), 2);
        other.store().record(swarm.now(), many(500));
        NodeQueries queries = new FakeNodeQueries(node -> Optional.of(new HistoryCopy(other)));
        HistoryReplicator replicator =
                new HistoryReplicator(own, swarm.swarm(), queries, new SwarmMembership("own", "swarm"));

        replicator.copy();
        record(other, Duration.ofMinutes(1), 3);
        replicator.copy();

        assertThat(own.read(KEY, HOUR)).isEqualTo(other.read(KEY, HOUR));
        assertThat(own.read(KEY, History.MAX_RANGE).samples().toArray())
                .hasSize(26)
                .startsWith(1, 2);
        many(500).forEach((key, value) -> assertThat(own.read(key, HOUR).last()).isEqualTo(value));
        replicator.stop();
    }

    @Test
    void samplesServicesDespiteAFailingSource() throws IOException {
        LocalHistory history = open("a");
        Sampler sampler = new Sampler(history);
        sampler.bindSource(() -> {
            throw new IllegalStateException("broken");
        });
        sampler.bindSource(new ServiceSeries(swarm.swarm()));
        String service = swarm.deploy(TestService.replicated("web", 2));
        swarm.runTasks("web");
        swarm.view().tasks(service).forEach(task -> swarm.setCpu(task.id(), 0.25));

        swarm.start(sampler);
        swarm.advance(Duration.ofSeconds(65));
        sampler.stop();

        // The first of the seven samples has no earlier CPU time to compare with.

        assertThat(history.read(KEY, HOUR).samples().toArray()).hasSize(6).containsOnly(50);
    }
}
