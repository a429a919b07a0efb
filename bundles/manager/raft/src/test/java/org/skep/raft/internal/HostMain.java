package org.skep.raft.internal;

import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.skep.api.SkepException;
import org.skep.api.testing.TestAuthority;
import org.skep.daemon.Endpoint;
import org.skep.daemon.ManagerStart;
import org.skep.store.Consensus;

/**
 * Runs one manager per host, for manual measurements: {@code HostMain NODE-ID SHARED-DIRECTORY HOST=ADDRESS...}. The
 * first host initializes the cluster. The leader adds the others and writes continuously. Prints acknowledged writes
 * and leader changes, with the time in milliseconds.
 */
final class HostMain {

    private static final Duration WRITE_DELAY = Duration.ofSeconds(1);
    private static final long PAUSE_MILLIS = Integer.getInteger("skep.pause", 5);

    private HostMain() {}

    public static void main(String[] args) throws Exception {
        String self = args[0];
        Path shared = Path.of(args[1]);
        Path own = shared.resolve(self);
        TestRaftCluster swarm = new TestRaftCluster(shared, TestAuthority.of(shared.resolve("authority")));
        String first = null;
        for (String host : List.of(args).subList(2, args.length)) {
            String[] parts = host.split("=");
            first = first == null ? parts[0] : first;
            swarm.setAddress(parts[0], Endpoint.parse(parts[1], Endpoint.MANAGER_PORT));
        }
        boolean found = self.equals(first) && !Files.exists(own);
        TestRaftManager manager = new TestRaftManager(
                swarm, self, own, found ? ManagerStart.FOUND : ManagerStart.JOIN, 10_000, WRITE_DELAY);
        PrintStream out = new PrintStream(System.out, true, StandardCharsets.UTF_8);
        manager.consensus().follow(status -> out.println(System.currentTimeMillis() + " S " + status));
        String run = Long.toString(System.currentTimeMillis(), 36);
        for (int i = 0; true; i++) {
            if (manager.leads()) {
                addOthers(manager, out);
                write(manager, self + "-" + run + "-" + i, i, out);
            }
            TimeUnit.MILLISECONDS.sleep(PAUSE_MILLIS);
        }
    }

    private static void write(TestRaftManager manager, String id, int i, PrintStream out) throws InterruptedException {
        try {
            manager.write(id, i % 50 * 10);
            out.println(System.currentTimeMillis() + " W " + id + " .");
        } catch (SkepException e) {
            out.println(System.currentTimeMillis() + " E " + e.code() + " " + id);
        }
    }

    private static void addOthers(TestRaftManager manager, PrintStream out) {
        for (Consensus.Member member : manager.consensus().status().members()) {
            if (!member.voter() && member.reachable()) {
                long begin = System.currentTimeMillis();
                manager.consensus()
                        .add(member.nodeId(), Duration.ofSeconds(5))
                        .whenComplete((done, failure) -> out.println(System.currentTimeMillis() + " A "
                                + member.nodeId() + " " + (System.currentTimeMillis() - begin) + " ms " + failure))
                        .toCompletableFuture()
                        .exceptionally(failure -> null)
                        .join();
            }
        }
    }
}
