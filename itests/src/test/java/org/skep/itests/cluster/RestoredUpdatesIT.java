package org.skep.itests.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.skep.itests.cluster.support.SwarmFixture.eventually;
import static org.skep.itests.cluster.support.SwarmFixture.table;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.skep.itests.cluster.support.SwarmFixture;
import org.skep.itests.hosts.VirtualHost;
import org.skep.itests.hosts.VirtualHosts;

/** Restores a backup that was taken while the old tasks of unfinished updates were still running. */
class RestoredUpdatesIT {

    @RegisterExtension
    static final VirtualHosts hosts = VirtualHosts.of(2).withEngines();

    private static final String STACK = """
            x-base: &base
              image: busybox
              command: sleep 90033
              stop_signal: SIGKILL
              network_mode: none
              environment: {VERSION: v%d}
              deploy: {update_config: {order: start-first, monitor: 2s}}
            services:
              canary: {<<: *base, x-skep: {update: {canary: 1}}}
              crash: {<<: *base, command: "%s"}
              step: {<<: *base, pre_start: [{command: "%s"}]}
              held: {<<: *base, depends_on: [step]}
            """;

    private static final List<String> SERVICES = List.of("app_canary", "app_crash", "app_held", "app_step");

    private final VirtualHost lost = hosts.get(1);
    private final VirtualHost replacement = hosts.get(2);

    @Test
    void servicesReturnToTheRevisionOfTheirOldTasks() throws IOException {
        hosts.all().forEach(host -> host.skepd().options("--runtime", "docker").launch());
        SwarmFixture swarm = SwarmFixture.of(List.of(lost), List.of());
        Path repository = Files.createDirectory(replacement.home().resolve("backups"));
        Path password = Files.writeString(replacement.home().resolve("password"), "hunter2");
        swarm.skep("secret create password " + password);
        swarm.skep("backup-target create offsite --password-secret password --repository " + repository);

        String deploy = "stack deploy --resolve-image never app -";
        run(lost, deploy, STACK.formatted(1, "sleep 90033", "true"));
        eventually("the release has succeeded", () -> swarm.skep("stack history app")
                .contains("Succeeded"));
        // After two failures, the previous revision has failed too.
        for (int version : List.of(2, 3)) {
            run(lost, deploy + " --detach", STACK.formatted(version, "/missing", "false"));
            eventually(
                    "two updates are paused",
                    () -> swarm.skep("service explain app_crash app_step")
                                    .lines()
                                    .filter(line -> line.contains("update paused"))
                                    .count()
                            == 2);
        }
        run(lost, "swarm backup --target offsite", "");

        run(lost, "stack restore -f app", "");
        assertRunsFirstVersion(lost);
        assertThat(table(lost, "stack history --no-trunc app", "Change").get(0).get(0))
                .startsWith("rolled back to 1");

        lost.powerOff();
        replacement.skepd().awaitReady();
        assertThat(run(
                        replacement,
                        "swarm restore -f --repository " + repository + " --passphrase-file " + password,
                        ""))
                .contains("service app_crash: rolled back, because its update had not finished");
        assertRunsFirstVersion(replacement);
        assertThat(table(replacement, "service history --no-trunc app_crash", "Change")
                        .get(0)
                        .get(0))
                .startsWith("rolled back to 1");
        eventually("the release has failed", () -> table(replacement, "stack history app", "Result")
                .get(0)
                .get(0)
                .startsWith("Failed"));
    }

    private static void assertRunsFirstVersion(VirtualHost manager) {
        assertThat(SERVICES).allSatisfy(service -> assertThat(SwarmFixture.runningTasks(manager, service))
                .singleElement()
                .satisfies(task -> assertThat(run(
                                manager, "task exec " + task.replaceFirst("@.*", "") + " sh -c 'echo $VERSION'", ""))
                        .isEqualToIgnoringWhitespace("v1")));
    }

    private static String run(VirtualHost host, String line, String input) {
        return host.skepd().shell().run(line, input, Duration.ofMinutes(3)).expectSuccess();
    }
}
