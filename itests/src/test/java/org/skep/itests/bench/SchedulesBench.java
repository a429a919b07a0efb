package org.skep.itests.bench;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import org.skep.itests.cluster.support.SwarmFixture;
import org.skep.itests.hosts.VirtualHost;
import org.skep.itests.hosts.VirtualHosts;

/**
 * {@code itests/bench/run schedules}: checks that each of 100 due times starts exactly one run. Many jobs are due every
 * minute, and the leader is killed shortly before or while it starts their runs.
 */
public final class SchedulesBench {

    private static final int DUE_TIMES = 100;

    /** When the leader is killed in each round, in milliseconds after the due time. */
    private static final List<Integer> KILL_OFFSETS = List.of(100, -500, 20, 250, 600);

    private static final int QUICK_ROUNDS = 2;

    private final SwarmFixture swarm;
    private final List<String> jobs;

    /** Every run that was listed. A job keeps only its last runs, so each round adds to this set. */
    private final Set<Run> runs = new HashSet<>();

    private record Run(String job, long number, String trigger, Instant started) {}

    private SchedulesBench(SwarmFixture swarm, int jobCount) {
        this.swarm = swarm;
        this.jobs = IntStream.rangeClosed(1, jobCount).mapToObj(n -> "job" + n).toList();
    }

    public static void main(String[] arguments) {
        int rounds = List.of(arguments).contains("--quick") ? QUICK_ROUNDS : KILL_OFFSETS.size();
        VirtualHosts hosts = VirtualHosts.of(3);
        hosts.start("schedules");
        boolean done = false;
        try {
            new SchedulesBench(SwarmFixture.of(hosts.all(), List.of()), DUE_TIMES / rounds).run(rounds);
            done = true;
        } finally {
            hosts.close(!done);
        }
    }

    private void run(int rounds) {
        for (String job : jobs) {
            swarm.skep("service create -d --name " + job + " --schedule '* * * * *' --schedule-overlap allow any true");
        }
        List<Instant> dueTimes = new ArrayList<>();
        for (int offset : KILL_OFFSETS.subList(0, rounds)) {
            VirtualHost leader = swarm.leader();
            Instant due = Instant.now().plusSeconds(65).truncatedTo(ChronoUnit.MINUTES);
            dueTimes.add(due);
            MultiHostBench.pause(Duration.between(Instant.now(), due.plusMillis(offset)));
            leader.skepd().kill();
            // Restart the daemon only after the election, so that another manager takes over.
            swarm.leader();
            leader.skepd().start();
            swarm.awaitHealthy();
            jobs.forEach(job -> awaitSuccess(job, due));
            System.err.printf("%s: %s killed after %d ms; all runs succeeded%n", due, leader, offset);
        }
        // A duplicate run could start late, so list the runs once more.
        jobs.forEach(this::listRuns);
        report(dueTimes);
    }

    private void awaitSuccess(String job, Instant due) {
        List<String> expected = List.of(trigger(due), "Succeeded");
        SwarmFixture.eventually(
                job + " has run for " + due,
                () -> listRuns(job).stream().anyMatch(row -> row.subList(0, 2).equals(expected)));
    }

    private List<List<String>> listRuns(String job) {
        List<List<String>> rows =
                SwarmFixture.table(swarm.anyManager(), "service runs " + job, "Trigger", "State", "Run", "Started");
        for (List<String> row : rows) {
            if (!row.get(1).equals("Skipped")) {
                runs.add(new Run(job, Long.parseLong(row.get(2)), row.get(0), Instant.parse(row.get(3))));
            }
        }
        return rows;
    }

    private void report(List<Instant> dueTimes) {
        int checked = 0;
        long longestDelay = 0;
        for (String job : jobs) {
            for (Instant due : dueTimes) {
                List<Run> started = runs.stream()
                        .filter(run -> run.job().equals(job) && run.trigger().equals(trigger(due)))
                        .toList();
                assertThat(started).as("runs of %s for %s", job, due).hasSize(1);
                Duration delay = Duration.between(due, started.get(0).started());
                longestDelay = Math.max(longestDelay, delay.toSeconds());
                checked++;
            }
        }
        System.out.printf("leaders killed|%d||%n", dueTimes.size());
        System.out.printf("due times with exactly one run|%d||%n", checked);
        System.out.printf("longest delay of a start|%d|s|%n", longestDelay);
    }

    private static String trigger(Instant due) {
        return "schedule " + due;
    }
}
