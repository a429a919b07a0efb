package org.skep.docker.api.engine;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.skep.docker.api.http.ApiCall;
import org.skep.docker.json.JsonReader;
import org.skep.docker.json.JsonValue;

class DiskUsageAdapterTest {

    @Test
    void addsTotalsAndKeepsTheOlderFields() {
        Map<String, Object> response = Map.of(
                "LayersSize",
                13,
                "Images",
                List.of(
                        Map.of("Containers", 1, "Size", 10, "SharedSize", 4),
                        Map.of("Containers", 0, "Size", 7, "SharedSize", 4)));

        JsonValue json = JsonReader.read(DiskUsageAdapter.adapt(ApiCall.toJsonLine(response)));

        assertThat(List.of(
                        "LayersSize",
                        "ImageUsage.TotalSize",
                        "ImageUsage.ActiveCount",
                        "ImageUsage.Reclaimable",
                        "VolumeUsage.TotalCount"))
                .map(path -> json.at(path).orElseThrow().count())
                .containsExactly(13L, 13L, 1L, 3L, 0L);
    }
}
