package org.skep.raft.internal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.skep.api.testing.Eventually.eventually;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.skep.api.testing.TestCipher;
import org.skep.daemon.ManagerStart;
import org.skep.store.View;
import org.skep.store.generation.Generation;
import org.skep.store.internal.DelayedPersistence;
import org.skep.store.internal.ReplicatedStore;
import org.skep.store.inventory.Inventory;

/** Tests the log after force-new-cluster. */
class ForceNewClusterTest {

    @TempDir
    Path directory;

    private final List<TestRaftManager> running = new ArrayList<>();
    private final RetryingLeaderClient group = new RetryingLeaderClient(running);

    @AfterEach
    void close() {
        running.forEach(TestRaftManager::close);
    }

    @Test
    void eachForceSupersedesThePreviousGeneration() throws Exception {
        TestRaftCluster swarm = new TestRaftCluster(directory);
        Generation previous;
        try (TestRaftManager founder = swarm.start("a", ManagerStart.FOUND).awaitLeadership()) {
            previous = founder.consensus().generation().orElseThrow();
        }
        for (int i = 0; i < 2; i++) {
            try (TestRaftManager forced =
                    swarm.start("a", ManagerStart.FORCE_NEW_CLUSTER).awaitLeadership()) {
                Generation next = forced.consensus().generation().orElseThrow();
                assertThat(next.supersedes(previous)).isTrue();
                previous = next;
            }
        }
    }

    @Test
    void storedLogHasSnapshotAndLaterEntries() throws Exception {
        Path state = directory.resolve("single");
        try (TestRaftManager manager = new TestRaftManager(state, 5).awaitLeadership()) {
            for (int i = 0; i < 8; i++) {
                manager.write("config" + i);
            }
            eventually("a snapshot", () -> Files.exists(state.resolve("raft/snapshot")));
            manager.write("last");
        }

        View view = Inventory.replay(new StoredLogReader(state, new TestCipher()));

        assertThat(view.configs().size()).isEqualTo(9);
    }

    @Test
    void storeStartsFromTheSnapshotOnlyIfItsFileIsOlder() throws Exception {
        Path state = directory.resolve("single");
        try (TestRaftManager manager = new TestRaftManager(state, 5).awaitLeadership()) {
            for (int i = 0; i < 8; i++) {
                manager.write("config" + i);
            }
            eventually("a snapshot", () -> Files.exists(state.resolve("raft/snapshot")));
        }
        try (TestRaftManager manager = new TestRaftManager(state, 1000).awaitLeadership()) {
            manager.write("last");
        }
        assertThat(configsAtStart(state)).isEqualTo(9);

        Files.delete(state.resolve("store.db"));
        assertThat(configsAtStart(state)).isBetween(1, 8);
        try (TestRaftManager manager = new TestRaftManager(state, 1000).awaitLeadership()) {
            assertThat(manager.read("last")).isPresent();
        }
    }

    private static int configsAtStart(Path state) {
        ReplicatedStore store = ReplicatedStore.create(
                new DelayedPersistence(state.resolve("store.db"), Duration.ofDays(1), new TestCipher()),
                new StoredLogReader(state, new TestCipher()),
                Clock.systemUTC());
        try {
            return store.view().configs().size();
        } finally {
            store.close();
        }
    }

    @Test
    void newMemberNeverSeesPreviousConfiguration() throws Exception {
        TestRaftCluster swarm = new TestRaftCluster(directory);
        running.add(swarm.start("a", ManagerStart.FOUND).awaitLeadership());
        running.get(0).write("first");
        running.add(swarm.start("b", ManagerStart.JOIN));
        group.add("b");
        running.forEach(TestRaftManager::close);
        running.clear();

        TestRaftManager a = swarm.start("a", ManagerStart.FORCE_NEW_CLUSTER).awaitLeadership();
        running.add(a);
        a.write("second");
        TestRaftManager d = swarm.start("d", ManagerStart.JOIN);
        running.add(d);
        group.add("d");

        eventually("d has all writes", () -> d.read("second").isPresent());
        assertThat(d.read("first")).isPresent();
        assertThat(swarm.directory("d").resolve("raft/snapshot")).exists();
    }
}
