package org.skep.itests.cluster.support;

import static org.assertj.core.api.Assertions.assertThat;
import static org.skep.itests.cluster.support.SwarmFixture.eventually;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.skep.api.testing.Program;
import org.skep.itests.ProcessRunner;
import org.skep.itests.ProcessRunner.Result;
import org.skep.itests.hosts.VirtualHost;
import org.skep.itests.hosts.VirtualHosts;

/**
 * PostgreSQL on a volume that moves between two workers, with a client that inserts rows throughout. The service runs
 * the machine's PostgreSQL through bind mounts. A move can be held in each phase, so that a host crashes exactly there.
 */
public final class MovingDatabase implements AutoCloseable {
    public enum Phase {
        COPYING,
        STOPPING_TASKS,
        COPYING_CHANGES,
        REMOVING_SOURCE
    }

    public enum Victim {
        SOURCE,
        DESTINATION,
        LEADER
    }

    public static final String VOLUME = "pgdata";

    /**
     * Delays its own shutdown while the file hold-stop exists. A repeated move can stop a task that has just started, so
     * the trap comes first, and repeats its signal: the server ignores SIGINT until it has installed its handlers.
     */
    private static final String SERVER = """
            trap 'while [ -e /control/hold-stop ]; do sleep 0.1; done; while kill -INT $! 2>/dev/null; do sleep 0.1; done; exit' TERM
            as='/usr/bin/setpriv --reuid 65534 --regid 65534 --clear-groups'
            if [ ! -e /data/PG_VERSION ]; then
                chown 65534 /data
                $as $0/initdb -N -A trust -U test --no-locale --wal-segsize 1 /data
                echo 'host all all all trust' >>/data/pg_hba.conf
            fi
            rm -f /data/postmaster.pid
            $as $0/postgres -D /data -k /tmp -h '*' &
            wait
            """;

    /** Slows the receiver down while the file slow exists, and delays its exit while the file hold-exit exists. */
    private static final String RSYNC_WRAPPER = """
            #!/bin/sh
            [ "$1" = --server ] && exec /run/rsync "$@"
            [ -e CONTROL/slow ] && set -- --bwlimit=1 "$@"
            /run/rsync "$@"
            status=$?
            while [ -e CONTROL/hold-exit ]; do touch CONTROL/held; sleep 0.1; done
            exit $status
            """;

    private static final Duration INSERT_INTERVAL = Duration.ofMillis(200);

    private final VirtualHosts hosts;
    private final SwarmFixture swarm;
    private final Path programs = findPrograms();
    private final Path control;
    private final Set<Integer> acknowledged = ConcurrentHashMap.newKeySet();
    private final CompletableFuture<Void> client;
    private volatile boolean closed;

    /** @param swarm one manager and two workers, with engines */
    public MovingDatabase(VirtualHosts hosts, SwarmFixture swarm) throws IOException {
        this.hosts = hosts;
        this.swarm = swarm;
        control = Files.createDirectories(hosts.get(1).home().resolve("control"));
        Files.writeString(control.resolve("server"), SERVER.replace("$0", programs.toString()));
        Files.writeString(control.resolve("rsync"), RSYNC_WRAPPER.replace("CONTROL", control.toString()))
                .toFile()
                .setExecutable(true);
        String libraries = Stream.of("/usr", "/lib", "/lib64")
                .filter(directory -> Files.exists(Path.of(directory)))
                .map(directory -> " --mount type=bind,src=%1$s,dst=%1$s,readonly".formatted(directory))
                .collect(Collectors.joining());
        swarm.skep(
                "service create -q --name db --constraint node.role==worker --stop-grace-period 30s --restart-delay 1s"
                        + " --publish mode=host,published=5432,target=5432 --mount src=" + VOLUME + ",dst=/data"
                        + " --mount type=bind,src=" + control + ",dst=/control,readonly" + libraries
                        + " --update-monitor 100ms busybox sh /control/server");
        eventually(
                "the table exists",
                () -> sql("create table if not exists rows (id int primary key)")
                                .status()
                        == 0);
        client = CompletableFuture.runAsync(this::insertRows, work -> new Thread(work, "database-client").start());
    }

