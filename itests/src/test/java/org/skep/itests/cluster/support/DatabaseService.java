package org.skep.itests.cluster.support;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.skep.itests.ProcessRunner;
import org.skep.itests.ProcessRunner.Result;
import org.skep.itests.hosts.BackgroundProcess;
import org.skep.itests.hosts.VirtualHost;
import org.skep.itests.hosts.VirtualHosts;

/**
 * A {@link Database} in a container with a health check, under a {@link WriteLoad} from outside the hosts. The service
 * and its volume have the database's name. The container runs the machine's programs through bind mounts.
 */
public final class DatabaseService implements AutoCloseable {
    public static final String TARGET = "directory";

    private static final String PASSWORD = "hunter2";
    private static final Duration TIMEOUT = Duration.ofMinutes(10);
    private static final ObjectMapper JSON = new ObjectMapper();

    /** @param acknowledged the number of writes that were acknowledged before the backup began */
    public record Backup(String snapshot, int acknowledged, boolean consistent, Duration pause) {}

    private final VirtualHosts hosts;
    private final SwarmFixture swarm;
    private final Database database;
    private final Path script;
    private final Set<String> tasks;
    private final VirtualHost host;
    private final BackgroundProcess healthChecks;
    private final WriteLoad load;

    /**
     * @param swarm from {@link #createSwarm}; the task runs on a worker if the swarm has workers
     * @param interval {@link WriteLoad#HEAVY} or {@link WriteLoad#LIGHT}
     */
    public DatabaseService(VirtualHosts hosts, SwarmFixture swarm, Database database, int megabytes, Duration interval)
            throws IOException {
        this.hosts = hosts;
        this.swarm = swarm;
        this.database = database;
        script = Files.writeString(hosts.get(1).home().resolve(database + ".sh"), database.script());
        skep("service create -q --name %1$s --mount src=%1$s,dst=/data %2$s".formatted(database, programMounts())
                + " --publish mode=host,published=%1$d,target=%1$d".formatted(database.port())
                + (swarm.workers().isEmpty() ? "" : " --constraint node.role==worker")
                + " --health-cmd 'sh /database healthy' --health-interval 1s --health-retries 1"
                + " --health-start-period 5m --health-start-interval 1s"
                + " --stop-signal KILL --update-monitor 100ms busybox sh /database serve");
        tasks = swarm.awaitRunning(database.toString(), 1);
        host = swarm.host(tasks.iterator().next().split("@", -1)[1]);
        int accounts = megabytes * 1000;
        sql(host, database.schema(accounts)).expectSuccess();
        healthChecks = BackgroundProcess.start(host.command(BackgroundProcess.killedOnEof(
                words("docker events --filter event=exec_die --format {{.Actor.Attributes.exitCode}}"))));
        load = new WriteLoad(clientCommand(host), accounts, interval);
    }

    /** Makes the first host the manager and the others workers, with a backup target that all hosts can reach. */
    public static SwarmFixture createSwarm(VirtualHosts hosts) throws IOException {
        List<VirtualHost> all = hosts.all();
        all.forEach(host -> host.skepd().options("--runtime", "docker"));
        SwarmFixture swarm = SwarmFixture.of(all.subList(0, 1), all.subList(1, all.size()));
        swarm.createSecret("password", PASSWORD);
        swarm.skep("backup-target create " + TARGET + " --password-secret password --repository "
                + Files.createDirectory(repositories(hosts)));
        return swarm;
    }

    private static Path repositories(VirtualHosts hosts) {
        return hosts.get(1).home().resolve("backups");
    }

    private String programMounts() {
        return Stream.of("/usr", "/lib", "/lib64")
                .filter(directory -> Files.exists(Path.of(directory)))
                .map(directory -> "--mount type=bind,src=%1$s,dst=%1$s,readonly ".formatted(directory))
                .collect(Collectors.joining("", "", "--mount type=bind,src=" + script + ",dst=/database,readonly"));
    }

    /** Returns the host of the first task. */
    public VirtualHost host() {
        return host;
    }

    public WriteLoad load() {
        return load;
    }

