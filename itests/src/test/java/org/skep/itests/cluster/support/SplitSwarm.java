package org.skep.itests.cluster.support;

import static org.assertj.core.api.Assertions.assertThat;
import static org.skep.itests.cluster.support.SwarmFixture.eventually;
import static org.skep.itests.cluster.support.SwarmFixture.table;

import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.skep.itests.hosts.VirtualHost;

/**
 * Checks the end of a split.
 *
 * @param forced the manager that ran {@code swarm init --force-new-cluster}
 */
public record SplitSwarm(VirtualHost forced) {

    private static final Pattern KEPT_FILE = Pattern.compile("/\\S+\\.backup");

    /** Waits until the host has deleted its Raft log, and checks that the host refuses writes. */
    public static void awaitSteppedDown(VirtualHost host) {
        eventually(
                host + " has stepped down",
                () -> host.run("test", "-e", host.home() + "/state/raft").status() != 0);
        assertThat(host.skep("config create refused /etc/hostname").status()).isNotZero();
    }

    public void awaitWorker(VirtualHost host) {
        eventually(
                host + " is a worker of the forced swarm",
                () -> table(forced, "node ls", "Hostname", "Status", "ManagerStatus")
                        .contains(List.of(host.name(), "Ready", "")));
    }

    /** Returns the summary of the alert about the host's kept state. */
    public String awaitAlert(VirtualHost host) {
        return SwarmFixture.awaitValue(
                        "an alert about " + host,
                        () -> alerts().stream()
                                .filter(line -> line.contains(host.name() + " "))
                                .findFirst())
                .orElseThrow();
    }

    public List<String> alerts() {
        return forced.skep("alert ls --no-trunc")
                .expectSuccess()
                .lines()
                .filter(line -> line.contains("manager-superseded"))
                .toList();
    }

    public static String keptFile(String alert) {
        Matcher file = KEPT_FILE.matcher(alert);
        assertThat(file.find()).as(alert).isTrue();
        return file.group();
    }
}
