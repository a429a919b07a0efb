package org.skep.itests.cluster;

import static org.skep.api.testing.Requirement.PREVIOUS_RELEASE;
import static org.skep.api.testing.Requirement.RESTIC;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.skep.api.testing.Requires;
import org.skep.itests.Distribution;
import org.skep.itests.cluster.support.SwarmFixture;
import org.skep.itests.hosts.VirtualHost;
import org.skep.itests.hosts.VirtualHosts;

/** Restores a backup file and a volume backup that the previous release has written. */
@Requires({PREVIOUS_RELEASE, RESTIC})
class PreviousBackupsIT {

    private static final String RELEASE = System.getenv().getOrDefault("SKEP_PREVIOUS_RELEASE", "");

    @RegisterExtension
    static final VirtualHosts hosts = VirtualHosts.of(2).withEngines();

    @Test
    void restoresStateAndVolume() throws IOException {
        VirtualHost old = hosts.get(1);
        VirtualHost current = hosts.get(2);
        old.skepd().useVersion(new Distribution(Path.of(RELEASE))).options("--runtime", "docker");
        current.skepd().options("--runtime", "docker").launch();
        SwarmFixture swarm = SwarmFixture.of(List.of(old), List.of());
        Path backups = Files.createDirectory(current.home().resolve("backups"));
        String file = backups.resolve("state") + " --passphrase-file "
                + Files.writeString(backups.resolve("key"), "correct horse battery");
        swarm.createSecret("password", "hunter2");
        swarm.skep("backup-target create offsite --password-secret password --repository " + backups);
        swarm.skep("service create -q --update-monitor 100ms --name db --mount src=data,dst=/data busybox sleep 90032");
        swarm.skep("task exec db.1 sh -c 'echo saved >/data/rows'");
        swarm.skep("volume backup data --target offsite");
        swarm.skep("swarm backup " + file);
        old.powerOff();

        current.skepd().awaitReady();
        current.skep("swarm restore -f " + file).expectSuccess();
        current.skep("volume restore -f data --to host2").expectSuccess();
        SwarmFixture.eventually(
                "the task has the data",
                () -> current.skep("task exec db.1 cat /data/rows")
                        .expectSuccess()
                        .contains("saved"));
    }
}