    public Result sql(VirtualHost server, String statements) {
        return ProcessRunner.run(clientCommand(server), statements.getBytes(StandardCharsets.UTF_8), Map.of(), TIMEOUT);
    }

    private List<String> clientCommand(VirtualHost server) {
        return hosts.externalCommand(List.of("sh", script.toString(), "client", server.address()));
    }

    public Backup backUp(String... options) {
        int acknowledged = load.awaitWrites();
        String snapshot = skep("volume backup " + database + " --target " + TARGET + " " + String.join(" ", options));
        JsonNode run = lastBackup();
        assertThat(run.path("Snapshot").asText()).isEqualTo(snapshot);
        return new Backup(
                snapshot,
                acknowledged,
                run.path("Consistent").asBoolean(),
                Duration.ofNanos(run.path("Pause").asLong()));
    }

    /** Returns the ID of the newest snapshot, which may be from a schedule. */
    public String lastSnapshot() {
        return lastBackup().path("Snapshot").asText();
    }

    private JsonNode lastBackup() {
        try {
            return JSON.readTree(skep("volume inspect " + database)).findPath("LastBackup");
        } catch (JsonProcessingException e) {
            throw new AssertionError(e);
        }
    }

    /** Restores a snapshot with restic, and starts the database on that copy. Returns the result of its checks. */
    public Result checkCopy(Backup backup) {
        Path copy = host.home().resolve("copy");
        String restore = "restic --no-cache --no-lock --repo %s restore %s --target %s"
                .formatted(repositories(hosts).resolve(database.toString()), backup.snapshot(), copy);
        ProcessRunner.run(words(restore), new byte[0], Map.of("RESTIC_PASSWORD", PASSWORD), TIMEOUT)
                .expectSuccess();
        String run = "docker run --rm --network none --mount type=bind,src=%s/_data,dst=/data %s busybox"
                .formatted(copy, programMounts());
        Result result = host.run(new byte[0], TIMEOUT, words(run + " sh /database recover_and_verify"));
        ProcessRunner.run(List.of("rm", "-r", copy.toString())).expectSuccess();
        return result;
    }

    /** Ends the load, and replaces the service's data with a snapshot. */
    public void restore(Backup backup) {
        load.close();
        skep("volume restore -f " + database + " --target " + TARGET + " --snapshot " + backup.snapshot());
    }

    /** Returns the result of the checks in the running task. */
    public Result checkTask() {
        swarm.awaitRunning(database.toString(), 1);
        return swarm.anyManager().skepd().shell().run("task exec " + database + ".1 sh /database verify", "", TIMEOUT);
    }

    /**
     * Asserts that the database has passed its own check, and has an unbroken prefix of whole transactions.
     *
     * @param check from {@link #checkCopy} or {@link #checkTask}
     * @return the number of writes in the database
     */
    public static int assertIntact(Result check, int minimumWrites) {
        List<Integer> numbers =
                check.expectSuccess().lines().map(Integer::valueOf).toList();
        int writes = numbers.get(0);
        assertThat(numbers)
                .as("the number of writes, the last write, and the sum of the balances")
                .containsExactly(writes, writes, writes * WriteLoad.UPDATES_PER_WRITE);
        assertThat(writes).as("the number of writes").isGreaterThanOrEqualTo(minimumWrites);
        return writes;
    }

    /** Asserts that the first task still runs, and that no write or health check has failed. Call this only once. */
    public void assertUndisturbed() {
        load.awaitWrites();
        assertThat(swarm.runningTasks(database.toString())).isEqualTo(tasks);
        assertThat(healthChecks.finish())
                .as("the exit statuses of the health checks")
                .containsOnly("0");
    }

    private String skep(String command) {
        return swarm.anyManager()
                .skepd()
                .shell()
                .run(command, "", TIMEOUT)
                .expectSuccess()
                .strip();
    }

    private static List<String> words(String command) {
        return List.of(command.split(" "));
    }

    @Override
    public void close() {
        load.close();
        healthChecks.close();
        skep("service rm " + database);
    }
}
