package org.skep.backups.restore;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.skep.api.swarm.NodeQueries;
import org.skep.backups.SampleSwarm;
import org.skep.backups.node.NodeDisk;
import org.skep.protocol.Node;
import org.skep.protocol.NodeDescription;
import org.skep.protocol.volume.StoredBackupTarget;
import org.skep.store.View;

class VolumePlacerTest {

    private final SampleSwarm swarm = new SampleSwarm();
    private final Map<String, NodeDisk.Report> disks = new TreeMap<>();

    private void node(String name, long freeBytes, String... withData) {
        disks.put(name, new NodeDisk.Report(List.of(withData), List.of(), freeBytes));
    }

    /** Returns the node or the obstacle of each volume. */
    private Map<String, String> place() throws InterruptedException {
        View view = new RestoredState(swarm.backup())
                .forNewHosts(StoredBackupTarget.getDefaultInstance(), "first", 1, false, Instant.EPOCH)
                .objects();
        List<Node> nodes = disks.keySet().stream()
                .map(name -> Node.newBuilder()
                        .setId(name)
                        .setDescription(NodeDescription.newBuilder().setHostname(name))
                        .build())
                .toList();
        Map<String, String> result = new TreeMap<>();
        for (VolumePlacer.Placement placement : new VolumePlacer(view, nodes)
                .place(PendingVolume.all(view), requests -> new NodeQueries.Responses<>(disks, Map.of()))) {
            placement
                    .group()
                    .volumes()
                    .forEach(volume -> result.put(
                            volume.name(), placement.node().map(Node::getId).orElse(placement.obstacle())));
        }
        return result;
    }

    @Test
    void keepsTheVolumesOfATaskTogetherAndSpreadsTheOthers() throws InterruptedException {
        Stream.of("data", "log", "uploads").forEach(name -> swarm.savedVolume(name, "old", 10));
        swarm.service("db", "data", "log");
        node("a", 100);
        node("b", 100);
        assertThat(place()).isEqualTo(Map.of("data", "a", "log", "a", "uploads", "b"));
    }

    @Test
    void waitsForANodeThatMeetsTheConstraints() throws InterruptedException {
        swarm.savedVolume("data", "old", 10);
        swarm.service("db", "data").getPlacementBuilder().addConstraints("node.hostname==b");
        node("a", 100);
        assertThat(place().get("data")).contains("no active node meets the constraints node.hostname==b");
        node("b", 100);
        assertThat(place()).containsEntry("data", "b");
    }

    @Test
    void countsTheSpaceOfAllVolumesOnANode() throws InterruptedException {
        swarm.savedVolume("large", "old", 70);
        swarm.savedVolume("small", "old", 40);
        node("a", 100);
        assertThat(place())
                .containsEntry("large", "a")
                .containsEntry("small", "node a has too little free space for 110B of volumes");
        disks.put("a", new NodeDisk.Report(List.of(), List.of("snapshot-large"), 40));
        assertThat(place()).isEqualTo(Map.of("large", "a", "small", "a"));
    }

    @Test
    void neverReplacesTheDataOfAReturningHost() throws InterruptedException {
        swarm.savedVolume("data", "a", 10);
        node("a", 100, "data");
        assertThat(place().get("data")).contains("may be newer than the backup");
        node("b", 100);
        assertThat(place()).containsEntry("data", "b");
    }

    @Test
    void respectsTheLimitOfReplicasPerNode() throws InterruptedException {
        swarm.savedVolume("data-1", "old1", 10);
        swarm.savedVolume("data-2", "old2", 10);
        swarm.service("db", "data-{{.Task.Slot}}").getPlacementBuilder().setMaxReplicas(1);
        node("a", 100);
        assertThat(place().values())
                .containsExactly("a", "node a cannot run another replica of service db; join another node");
    }
}
