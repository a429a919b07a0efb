package org.skep.control.server.volume;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.HashMap;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.skep.protocol.Node;
import org.skep.protocol.Volume;
import org.skep.protocol.VolumeLocations;
import org.skep.protocol.store.ObjectChange;
import org.skep.protocol.volume.VolumeData;
import org.skep.protocol.volume.VolumeLocation;
import org.skep.protocol.volume.VolumeReport;
import org.skep.store.View;
import org.skep.store.inventory.Inventory;

class FoundCopiesTest {

    private final Map<String, VolumeReport> reports = new HashMap<>();

    @Test
    void searchForMissingDataContinuesOnNodesThatJoinLater() {
        Volume.Builder restored = Volume.newBuilder().setRestored(true);
        restored.addLocationsBuilder().setNodeId("source");

        Volume missing = joinAndSearch("source", VolumeData.newBuilder(), restored.build());
        Volume found = joinAndSearch(
                "destination", VolumeData.newBuilder().setExists(true).setHasContent(true), missing);

        assertThat(VolumeLocations.current(found))
                .extracting(VolumeLocation::getNodeId)
                .containsExactly("destination");
        assertThat(found.getRestored()).isFalse();
    }

    private Volume joinAndSearch(String nodeId, VolumeData.Builder data, Volume volume) {
        reports.put(
                nodeId,
                VolumeReport.newBuilder().putVolumes("data", data.build()).build());
        View view = Inventory.view(reports.keySet().stream()
                .map(id -> ObjectChange.newBuilder()
                        .setNode(Node.newBuilder().setId(id))
                        .build())
                .toList());
        return new FoundCopies(view, "data", reports).addTo(volume);
    }
}
