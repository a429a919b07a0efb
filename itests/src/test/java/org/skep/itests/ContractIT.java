package org.skep.itests;

import static org.assertj.core.api.Assertions.assertThat;
import static org.skep.api.testing.Requirement.CURL;
import static org.skep.api.testing.Requirement.GIT;
import static org.skep.api.testing.Requirement.HAPROXY;
import static org.skep.api.testing.Requirement.RESTIC;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.skep.api.testing.Requires;
import org.skep.itests.differential.KnownDifferences;
import org.skep.protocol.upgrade.PreviousRelease;

/** The batches and API requests that each release has run still give the same results. */
@Requires({CURL, GIT, HAPROXY, RESTIC})
class ContractIT {

    /** These commands require an engine, a second host or a terminal. */
    private static final String NOT_RUNNABLE = "skepd?|Common options|compose (?!config|ls).*"
            + "|network (check|connect|disconnect)|node create|swarm (join|migrate)";

    @Test
    void contractsHold() throws IOException {
        Distribution distribution = Optional.ofNullable(System.getProperty("skep.release"))
                .map(home -> new Distribution(Path.of(home)))
                .orElseGet(Distribution::unpack);
        List<String> releases;
        try (Stream<Path> files = Files.list(Contract.DIRECTORY)) {
            releases = files.map(file -> file.getFileName().toString().replace(".txt", ""))
                    .filter(name -> name.matches("[\\d.]+"))
                    .toList();
        }

        List<String> differences = releases.parallelStream()
                .flatMap(release -> replay(release, distribution).stream())
                .toList();

        KnownDifferences corrections =
                KnownDifferences.parse(Files.readString(Contract.DIRECTORY.resolve("corrections.txt")));
        assertThat(releases).containsExactly(PreviousRelease.VERSION);
        assertThat(differences.stream().filter(difference -> !corrections.explain(difference)))
                .as("results that differ without an entry in corrections.txt")
                .isEmpty();
        assertThat(corrections.unused()).as("unused corrections").isEmpty();
    }

    private static List<String> replay(String release, Distribution distribution) {
        List<String> differences = new ArrayList<>();
        try (ContractNode node = new ContractNode(distribution)) {
            for (Contract.Step step : Contract.read(release).steps()) {
                Set<String> results = node.run(step.input());
                String status = results.iterator().next();
                // With another status, the output is missing too.
                step.results().stream()
                        .limit(step.results().contains(status) ? Long.MAX_VALUE : 1)
                        .filter(expected -> !results.contains(expected))
                        .forEach(expected -> differences.add(
                                "%s: %s: had %s (now %s)".formatted(release, step.name(), expected, status)));
            }
        } catch (IOException | GeneralSecurityException e) {
            throw new IllegalStateException(e);
        }
        return differences;
    }

    @Test
    void stepsCoverEveryCommand() throws IOException {
        String inputs = Contract.read("steps").inputs();

        assertThat(Files.readAllLines(Distribution.sources().resolve("docs/reference/cli.md")).stream()
                        .filter(line -> line.startsWith("## "))
                        .map(line -> line.substring("## ".length()))
                        .filter(command -> !command.matches(NOT_RUNNABLE)))
                .isNotEmpty()
                .allSatisfy(command -> assertThat(inputs.matches("(?sm).*(^|[|&;] )" + command + "\\b.*"))
                        .as(command)
                        .isTrue());
    }
}
