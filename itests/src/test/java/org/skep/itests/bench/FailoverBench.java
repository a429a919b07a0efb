package org.skep.itests.bench;

import java.io.IOException;
import java.time.Duration;
import java.util.Locale;
import org.skep.itests.cluster.support.Database;
import org.skep.itests.cluster.support.DatabaseService;
import org.skep.itests.cluster.support.SwarmFixture;
import org.skep.itests.cluster.support.WriteLoad;
import org.skep.itests.hosts.VirtualHost;
import org.skep.itests.hosts.VirtualHosts;

/**
 * {@code itests/bench/run failover}: cuts the power of PostgreSQL's host between two scheduled backups, and waits until
 * the policy {@code restore} has started the database on another worker. Prints {@code label|Skep|unit|} for each
 * result.
 */
public final class FailoverBench {
    private static final int MEGABYTES = 200;
    private static final int DELAY_SECONDS = 10;
    private static final Duration HALF_INTERVAL = Duration.ofSeconds(30);

    private FailoverBench() {}

    public static void main(String[] arguments) throws IOException {
        VirtualHosts hosts = VirtualHosts.of(3).withEngines();
        hosts.start("failover");
        boolean done = false;
        try {
            SwarmFixture swarm = DatabaseService.createSwarm(hosts);
            try (DatabaseService service =
                    new DatabaseService(hosts, swarm, Database.POSTGRESQL, MEGABYTES, WriteLoad.LIGHT)) {
                measure(swarm, service);
            }
            done = true;
        } finally {
            hosts.close(!done);
        }
    }

    private static void measure(SwarmFixture swarm, DatabaseService service) {
        DatabaseService.Backup first = service.backUp();
        swarm.skep("backup schedule '* * * * *' --volume postgresql --target " + DatabaseService.TARGET);
        swarm.skep("volume update postgresql --relocate restore --restore-after " + DELAY_SECONDS + "s");
        MultiHostBench.await(() -> !service.lastSnapshot().equals(first.snapshot()));
        MultiHostBench.pause(HALF_INTERVAL);
        service.assertUndisturbed();

        VirtualHost lost = service.host();
        VirtualHost spare = swarm.workers().stream()
                .filter(worker -> worker != lost)
                .findFirst()
                .orElseThrow();
        double untilDown = MultiHostBench.timeUntil(
                lost::powerOff,
                () -> SwarmFixture.status(swarm.anyManager(), lost).equals("Down"));
        double untilResponse = MultiHostBench.timeUntil(
                () -> {}, () -> service.sql(spare, "select max(id) from writes").status() == 0);
        int writes = DatabaseService.assertIntact(service.checkTask(), first.acknowledged());

        print("power cut until the node is down", untilDown);
        print("end of the delay until the first response", untilResponse - DELAY_SECONDS);
        print("power cut until the first response", untilDown + untilResponse);
        print(
                "lost period of acknowledged writes",
                service.load().periodAfter(writes).toMillis() / 1000.0);
    }

    private static void print(String label, double seconds) {
        System.out.printf(Locale.ROOT, "%s|%.1f|s|%n", label, seconds);
    }
}
