package org.skep.itests;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.skep.api.testing.Requirement;
import org.skep.api.testing.Requires;

/** Checks that a command reads no more objects in a larger swarm, including the work that the command causes. */
@Requires({Requirement.SSH, Requirement.RESTIC})
class GrowthIT {

    private static final int SMALL = 4;
    private static final int LARGE = 64;

    /** Reading one kind of object for each added stack would be twice as much. */
    private static final int TOLERANCE = (LARGE - SMALL) / 2;

    /** The history samples all services every ten seconds, which adds to the count of the command that runs then. */
    private static final int MAX_ROUNDS = 5;

    /** Longer than the pause between two calls of a controller. */
    private static final Duration POLL_INTERVAL = Duration.ofMillis(150);

    /** The login and timers read a few objects. */
    private static final int BACKGROUND_READS = 20;

    private static final ComponentJar READS = new ComponentJar(
            "org.example.reads", 1, "org.skep.api.command,org.skep.api.monitor,picocli", ReadsCommand.class, """
            <scr:component xmlns:scr="http://www.osgi.org/xmlns/scr/v1.5.0" name="Reads" init="1">
              <property name="skep.command.name" value="reads"/>
              <service scope="prototype"><provide interface="org.skep.api.command.ShellCommand"/></service>
              <reference name="store" interface="org.skep.api.monitor.MetricSource" parameter="0"
                  target="(component.name=org.skep.store.internal.StoreMetrics)"/>
              <implementation class="org.skep.itests.ReadsCommand"/>
            </scr:component>
            """);

    private SkepNode node;
    private int round;

    @Test
    void commandsReadOnlyRelatedObjects(@TempDir Path directory) throws IOException {
        try (SkepNode started = SkepNode.started("growth")) {
            node = started;
            node.shareSshConnections(directory);
            node.init();
            run("bundle install " + READS.write(directory.resolve("reads.jar")));
            // No node has the label, so no proxy listens on this machine.
            run("plugin set ingress node-label=proxy=true 'internal-names=*.test'");
            run(
                    "service create --detach --no-resolve-image --name tasks --replicas 0 --update-monitor 100ms busybox sleep 1000");
            run("echo password | secret create password -");
            run("backup-target create growth --password-secret password --repository " + directory.resolve("backups"));
            run("user add ci --role operator --stack mine --key - <<EOF\n"
                    + Files.readString(Path.of(key() + ".pub")).strip() + "\nEOF");
            grow(0, SMALL);
            run("service scale tasks=" + SMALL);
            Map<String, Long> small = measureRound(all -> true);
            long smallListing = measure("local", "service ls");

            grow(SMALL, LARGE);
            assertThat(measure("local", "service ls") - smallListing)
                    .as("a command that reads all services")
                    .isGreaterThan(TOLERANCE);
            // The tasks on a node are related to a change of the node, so that command comes before the new tasks.
            assertNoExcess(small, command -> command.startsWith("node "));
            run("service scale tasks=" + LARGE);
            assertNoExcess(small, command -> !command.startsWith("node "));
        }
    }

    private void assertNoExcess(Map<String, Long> small, Predicate<String> selected) throws IOException {
        Map<String, Long> excess = new LinkedHashMap<>(small);
        excess.keySet().removeIf(selected.negate());
        assertThat(excess).as("the selected commands").isNotEmpty();
        for (int i = 0; i < MAX_ROUNDS && !excess.isEmpty(); i++) {
            measureRound(excess::containsKey)
                    .forEach((command, reads) -> excess.put(command, reads - small.get(command)));
            excess.values().removeIf(reads -> reads <= TOLERANCE);
        }
        assertThat(excess)
                .as("additional reads with %d more stacks", LARGE - SMALL)
                .isEmpty();
    }

    private void grow(int from, int to) throws IOException {
        String stack = read("stack.skep");
        run(IntStream.range(from, to)
                .mapToObj(n -> stack.replace("@N@", Integer.toString(n)))
                .collect(Collectors.joining()));
        awaitRelease("app" + (to - 1));
    }

    /** The leader checks an unfinished release on a timer, which would add to the counts of later commands. */
    private void awaitRelease(String stack) {
        await().atMost(Duration.ofMinutes(1))
                .until(() -> run("stack history " + stack).contains("Succeeded"));
    }

    /** Runs all commands, because they depend on each other, and returns the reads of the selected commands. */
    private Map<String, Long> measureRound(Predicate<String> selected) throws IOException {
        round++;
        Map<String, Long> reads = new LinkedHashMap<>();
        for (Map.Entry<String, String> file :
                List.of(Map.entry("local", "commands.txt"), Map.entry("ci", "limited.txt"))) {
            for (String line : read(file.getValue())
                    .lines()
                    .filter(text -> !text.startsWith("#"))
                    .toList()) {
                String command = line.replace("@N@", Integer.toString(round)).replace("\\n", "\n");
                if (selected.test(line)) {
                    reads.put(line, measure(file.getKey(), command));
                } else {
                    runAs(file.getKey(), command);
                }
                if (file.getKey().equals("ci") && line.startsWith("stack deploy")) {
                    awaitRelease("mine");
                }
            }
        }
        return reads;
    }

    /** Returns the reads from the start of the command until the daemon is quiet. */
    private long measure(String user, String command) {
        long before = readsWhenQuiet();
        runAs(user, command);
        return readsWhenQuiet() - before;
    }

    private long readsWhenQuiet() {
        List<Long> totals = new ArrayList<>(List.of(totalReads()));
        await().pollInterval(POLL_INTERVAL).atMost(Duration.ofMinutes(1)).until(() -> {
            totals.add(0, totalReads());
            return totals.get(0) - totals.get(1) <= BACKGROUND_READS;
        });
        return totals.get(0);
    }

    private long totalReads() {
        return Long.parseLong(run("reads").strip());
    }

    private String run(String batch) {
        return runAs("local", batch);
    }

    private String runAs(String user, String batch) {
        return node.sshAs(user, key(), batch + "\n", "source -").expectSuccess();
    }

    private Path key() {
        return node.stateDir().resolve("ssh/client_key");
    }

    private static String read(String name) throws IOException {
        return Files.readString(Distribution.sources()
                .resolve("itests/src/test/resources/growth")
                .resolve(name));
    }
}
