package org.skep.simulation.release;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Checks the rules for releases and backups against random sequences of commands and faults. A failure prints its seed
 * and the shortest sequence that still fails. {@code -Dskep.seed} sets the first seed, {@code -Dskep.sequences} the
 * number of sequences, and {@code -Dskep.failures} the number of failures after which the test ends.
 */
@Tag("seeded")
@Tag("slow")
class ReleaseModelTest {
    private static final int STEPS = 25;
    private static final int DEFAULT_SEQUENCES = 50;

    @TempDir
    Path stateDir;

    private final Set<String> accepted = new HashSet<>();

    @Test
    void failedReleasesChangeNothingAndReportedBackupsCanBeRestored() throws IOException, InterruptedException {
        long first = Long.getLong("skep.seed", 1);
        long end = first + Integer.getInteger("skep.sequences", DEFAULT_SEQUENCES);
        List<String> failures = new ArrayList<>();
        for (long seed = first; seed < end && failures.size() < Integer.getInteger("skep.failures", 1); seed++) {
            List<Long> steps = new SplittableRandom(seed).longs(STEPS).boxed().toList();
            Optional<String> failure = run(steps);
            if (failure.isPresent()) {
                failures.add("seed " + seed + ":\n" + shrink(steps, failure.get()));
            }
        }
        assertThat(failures)
                .withFailMessage(() -> String.join("\n\n", failures))
                .isEmpty();
        // A few sequences cannot use every command.
        if (end - first >= DEFAULT_SEQUENCES) {
            assertAllCommandsHadAnEffect();
        }
    }

    private void assertAllCommandsHadAnEffect() {
        assertThat(accepted)
                .as("the commands that had an effect")
                .contains(
                        "stack deploy",
                        "git push",
                        "stack promote",
                        "stack rollback",
                        "service rollback",
                        "automatic rollback",
                        "service update",
                        "add password",
                        "update content",
                        "secret rm",
                        "replace script",
                        "stack restore",
                        "swarm restore",
                        "deploy retention",
                        "roll back retention");
    }

    private String shrink(List<Long> steps, String failure) throws IOException, InterruptedException {
        List<Long> shortest = steps;
        String report = failure;
        for (Long step : steps) {
            List<Long> shorter =
                    shortest.stream().filter(other -> !other.equals(step)).toList();
            Optional<String> remaining = run(shorter);
            if (remaining.isPresent()) {
                shortest = shorter;
                report = remaining.get();
            }
        }
        return shortest.size() < steps.size() ? shrink(shortest, report) : report;
    }

    /** Returns the steps and the error of a sequence that fails. */
    private Optional<String> run(List<Long> steps) throws IOException, InterruptedException {
        List<String> log = new ArrayList<>();
        try (Sequence sequence = new Sequence(log, accepted, stateDir)) {
            sequence.run(steps);
            return Optional.empty();
        } catch (AssertionError e) {
            log.add(e.getMessage().replaceAll("\\s+", " "));
        } catch (RuntimeException e) {
            log.add(e + " at " + Stream.of(e.getStackTrace()).limit(6).toList());
        }
        return Optional.of(String.join("\n", log));
    }
}