    private static Path findPrograms() {
        try (Stream<Path> versions = Files.list(Path.of("/usr/lib/postgresql"))) {
            return versions.map(version -> version.resolve("bin"))
                    .filter(bin -> Files.exists(bin.resolve("postgres")))
                    .findFirst()
                    .orElseThrow();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private Result sql(String statement) {
        String addresses = swarm.workers().stream().map(VirtualHost::address).collect(Collectors.joining(","));
        return hosts.runExternally(
                new byte[0],
                "timeout",
                "10",
                programs.resolve("psql").toString(),
                "-XAtc",
                statement,
                "host=" + addresses + " user=test dbname=postgres connect_timeout=2");
    }

    private void insertRows() {
        for (int id = 0; !closed; id++) {
            if (sql("insert into rows values (" + id + ")").status() == 0) {
                acknowledged.add(id);
            }
            LockSupport.parkNanos(INSERT_INTERVAL.toNanos());
        }
    }

    /** Returns the host with the current data. */
    public VirtualHost host() {
        return swarm.host(swarm.skep("volume ls -f name=" + VOLUME + " --format {{.Nodes}}")
                .strip());
    }

    public VirtualHost otherHost() {
        VirtualHost current = host();
        return swarm.workers().stream()
                .filter(worker -> worker != current)
                .findFirst()
                .orElseThrow();
    }

    /** Starts a move, cuts the power of a host in the given phase, and boots that host again. */
    public void crashDuringMove(Phase phase, Victim victim) {
        VirtualHost source = host();
        VirtualHost destination = otherHost();
        destination
                .run(
                        "sh",
                        "-c",
                        "[ -e /run/rsync ] || { touch /run/rsync && mount --bind $1 /run/rsync && mount --bind $0 $1; }",
                        control.resolve("rsync").toString(),
                        Program.pathOf("rsync"))
                .expectSuccess();
        set(phase == Phase.COPYING ? "slow" : "hold-stop");
        swarm.skep("volume move -d " + VOLUME + " --to " + destination.name());
        if (phase == Phase.COPYING_CHANGES || phase == Phase.REMOVING_SOURCE) {
            awaitPhase(Phase.STOPPING_TASKS);
            set("hold-exit");
            if (phase == Phase.COPYING_CHANGES) {
                set("slow");
            }
            clear("hold-stop");
        }
        if (phase == Phase.REMOVING_SOURCE) {
            eventually("the changes are copied", () -> Files.exists(control.resolve("held")));
            source.run("kill", "-s", "STOP", enginePid(source)).expectSuccess();
            clear("hold-exit");
        }
        awaitPhase(phase);
        if (phase == Phase.COPYING || phase == Phase.COPYING_CHANGES) {
            eventually(
                    "rsync has started",
                    () -> Files.exists(control.resolve("held"))
                            || SwarmFixture.countProcesses(destination, "/run/rsync --bwlimit") > 0);
        }
        (switch (victim) {
                    case SOURCE -> source;
                    case DESTINATION -> destination;
                    case LEADER -> swarm.managers().get(0);
                })
                .powerOff();
        clearAll();
        if (phase == Phase.REMOVING_SOURCE && source.isOn()) {
            source.run("kill", "-s", "CONT", enginePid(source)).expectSuccess();
        }
        hosts.restoreAll();
        swarm.awaitHealthy();
        if (victim == Victim.LEADER) {
            eventually("the next leader completes the move", () -> host() == destination);
        }
    }

    private static String enginePid(VirtualHost host) {
        return host.run("cat", "/run/docker.pid").expectSuccess().strip();
    }

    private void awaitPhase(Phase phase) {
        eventually("the move is in the phase " + phase, () -> {
            assertThat(swarm.skep("volume inspect --format {{.Status.Move.Phase}} " + VOLUME)
                            .strip())
                    .isEqualToIgnoringCase(phase.name());
            return true;
        });
    }

    private void set(String flag) {
        ProcessRunner.run(List.of("touch", control.resolve(flag).toString())).expectSuccess();
    }

    private void clearAll() {
        Stream.of("slow", "hold-stop", "hold-exit", "held").forEach(this::clear);
    }

    private void clear(String flag) {
        ProcessRunner.run(List.of("rm", "-f", control.resolve(flag).toString())).expectSuccess();
    }

    /**
     * Checks that exactly one host has the volume, and that the database accepts rows and has all acknowledged rows.
     *
     * @return the number of acknowledged rows
     */
    public int assertIntact() {
        eventually("only the volume's node has a copy", () -> {
            assertThat(swarm.skep("volume ls -f name=" + VOLUME + " --format {{.Status}}"))
                    .isBlank();
            assertThat(swarm.workers().stream()
                            .filter(host -> host.engine()
                                            .docker("volume", "inspect", VOLUME)
                                            .status()
                                    == 0))
                    .containsExactly(host());
            return true;
        });
        int before = acknowledged.size();
        eventually("the database accepts rows", () -> acknowledged.size() > before + 1);
        Set<Integer> expected = Set.copyOf(acknowledged);
        assertThat(sql("select id from rows")
                        .expectSuccess()
                        .lines()
                        .map(Integer::valueOf)
                        .collect(Collectors.toSet()))
                .containsAll(expected);
        return expected.size();
    }

    @Override
    public void close() {
        closed = true;
        clearAll();
        client.join();
    }
}
