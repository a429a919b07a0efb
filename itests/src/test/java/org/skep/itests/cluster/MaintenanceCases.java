package org.skep.itests.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.skep.itests.LongTest;
import org.skep.itests.bench.LoadReport;
import org.skep.itests.cluster.support.FaultySite;
import org.skep.itests.cluster.support.RebootingHosts;
import org.skep.itests.cluster.support.SwarmFixture;
import org.skep.itests.hosts.VirtualHost;
import org.skep.itests.hosts.VirtualHosts;

/** Tests {@code doctor}, {@code node logs} and {@code node reboot} on three managers with engines. */
abstract class MaintenanceCases extends SharedSwarmCases {

    private static final int CURL_CANNOT_CONNECT = 7;

    MaintenanceCases(VirtualHosts hosts, SwarmFixture swarm) {
        super(hosts, swarm);
    }

    @AfterEach
    void reset() {
        resetSwarm();
    }

    @Test
    @LongTest
    void rebootsTheLeaderWithoutAFailedRequest() {
        VirtualHost leader = swarm.leader();
        VirtualHost follower = swarm.followers().get(0);
        swarm.followers().forEach(host -> swarm.skep("node update --availability pause " + host));
        FaultySite.createRouted(swarm, "");
        swarm.skep("service create -d --name db --mount src=reboot-data,dst=/d busybox"
                + " sh -c 'trap \"echo stop >>/d/log; exit\" TERM; echo start >>/d/log; sleep 9999 & wait'");
        swarm.awaitRunning("db", 1);
        swarm.followers().forEach(host -> swarm.skep("node update --availability active " + host));
        assertThat(swarm.skep("node reboot --all --if-required")).contains("no node requires a reboot");
        leader.run("touch", "/run/reboot-required").expectSuccess();
        assertThat(leader.skep("node reboot --all --if-required").expect(1).err())
                .contains("no input");

        RebootingHosts reboots = new RebootingHosts(hosts, 80, 10);
        LoadReport traffic;
        try {
            assertThat(leader.skep("node reboot --all --if-required -f -d").expectSuccess())
                    .contains("1. " + leader, "service db stops")
                    .doesNotContain("service web", "2. ");
            assertThat(reboots.awaitRequest()).isSameAs(leader);
            assertThat(swarm.leader()).isNotSameAs(leader);
            reboots.reboot(leader, leader.skepd()::stop, () -> startBeforeTheNetworkWorks(leader, follower));
            assertThat(follower.skepd()
                            .shell()
                            .run("node reboot", "", Duration.ofMinutes(2))
                            .expectSuccess())
                    .contains("rebooted 1 node");
        } finally {
            traffic = reboots.stop();
        }

        assertThat(traffic.requests()).isPositive();
        assertThat(traffic.failures()).isEmpty();
        assertThat(swarm.runningTasks("db")).singleElement().asString().endsWith("@" + leader);
        assertThat(leader.home().resolve("docker/volumes/reboot-data/_data/log"))
                .hasContent("start\nstop\nstart");
        assertThat(swarm.skep("node ls --format {{.Availability}}").lines()).containsOnly("Active");
        swarm.removeAllServices();
        swarm.skep("volume rm -f reboot-data");
    }

    /** A load balancer must not select a host whose proxy cannot reach the tasks yet. */
    private static void startBeforeTheNetworkWorks(VirtualHost host, VirtualHost manager) {
        int oldLength = host.skepd().log().length();
        dropOverlayTraffic(host);
        try {
            host.skepd().launch();
            SwarmFixture.eventually(
                    host + " has received the routes", () -> host.skepd().log().indexOf("HAProxy", oldLength) >= 0);
            // The retries last longer than a probe of the tasks.
            host.run(
                            "curl",
                            "-s",
                            "--retry",
                            "2",
                            "--retry-connrefused",
                            "--noproxy",
                            "*",
                            "http://127.0.0.1/.skep/health")
                    .expect(CURL_CANNOT_CONNECT);
            SwarmFixture.eventually(
                    "the reboot waits for the proxy",
                    () -> manager.skep("node reboot -d").out().contains("recovering; HTTP routes: "));
        } finally {
            host.run("nft", "delete table inet test").expectSuccess();
        }
        host.skepd().awaitReady();
    }

    private static void dropOverlayTraffic(VirtualHost host) {
        host.run(
                        "nft",
                        "add table inet test; add chain inet test in { type filter hook input priority 0; };"
                                + " add rule inet test in udp dport 4789 drop")
                .expectSuccess();
    }

    /** Returns one line for each finding. */
    private static String findings(VirtualHost via, int status) {
        return via.skep("doctor --format '{{.Severity}} {{.Check}} {{.Node}}: {{.Problem}}'")
                .expect(status)
                .out();
    }

