package org.skep.itests.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.skep.itests.ProcessRunner.Result;
import org.skep.itests.cluster.support.SwarmFixture;
import org.skep.itests.hosts.VirtualHost;
import org.skep.itests.hosts.VirtualHosts;

/** Tests how firewall interference with overlay networks is diagnosed and repaired. */
abstract class NetworkRepairCases extends SharedSwarmCases {

    private static final String BLOCK_VXLAN_RULE =
            "table ip wall { chain early { type filter hook prerouting priority -400; udp dport 4789 drop; }; }";

    NetworkRepairCases(VirtualHosts hosts, SwarmFixture swarm) {
        super(hosts, swarm);
    }

    @BeforeAll
    void createNetworks() {
        swarm.skep("network create -d overlay front");
        swarm.skep(
                "service create --update-monitor 100ms --name web --replicas 2 --replicas-max-per-node 1 --network front"
                        + " --publish 8080:80 web:v1");
        swarm.awaitRunning("web", 2);
        hosts.all().forEach(this::awaitResponse);
    }

    @Test
    void networkCheckDetectsBlockingFirewall() {
        SwarmFixture.eventually("the network check passes", () -> check().status() == 0);
        assertThat(check().out()).containsPattern("host1 +host2 +yes +1450 +[0-9.]+ ms +yes");

        VirtualHost second = hosts.get(2);
        second.run("nft", BLOCK_VXLAN_RULE).expectSuccess();
        Result failed = check();
        second.run("nft", "delete table ip wall").expectSuccess();

        assertThat(failed.status()).isOne();
        assertThat(failed.out()).containsPattern("host1 +host2 +no");
        assertThat(failed.err()).contains("host1 to host2", "the hosts reach each other, but not over UDP port 4789");
    }

    @ParameterizedTest
    @ValueSource(strings = {"iptables -P FORWARD DROP; iptables -F", "nft flush ruleset"})
    void restoresDeletedFirewallRules(String line) {
        VirtualHost second = hosts.get(2);
        second.run("sh", "-c", line).expectSuccess();
        awaitResponse(second);
        SwarmFixture.eventually(
                "DNS and connectivity between tasks are restored",
                () -> check().status() == 0
                        && swarm.skep("task exec web.1 wget -qO- http://web/").startsWith("web v1"));
    }

    private Result check() {
        return swarm.anyManager().skep("network check front");
    }

    private void awaitResponse(VirtualHost host) {
        SwarmFixture.eventually(
                host + " responds",
                () -> hosts.runExternally(new byte[0], "curl", "-sf", "-m", "2", url(host))
                                .status()
                        == 0);
    }

    private static String url(VirtualHost host) {
        return "http://" + host.address() + ":8080/";
    }
}
