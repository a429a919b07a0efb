package org.skep.itests.bench;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Random;
import org.skep.itests.cluster.support.SwarmFixture;
import org.skep.itests.hosts.VirtualHost;
import org.skep.itests.hosts.VirtualHosts;

/**
 * Measures a build, a backup and a restore, beside the engine and restic alone. Each round has new data, so that no
 * cache helps. Prints {@code label|Skep|unit|peer} for each result.
 */
public final class DataBench {

    private static final Duration TIMEOUT = Duration.ofMinutes(10);
    private static final int ROUNDS = 3;
    private static final int SMALL_FILE_BYTES = 4_000;
    private static final int SMALL_FILES_PER_MEGABYTE = 10;
    private static final String RESTIC = "restic -q --cache-dir cache -p password -r plain ";
    private static final String BUILD = " build -q -t app app";

    private final Random random = new Random(Long.getLong("skep.seed", 1));
    private final VirtualHost host;
    private final Path volume;
    private final Map<String, List<Pair>> results = new LinkedHashMap<>();

    private record Pair(double skep, double peer) {}

    private DataBench(VirtualHost host) {
        this.host = host;
        volume = host.home().resolve("docker/volumes/data/_data");
    }

    public static void main(String[] arguments) throws IOException {
        VirtualHosts hosts = VirtualHosts.of(1).withEngines();
        hosts.start("data");
        boolean done = false;
        try {
            hosts.get(1).skepd().options("--runtime", "docker");
            new DataBench(hosts.get(1)).measure();
            done = true;
        } finally {
            hosts.close(!done);
        }
    }

    private void measure() throws IOException {
        prepare();
        for (int size : List.of(20, 200)) {
            int megabytes = size + random.nextInt(size / 10 + 1);
            for (int round = 0; round < ROUNDS; round++) {
                measureBuild(megabytes);
                measureBackup(megabytes);
            }
        }
        results.forEach((label, pairs) -> System.out.printf(
                Locale.ROOT,
                "%s|%.2f|s|%.2f%n",
                label,
                MultiHostBench.median(pairs.stream().map(Pair::skep).toList()),
                MultiHostBench.median(pairs.stream().map(Pair::peer).toList())));
    }

    private void prepare() throws IOException {
        SwarmFixture swarm = SwarmFixture.of(List.of(host), List.of());
        Path app = Files.createDirectories(host.home().resolve("app/data")).getParent();
        Files.writeString(app.resolve("Dockerfile"), "FROM busybox\nCOPY data /data\n");
        Files.writeString(app.resolve("compose.yaml"), "services: {app: {build: .}}");
        swarm.skep("secret create password " + Files.writeString(host.home().resolve("password"), "correct horse"));
        swarm.skep("backup-target create local --password-secret password --repository "
                + Files.createDirectory(host.home().resolve("backups")));
        swarm.skep("service create -q --name app --stop-signal KILL --mount src=data,dst=/d busybox sleep 9999");
        // The first backup creates the repository.
        swarm.skep("volume backup --target local data");
        timeScript(RESTIC + "init");
    }

    private void measureBuild(int megabytes) throws IOException {
        Path data = host.home().resolve("app/data");
        fill(data, megabytes);
        double engine = timeScript("DOCKER_BUILDKIT=0 docker" + BUILD);
        fill(data, megabytes);
        double api = timeScript("DOCKER_BUILDKIT=0 docker -H unix://state/docker.sock" + BUILD);
        add("docker build, %d MB; the engine".formatted(megabytes), api, engine);
        fill(data, megabytes);
        double compose = timeSkep("compose build --file " + host.home().resolve("app/compose.yaml"));
        add("compose build, %d MB; the engine".formatted(megabytes), compose, engine);
    }

    private void measureBackup(int megabytes) throws IOException {
        fill(volume, megabytes);
        add(
                "volume backup, %d MB; restic".formatted(megabytes),
                timeSkep("volume backup --target local data"),
                timeScript(RESTIC + "backup " + volume));
        timeScript("rm -rf restored " + volume + "/*; sync -f .");
        add(
                "volume restore, %d MB; restic".formatted(megabytes),
                timeSkep("volume restore --force --target local data"),
                timeScript(RESTIC + "restore latest --target restored; sync -f ."));
        timeScript("diff -r restored" + volume + " " + volume);
    }

    /** Writes one large file and many small files. */
    private void fill(Path directory, int megabytes) throws IOException {
        write(directory.resolve("large"), megabytes * 1_000_000);
        for (int file = 0; file < megabytes * SMALL_FILES_PER_MEGABYTE; file++) {
            write(directory.resolve("small" + file), SMALL_FILE_BYTES);
        }
        timeScript("sync -f .");
    }

    private void write(Path file, int size) throws IOException {
        byte[] content = new byte[size];
        random.nextBytes(content);
        Files.write(file, content);
    }

    private void add(String label, double skep, double peer) {
        results.computeIfAbsent(label, _ -> new ArrayList<>()).add(new Pair(skep, peer));
    }

    private double timeSkep(String line) {
        return time(host.skepd().shell().skepCommand(line));
    }

    private double timeScript(String script) {
        return time(List.of("env", "-C", host.home().toString(), "sh", "-ec", script));
    }

    private double time(List<String> command) {
        return MultiHostBench.timeUntil(
                () -> host.run(new byte[0], TIMEOUT, command).expectSuccess(), () -> true);
    }
}
