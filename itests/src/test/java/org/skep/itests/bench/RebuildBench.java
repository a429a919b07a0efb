package org.skep.itests.bench;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import org.skep.itests.cluster.support.SwarmFixture;
import org.skep.itests.hosts.VirtualHost;
import org.skep.itests.hosts.VirtualHosts;

/**
 * {@code itests/bench/run rebuild}: restores a swarm on an empty host, and restores the same repositories with restic
 * alone. Prints {@code label|Skep|unit|peer}.
 */
public final class RebuildBench {

    private static final Duration TIMEOUT = Duration.ofMinutes(10);

    private RebuildBench() {}

    public static void main(String[] arguments) throws IOException {
        VirtualHosts hosts = VirtualHosts.of(2).withEngines();
        hosts.start("rebuild");
        boolean done = false;
        try {
            hosts.all()
                    .forEach(host -> host.skepd().options("--runtime", "docker").start());
            measure(hosts.get(1), hosts.get(2), List.of(arguments).contains("--quick") ? 10 : 1);
            done = true;
        } finally {
            hosts.close(!done);
        }
    }

    private static void measure(VirtualHost lost, VirtualHost empty, int divisor) throws IOException {
        Path repository = Files.createDirectory(empty.home().resolve("backups"));
        Path password = Files.writeString(empty.home().resolve("password"), "correct horse battery");
        SwarmFixture swarm = SwarmFixture.of(List.of(lost), List.of());
        swarm.skep("secret create password " + password);
        swarm.skep("backup-target create offsite --password-secret password --repository " + repository);
        shell(lost, "docker save -o image.tar busybox");
        swarm.skep("image load " + lost.home().resolve("image.tar"));
        for (String volume : List.of("large", "small")) {
            swarm.skep("service create -q --name %1$s --mount src=%1$s,dst=/d skep.internal/busybox sleep 9999"
                    .formatted(volume));
        }
        int megabytes = 2000 / divisor;
        int files = 20_000 / divisor;
        shell(lost, "head -c %dMB /dev/urandom | split -b 100MB - docker/volumes/large/_data/".formatted(megabytes));
        shell(lost, "head -c %dkB /dev/urandom | split -a 4 -b 4kB - docker/volumes/small/_data/".formatted(files * 4));
        skep(lost, "swarm backup --target offsite");
        lost.powerOff();

        shell(empty, "sync -f .");
        double restic = MultiHostBench.timeUntil(
                () -> shell(
                        empty,
                        "for name in _swarm large small; do restic --cache-dir cache -p password -r backups/$name restore latest --target plain/$name; done"),
                () -> true);
        shell(empty, "sync -f .");
        double skep = MultiHostBench.timeUntil(
                () -> skep(empty, "swarm restore -f --repository " + repository + " --passphrase-file " + password),
                () -> true);
        shell(empty, "for name in large small; do diff -r plain/$name/_data docker/volumes/$name/_data; done");
        System.out.printf(
                Locale.ROOT,
                "%d MB and %d small files, until the services run|%.1f|s|%.1f%n",
                megabytes,
                files,
                skep,
                restic);
    }

    private static void skep(VirtualHost host, String line) {
        host.skepd().shell().run(line, "", TIMEOUT).expectSuccess();
    }

    private static void shell(VirtualHost host, String script) {
        host.run(new byte[0], TIMEOUT, List.of("env", "-C", host.home().toString(), "sh", "-ec", script))
                .expectSuccess();
    }
}
