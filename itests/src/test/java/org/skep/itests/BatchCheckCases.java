package org.skep.itests;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.assertj.core.api.SoftAssertions;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests {@code --check} with the shipped commands, on a node that is not in a swarm. */
abstract class BatchCheckCases extends SharedNodeCases {

    /** Each line has a command, and a part of the command's error. */
    private static final String INVALID = """
            service ls --filter colour=red                          => not a valid filter key
            service ps --filter desired-state=happy web             => not a valid value
            secret ls --filter name                                 => KEY=VALUE
            network prune --filter until=never                      => a time
            volume prune --filter size=1                            => not a valid filter key
            events --filter type=cat                                => not a valid value
            compose ps --status happy                               => not a valid value
            alert ls --filter colour=red                            => not a valid filter
            route ls --filter colour=red                            => not a valid filter
            image ls --filter colour=red                            => not a valid filter
            node ls --format 'table {{.ID'                          => template
            node inspect --format '{{frob .}}' self                 => frob
            events --format '{{end}}'                               => template
            service inspect --pretty --format json web              => cannot be combined
            backup schedule --target main '61 * * * *'              => 61
            service create --schedule '61 * * * *' busybox          => 61
            service update --schedule-timezone Mars/Base --schedule @daily web => Mars/Base
            service create --mode global --replicas 2 busybox       => replicas
            service update --rollback --replicas 2 web              => cannot be combined
            stack deploy --git-secret key shop                      => requires
            node drain --timeout 1m self                            => requires --wait
            swarm init --if-not-exists --force-new-cluster          => cannot be combined
            swarm init --default-addr-pool 10.0.0.0/8,10.1.0.0/16   => overlap
            swarm ca --cert-expiry 48h                              => requires the --rotate flag
            network create --gateway 10.0.0.1 back                  => needs a --subnet
            secret create --driver vault key                        => isn't supported
            secret create key                                       => missing: FILE
            """;

    BatchCheckCases(SkepNode node) {
        super(node);
    }

    @Test
    void checkReportsTheErrorsOfARun(@TempDir Path directory) throws IOException {
        List<String[]> cases =
                INVALID.lines().map(line -> line.split(" +=> ", 2)).toList();
        Path file = Files.write(
                directory.resolve("invalid.skep"),
                cases.stream().map(parts -> parts[0]).toList());
        // The node is in no swarm yet.
        node.skepWithInput("volume ls -f dangling=true\nnetwork ls -f dangling=true\n", "--check", "-f", "-")
                .expectSuccess();
        List<String> checked = node.skep("--check", "-f", file.toString())
                .expect(2)
                .err()
                .lines()
                .toList();

        SoftAssertions.assertSoftly(softly -> {
            for (int i = 0; i < cases.size(); i++) {
                String location = "line " + (i + 1) + ": ";
                softly.assertThat(checked.stream()
                                .filter(line -> line.contains(location))
                                .findAny()
                                .orElse(""))
                        .as(cases.get(i)[0])
                        .contains(cases.get(i)[1]);
            }
        });
        assertThat(node.skep("--keep-going", "-f", file.toString()).err().lines())
                .filteredOn(line -> line.startsWith("Error: "))
                .containsExactlyElementsOf(checked.stream()
                        .map(line -> line.replaceFirst("^Error: .*?line \\d+: ", "Error: "))
                        .toList());
    }
}
