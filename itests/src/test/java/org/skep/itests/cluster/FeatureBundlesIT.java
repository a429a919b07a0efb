package org.skep.itests.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.skep.api.testing.Requirement.RSYNC;
import static org.skep.itests.cluster.support.SwarmFixture.countProcesses;
import static org.skep.itests.cluster.support.SwarmFixture.eventually;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.skep.api.testing.Program;
import org.skep.api.testing.Requires;
import org.skep.itests.Distribution;
import org.skep.itests.LongTest;
import org.skep.itests.cluster.support.SwarmFixture;
import org.skep.itests.hosts.VirtualHost;
import org.skep.itests.hosts.VirtualHosts;

/** Stops the feature bundles of a running swarm in the middle of a volume's move, and starts them again. */
@Requires(RSYNC)
@LongTest
class FeatureBundlesIT {

    /** The test uses {@code alerts} as a plug-in that has lost its host. */
    private static final Set<String> NOT_STOPPED = Set.of("org.skep.alerts");

    /** One command of each stopped bundle that has commands. */
    private static final Map<String, String> COMMANDS = Map.ofEntries(
            Map.entry("org.skep.backups", "backup status"),
            Map.entry("org.skep.volumes", "volume snapshots data"),
            Map.entry("org.skep.plugin.host", "plugin ps org.skep.jobs"),
            Map.entry("org.skep.logs", "service logs db"),
            Map.entry("org.skep.events", "events --until 0s"),
            Map.entry("org.skep.migration", "swarm migrate --dry-run"),
            Map.entry("org.skep.compose.projects", "compose ls"),
            Map.entry("org.skep.provisioning", "node rm --wipe host2"),
            Map.entry("org.skep.builds", "stack deploy --build shop -"),
            Map.entry("org.skep.doctor", "doctor"),
            Map.entry("org.skep.reboot", "node reboot --all --dry-run"),
            Map.entry("org.skep.git", "stack sync shop"),
            Map.entry("org.skep.releases", "service promote db"),
            Map.entry("org.skep.history", "service top --history db"),
            Map.entry("org.skep.jobs", "service runs db"));

    private static final String HELD_RSYNC = "sleep 90077";

    @RegisterExtension
    static final VirtualHosts hosts = VirtualHosts.of(2).withEngines();

    private final VirtualHost manager = hosts.get(1);
    private final VirtualHost worker = hosts.get(2);

    @Test
    void servicesRunWhileFeaturesAreStoppedAndInterruptedWorkContinues() throws IOException {
        hosts.all().forEach(host -> host.skepd().options("--runtime", "docker"));
        SwarmFixture swarm = SwarmFixture.of(List.of(manager), List.of(worker));
        worker.engine()
                .docker("run", "--rm", "--network", "none", "-v", "data:/d", "busybox", "sh", "-c", "echo 1 >/d/rows")
                .expectSuccess();
        swarm.skep(
                "service create -q --update-monitor 100ms --name db --mount src=data,dst=/d --stop-signal KILL busybox sleep 9999");
        swarm.skep("alert silence --for 1h node-down/host9");
        String silences = swarm.skep("alert silences -q");
        Set<String> tasks = swarm.awaitRunning("db", 1, manager);

        Path hold = holdRsync(manager);
        swarm.skep("volume move --detach data --to host1");
        eventually("the copy has started", () -> countProcesses(manager, HELD_RSYNC) > 0);
        changeBundles("stop", manager, worker);

        assertThat(countProcesses(manager, HELD_RSYNC))
                .as("processes of the stopped bundle")
                .isZero();
        COMMANDS.forEach(
                (bundle, command) -> assertThat(manager.skep(command).expect(1).err())
                        .as("%s without %s", command, bundle)
                        .contains("is stopped", "bundle start"));
        assertThat(manager.skep("notifier create --type webhook --url http://127.0.0.1:1/hunter2 hook")
                        .expect(1)
                        .err())
                .contains("missing dependency");
        assertThat(manager.run(
                                "grep",
                                "-rh",
                                "notifier create",
                                manager.state().resolve("log").toString())
                        .expectSuccess())
                .as("the audit log")
                .doesNotContain("hunter2");
        assertThat(swarm.runningTasks("db")).isEqualTo(tasks);
        swarm.skep("service update -q --update-monitor 100ms --force db");
        assertThat(swarm.awaitRunning("db", 1, manager)).isNotEqualTo(tasks);
        swarm.skep("task exec db.1 sh -c 'echo 2 >>/d/rows'");
        swarm.skep(
                "service create -q --update-monitor 100ms --name new --mount src=new,dst=/d --stop-signal KILL busybox sleep 9999");

        Files.delete(hold);
        changeBundles("start", worker, manager);

        swarm.awaitRunning("db", 1, worker);
        assertThat(swarm.skep("task exec db.1 cat /d/rows").lines()).containsExactly("1", "2");
        assertThat(swarm.skep("alert silences -q"))
                .as("the data of a plug-in")
                .isNotBlank()
                .isEqualTo(silences);
        swarm.skep("compose ls");
    }

    /** Makes copies on the host hang until the returned file is deleted. */
    private static Path holdRsync(VirtualHost host) throws IOException {
        Path hold = Files.createFile(host.home().resolve("hold"));
        Path real = host.home().resolve("rsync");
        Path wrapper = Files.writeString(host.home().resolve("held-rsync"), """
                #!/bin/sh
                [ "$1" = --version ] || [ ! -e %s ] || exec %s
                exec %s "$@"
                """.formatted(hold, HELD_RSYNC, real));
        host.run(
                        "sh",
                        "-c",
                        "cp $2 $0 && chmod +x $1 && mount --bind $1 $2",
                        real.toString(),
                        wrapper.toString(),
                        Program.pathOf("rsync"))
                .expectSuccess();
        return hold;
    }

    /** Reads the names from the source tree, so that the test includes each new feature. */
    private static List<String> featureBundles() throws IOException {
        try (Stream<Path> modules = Files.list(Distribution.sources().resolve("bundles/features"))) {
            Path pluginHost = Distribution.sources().resolve("bundles/interfaces/plugin-host");
            return Stream.concat(modules, Stream.of(pluginHost))
                    .filter(module -> Files.exists(module.resolve("pom.xml")))
                    .map(module -> "org.skep." + module.getFileName().toString().replace('-', '.'))
                    .filter(bundle -> !NOT_STOPPED.contains(bundle))
                    .sorted()
                    .toList();
        }
    }

    private static void changeBundles(String action, VirtualHost... inOrder) throws IOException {
        for (VirtualHost host : inOrder) {
            featureBundles()
                    .forEach(bundle ->
                            host.skep("bundle " + action + " " + bundle).expectSuccess());
        }
    }
}