    @Test
    @LongTest
    void doctorFindsTheFaultsOfAHost() {
        FaultySite.createRouted(swarm, "");
        VirtualHost via = swarm.leader();
        VirtualHost host = swarm.followers().get(0);
        SwarmFixture.eventually("the swarm is healthy", () -> via.skep("doctor").status() == 0);
        assertThat(findings(via, 0)).contains("warning backups : no usable backup contains: state");

        List<String> programs = List.of("rsync", "restic", "haproxy", "nft");
        dropOverlayTraffic(host);
        try {
            assertThat(findings(via, 1)).containsPattern("error network-paths " + host + ": .* not over UDP port 4790");
            swarm.skep("swarm update --encrypt-ingress=false");
            SwarmFixture.eventually(
                    "the check uses the port of VXLAN", () -> findings(via, 1).contains("not over UDP port 4789"));
            assertThat(findings(via, 1)).containsPattern("error network-paths " + host + ": .* not over UDP port 4789");
            host.run("nft", "flush chain inet test in; add rule inet test in udp dport 4789 meta length gt 1400 drop")
                    .expectSuccess();
            assertThat(findings(via, 1)).containsPattern("error network-paths " + host + ": .* bytes are lost");
            host.run("nft", "delete table inet test").expectSuccess();

            programs.forEach(program -> host.run("sh", "-c", "mount --bind /bin/false $(command -v $0)", program)
                    .expectSuccess());
            host.skep("bundle stop org.skep.metrics").expectSuccess();
            host.engine().freeze();
            assertThat(findings(via, 1))
                    .contains("warning restic " + host, "error haproxy " + host, "error overlay " + host)
                    .contains("rsync " + host + ": ", "error runtime " + host)
                    .contains("warning bundles " + host + ": org.skep.metrics is stopped")
                    .doesNotContainPattern("error \\S+ " + via + ":");
        } finally {
            host.engine().thaw();
            programs.forEach(program -> host.run("sh", "-c", "umount $(readlink -f $(command -v $0))", program));
            host.run("nft", "delete table inet test");
            host.skep("bundle start org.skep.metrics");
            SwarmFixture.eventually(
                    "all hosts can encrypt",
                    () -> via.skep("swarm update --encrypt-ingress").status() == 0);
        }
    }

    @Test
    void doctorFindsClosedRoutePortsFromAnyManager() {
        FaultySite.createRouted(swarm, "");
        VirtualHost host = swarm.leader();
        host.run(
                        "nft",
                        "add table inet test; add chain inet test in { type filter hook input priority 0; };"
                                + " add rule inet test in iifname != lo tcp dport 443 drop")
                .expectSuccess();
        try {
            for (VirtualHost via : List.of(swarm.followers().get(0), host)) {
                // Port 80 is also closed until the proxy has started.
                SwarmFixture.eventually(
                        via + " reports the port",
                        () -> via.skep("doctor " + host)
                                .out()
                                .contains("cannot connect to " + host.address() + " on port 443"));
            }
        } finally {
            host.run("nft", "delete table inet test");
        }
    }

    @Test
    void failingReplacementBlocksTheDrain() {
        VirtualHost host = swarm.leader();
        swarm.followers().forEach(other -> swarm.skep("node update --availability pause " + other));
        swarm.skep(
                "service create -d --name picky --update-order start-first --stop-signal KILL --env NODE={{.Node.Hostname}}"
                        + " --health-cmd '[ $NODE = " + host + " ]' --health-interval 500ms --health-retries 60"
                        + " busybox sh -c '[ $NODE = " + host + " ] && sleep 9999'");
        Set<String> tasks = swarm.awaitRunning("picky", 1);
        swarm.followers().forEach(other -> swarm.skep("node update --availability active " + other));
        try {
            assertThat(host.skep("node drain --wait " + host).expect(1).err())
                    .contains("task picky.1 cannot move: the replacement failed");
            assertThat(host.skep("doctor").out()).contains("The drain of node " + host + " cannot move task picky.1");
            assertThat(swarm.skep("service explain picky")).contains("the drain cannot move the task");
            assertThat(swarm.runningTasks("picky")).isEqualTo(tasks);
        } finally {
            swarm.skep("node update --availability active " + host);
        }
    }

    @Test
    @LongTest
    void doctorReportsSilentNodesAndWorksWithoutAQuorum() {
        VirtualHost via = swarm.leader();
        List<VirtualHost> others = swarm.followers();
        others.get(0).unplug();
        SwarmFixture.eventually(
                "the node is reported", () -> findings(via, 1).contains("error node " + others.get(0) + ": "));

        others.get(1).unplug();
        SwarmFixture.eventually(
                "the quorum is reported",
                () -> findings(via, 1).contains("error managers : the quorum is lost: 1 of 3"));
        assertThat(via.skep("node logs self --tail 1").expectSuccess().lines()).hasSize(1);
    }

    @Test
    void archiveHasTheLogsOfAllNodesAndNoSecrets() {
        List<String> secrets = List.of(
                "planted-secret", "planted-variable", "planted-config", swarm.token("worker"), swarm.token("manager"));
        swarm.createSecret("planted", secrets.get(0));
        swarm.anyManager()
                .skepd()
                .shell()
                .run("config create planted -", secrets.get(2), SwarmFixture.TIMEOUT)
                .expectSuccess();
        swarm.skep("service create -d --name planted --mode global --secret planted --config planted --env KEY="
                + secrets.get(1) + " --stop-signal KILL busybox sleep 9999");
        swarm.awaitRunning("planted", 3);
        VirtualHost via = swarm.followers().get(0);
        Path archive = via.home().resolve("report.tar.gz");

        via.skep("doctor --archive " + archive).expectSuccess();

        List<String> names = via.run("tar", "tzf", archive.toString()).lines();
        for (VirtualHost host : hosts.all()) {
            assertThat(Stream.of("versions.txt", "findings.txt", "skepd.log", "threads.txt", "rules.txt"))
                    .allMatch(file -> names.contains("skep-doctor/" + host + "/" + file));
            String firstLine = host.skepd().log().lines().findFirst().orElseThrow();
            assertThat(via.skep("node logs " + host).expectSuccess()).startsWith(firstLine);
        }
        String content = via.run("tar", "xzOf", archive.toString()).expectSuccess();
        assertThat(content).contains("-P FORWARD", "at org.skep.").doesNotContain("PRIVATE KEY");
        assertThat(secrets).noneMatch(content::contains);
        swarm.removeAllServices();
        swarm.skep("secret rm planted; config rm planted");
    }
}
