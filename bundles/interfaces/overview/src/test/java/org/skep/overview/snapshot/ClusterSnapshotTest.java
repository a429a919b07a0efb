package org.skep.overview.snapshot;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class ClusterSnapshotTest {

    private final ClusterSnapshot before = ClusterSnapshot.EMPTY
            .with("tasks", Map.of("a", "running", "b", "running"))
            .with("nodes", Map.of("n", "ready"));

    @Test
    void deltaFromEmptySnapshotContainsEverything() {
        assertThat(before.deltaSince(ClusterSnapshot.EMPTY))
                .isEqualTo(Map.of(
                        "set", Map.of("tasks", Map.of("a", "running", "b", "running"), "nodes", Map.of("n", "ready"))));
    }

    @Test
    void deltaContainsOnlyChanges() {
        ClusterSnapshot now = before.with("tasks", Map.of("a", "failed", "c", "new"));

        assertThat(now.deltaSince(before))
                .isEqualTo(Map.of(
                        "set", Map.of("tasks", Map.of("a", "failed", "c", "new")),
                        "gone", Map.of("tasks", List.of("b"))));
    }

    @Test
    void deltaOfEqualSnapshotsIsEmpty() {
        assertThat(before.with("tasks", Map.of("b", "running", "a", "running")).deltaSince(before))
                .isEmpty();
    }
}
