package org.skep.raft.internal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.skep.api.testing.Eventually.eventually;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.skep.api.node.ManagerStart;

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
