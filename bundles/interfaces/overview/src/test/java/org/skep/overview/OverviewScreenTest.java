package org.skep.overview;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.skep.api.command.Outcome;
import org.skep.api.command.Session;
import org.skep.api.monitor.Cell;
import org.skep.api.monitor.DashboardSection;
import org.skep.overview.snapshot.ClusterSnapshot;

class OverviewScreenTest {

    private record FixedScreen(int width, int height, boolean colour) implements Session.Screen {
        @Override
        public Session.Keys raw(Runnable resized) {
            throw new UnsupportedOperationException();
        }
    }

    private static final ClusterSnapshot SNAPSHOT = ClusterSnapshot.EMPTY
            .with("swarm", Map.of("managerSummary", "1 manager, no fault tolerance."))
            .with("nodes", Map.of("n1", Map.of("name", "host1", "state", "ready")))
            .with(
                    "services",
                    IntStream.range(0, 1_500)
                            .boxed()
                            .collect(Collectors.toMap(
                                    i -> "id" + i,
                                    i -> Map.of(
                                            "name", "web" + i, "status", Map.of("kind", i == 999 ? "bad" : "good")))));

    private static List<String> render(SectionJson.Section... sections) {
        Outcome outcome = new OverviewScreen(
                        SNAPSHOT,
                        List.of(sections),
                        Optional.of(new FixedScreen(80, 24, false)),
                        Instant.parse("2026-01-01T03:00:00Z"))
                .render();
        return ((Outcome.Several) outcome)
                .outcomes().stream()
                        .flatMap(part -> part instanceof Outcome.Text text
                                ? text.lines().stream()
                                : lines((Outcome.Table<?>) part))
                        .toList();
    }

    private static <T> Stream<String> lines(Outcome.Table<T> table) {
        return Stream.concat(
                Stream.of(table.columns().get(0).header()),
                table.rows().stream()
                        .map(row -> table.columns().stream()
                                .map(column -> String.valueOf(column.value().apply(row)))
                                .collect(Collectors.joining("  "))));
    }

    @Test
    void largeSwarmFitsOnOneScreenWithProblemsFirst() {
        List<Cell> cells = List.of(Cell.of("disk/host1"), Cell.of("2026-01-01T01:00:00Z"), Cell.of("x".repeat(200)));
        DashboardSection.Content alerts = new DashboardSection.Content(
                List.of("Alert", "Since", "Summary"),
                List.of(new DashboardSection.Row(cells, List.of())),
                List.of(),
                "1 alert is firing");

        List<String> lines = render(new SectionJson.Section("Alerts", "", alerts, ""));

        assertThat(lines).hasSize(21).allMatch(line -> line.length() <= 80);
        assertThat(lines.get(0)).isEqualTo("1 alert is firing.");
        assertThat(String.join("\n", lines))
                .containsSubsequence("ALERT\ndisk/host1  2h ago", "NODE\nhost1", "SERVICE (11 of 1500)\nweb999 ");
    }

    @Test
    void sectionThatFailedIsAProblem() {
        assertThat(render(new SectionJson.Section("Routes", "", DashboardSection.Content.EMPTY, "timed out")))
                .startsWith("The swarm has 1 problem.")
                .contains("Cannot read Routes: timed out");
    }

    @Test
    void longProblemIsWrapped() {
        String error = "no answer ".repeat(20) + "from host1";

        List<String> lines = render(new SectionJson.Section("Routes", "", DashboardSection.Content.EMPTY, error));

        assertThat(lines).hasSize(21).allMatch(line -> line.length() <= 80);
        assertThat(String.join("\n", lines).replace("\n  ", " ")).contains("has 1 problem", error);
    }
}
