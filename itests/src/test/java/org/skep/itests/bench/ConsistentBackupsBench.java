package org.skep.itests.bench;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import org.skep.itests.ProcessRunner.Result;
import org.skep.itests.cluster.support.Database;
import org.skep.itests.cluster.support.DatabaseService;
import org.skep.itests.cluster.support.DatabaseService.Backup;
import org.skep.itests.cluster.support.SwarmFixture;
import org.skep.itests.cluster.support.WriteLoad;
import org.skep.itests.hosts.VirtualHosts;

/**
 * {@code itests/bench/run consistent-backups} and {@code backup-pause}: backs up databases under a write load, and
 * checks each snapshot. Prints {@code label|Skep|unit|} for each result. An unusable default backup ends the run.
 *
 * <p>The arguments are the size in megabytes, the load ({@code heavy} or {@code light}), the number of default backups,
 * the number of live backups, and the databases.
 */
public final class ConsistentBackupsBench {
    private ConsistentBackupsBench() {}

    public static void main(String[] arguments) throws IOException {
        int megabytes = Integer.parseInt(arguments[0]);
        Duration interval = arguments[1].equals("light") ? WriteLoad.LIGHT : WriteLoad.HEAVY;
        int defaultRounds = Integer.parseInt(arguments[2]);
        int liveRounds = Integer.parseInt(arguments[3]);
        VirtualHosts hosts = VirtualHosts.of(1).withEngines();
        hosts.start("consistent-backups");
        boolean done = false;
        try {
            SwarmFixture swarm = DatabaseService.createSwarm(hosts);
            for (String name : List.of(arguments).subList(4, arguments.length)) {
                Database database = Database.valueOf(name.toUpperCase(Locale.ROOT));
                try (DatabaseService service = new DatabaseService(hosts, swarm, database, megabytes, interval)) {
                    String label = name + ", " + megabytes + " MB";
                    long start = System.nanoTime();
                    measureDefault(service, label, defaultRounds);
                    if (liveRounds > 0) {
                        measureLive(service, label, liveRounds);
                    }
                    service.assertUndisturbed();
                    System.out.printf(
                            Locale.ROOT,
                            "%s: load|%.0f|transactions/s|%n",
                            label,
                            service.load().acknowledged() * 1e9 / (System.nanoTime() - start));
                }
            }
            done = true;
        } finally {
            hosts.close(!done);
        }
    }

    private static void measureDefault(DatabaseService service, String label, int rounds) {
        List<Double> pauses = new ArrayList<>();
        for (int round = 1; round <= rounds; round++) {
            Backup backup = service.backUp();
            assertThat(backup).matches(Backup::consistent, "is consistent");
            int writes = DatabaseService.assertIntact(service.checkCopy(backup), backup.acknowledged());
            pauses.add(backup.pause().toMillis() / 1000.0);
            System.err.printf(
                    "%s, default backup %d: %d writes, pause of %d ms%n",
                    label, round, writes, backup.pause().toMillis());
        }
        System.out.printf("%s: usable default backups|%d|of %d|%n", label, pauses.size(), rounds);
        System.out.printf(Locale.ROOT, "%s: median pause|%.2f|s|%n", label, MultiHostBench.median(pauses));
        System.out.printf(Locale.ROOT, "%s: longest pause|%.2f|s|%n", label, Collections.max(pauses));
    }

    private static void measureLive(DatabaseService service, String label, int rounds) {
        int usable = 0;
        for (int round = 1; round <= rounds; round++) {
            Backup backup = service.backUp("--mode", "live");
            Result check = service.checkCopy(backup);
            try {
                int writes = DatabaseService.assertIntact(check, backup.acknowledged());
                usable++;
                System.err.printf("%s, live backup %d: %d writes%n", label, round, writes);
            } catch (AssertionError e) {
                System.err.printf(
                        "%s, live backup %d is unusable, after %d acknowledged writes:%n",
                        label, round, backup.acknowledged());
                (check.out() + check.err()).lines().limit(5).forEach(line -> System.err.println("    " + line));
            }
        }
        System.out.printf("%s: usable live backups|%d|of %d|%n", label, usable, rounds);
    }
}
