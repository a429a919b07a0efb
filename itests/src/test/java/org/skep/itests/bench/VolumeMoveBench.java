package org.skep.itests.bench;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Random;
import org.skep.itests.cluster.support.SwarmFixture;
import org.skep.itests.hosts.VirtualHost;
import org.skep.itests.hosts.VirtualHosts;

/**
 * {@code itests/bench/run volume-move}: moves the volume of a running task from a manager to a worker, and copies the
 * same files with rsync over SSH. Prints {@code label|Skep|unit|peer} for each result. The arguments are sizes in MB.
 */
public final class VolumeMoveBench {
    private static final Duration TIMEOUT = Duration.ofMinutes(10);

    /** Records the machine's uptime when the task starts and when it stops. */
    private static final String TASK = "busybox sh -c 'note() { cut -d\" \" -f1 /proc/uptime >>/d/times; };"
            + " note; trap \"note; exit\" TERM; sleep 9999 & wait'";

    private final VirtualHost source;
    private final VirtualHost destination;
    private final SwarmFixture swarm;
    private final Path key;

    private VolumeMoveBench(VirtualHost source, VirtualHost destination) {
        this.source = source;
        this.destination = destination;
        swarm = SwarmFixture.of(List.of(source), List.of(destination));
        key = source.home().resolve("key");
    }

    public static void main(String[] arguments) {
        VirtualHosts hosts = VirtualHosts.of(2).withEngines();
        hosts.start("volume-move");
        boolean done = false;
        try {
            hosts.all().forEach(host -> host.skepd().options("--runtime", "docker"));
            new VolumeMoveBench(hosts.get(1), hosts.get(2)).measure(arguments);
            done = true;
        } finally {
            hosts.close(!done);
        }
    }

    private void measure(String[] sizes) {
        shell(
                source,
                "ssh-keygen -q -t ed25519 -N '' -f %1$s; mkdir /run/sshd; /usr/sbin/sshd -f /dev/null -h %1$s -o ListenAddress=%2$s"
                                .formatted(key, source.address())
                        + " -o AuthorizedKeysFile=" + key + ".pub -o StrictModes=no -o PidFile=none");
        SwarmFixture.eventually(
                "sshd accepts the key",
                () -> destination
                                .run("sh", "-c", ssh() + " " + source.address() + " true")
                                .status()
                        == 0);
        Random random = new Random(Long.getLong("skep.seed", 1));
        for (String size : sizes) {
            int megabytes = Integer.parseInt(size);
            measure(megabytes + random.nextInt(megabytes / 10 + 1));
        }
    }

    private void measure(int megabytes) {
        measure(
                "large" + megabytes,
                "move of " + megabytes + " MB in 10 files",
                "head -c %dMB /dev/urandom | split -b %dkB".formatted(megabytes, megabytes * 100));
        int directories = megabytes / 10;
        measure(
                "small" + megabytes,
                "move of " + directories * 1000 + " files of 4 kB",
                "for d in $(seq %d); do mkdir $d; head -c 4MB /dev/urandom | split -a 3 -b 4kB - $d/; done"
                        .formatted(directories));
    }

    private void measure(String volume, String label, String fill) {
        Path directory = directory(source, volume);
        swarm.skep("node update --availability pause " + destination.name());
        swarm.skep("service create -q --name %1$s --mount src=%1$s,dst=/d %2$s".formatted(volume, TASK));
        swarm.skep("node update --availability active " + destination.name());
        shell(source, "cd " + directory + "; " + fill + "; sync -f .");

        Path copy = destination.home().resolve(volume);
        String rsync = "rsync -aHAXS --numeric-ids --delete -e '%s' %s:%s/ %s; sync -f %4$s"
                .formatted(ssh(), source.address(), directory, copy);
        double firstCopy = MultiHostBench.timeUntil(() -> shell(destination, rsync), () -> true);
        double secondCopy = MultiHostBench.timeUntil(() -> shell(destination, rsync), () -> true);

        double start = Double.parseDouble(shell(source, "cut -d' ' -f1 /proc/uptime"));
        swarm.skep("volume move -d " + volume + " --to " + destination.name());
        Path moved = directory(destination, volume);
        Path times = moved.resolve("times");
        MultiHostBench.await(() -> Files.exists(times)
                && MultiHostBench.read(times.toString()).lines().count() == 3);
        List<Double> events = MultiHostBench.read(times.toString())
                .lines()
                .map(Double::valueOf)
                .toList();
        shell(destination, "diff -r -x times " + copy + " " + moved + "; rm -r " + copy);
        MultiHostBench.await(() -> swarm.skep("volume ls --format {{.Status}}").isBlank());

        System.out.printf(
                Locale.ROOT, "%s: total time|%.2f|s|%.2f%n", label, events.get(2) - start, firstCopy + secondCopy);
        System.out.printf(Locale.ROOT, "%s: downtime|%.2f|s|%.2f%n", label, events.get(2) - events.get(1), secondCopy);
    }

    private static Path directory(VirtualHost host, String volume) {
        return host.home().resolve("docker/volumes/" + volume + "/_data");
    }

    private String ssh() {
        return "ssh -F none -l root -i " + key
                + " -o IdentitiesOnly=yes -o BatchMode=yes -o StrictHostKeyChecking=no -o UserKnownHostsFile=/dev/null";
    }

    private static String shell(VirtualHost host, String script) {
        return host.run(new byte[0], TIMEOUT, List.of("sh", "-ec", script))
                .expectSuccess()
                .strip();
    }
}
