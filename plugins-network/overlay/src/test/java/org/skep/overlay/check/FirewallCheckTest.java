package org.skep.overlay.check;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.skep.api.check.Finding;
import org.skep.api.runtime.EngineSettings;
import org.skep.overlay.FakeMachine;
import org.skep.overlay.TwoHostSwarm;

class FirewallCheckTest {
    private static final String NAT_LISTING = "iptables -w -t nat -S";

    private final FakeMachine machine = new FakeMachine();
    private final TwoHostSwarm swarm = new TwoHostSwarm();

    private record Settings(boolean areKnown, String iptables) implements EngineSettings {
        @Override
        public List<String> values(String key) {
            return List.of(iptables);
        }
    }

    /** U stands for a rule of DOCKER-USER. The network has the subnet 10.0.1.0/24, and publishes 8080:80. */
    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "U ! -s 192.0.2.0/24 -p tcp -m tcp --dport 80 -j DROP | also applies to overlay",
                "U -j mine;-A mine -j REJECT --reject-with icmp-port-unreachable | -A mine -j REJECT",
                "U -i docker_gwbridge -j DROP | does not apply to Skep",
                "-A INPUT -i docker_gwbridge -j DROP | does not apply to Skep",
                "-A FORWARD -s 192.0.2.7/32 -o docker_gwbridge -j DROP | does not apply to Skep",
                "-A DOCKER-FORWARD -i docker_gwbridge -j ACCEPT | ''",
                "U ! -i eth1 -j DROP | also applies to overlay",
                "U -p udp -j RETURN;U -j DROP | also applies to overlay",
                "U -i eth0 -p tcp -m multiport --dports 22,8000:8090 -j DROP | published port 8080",
                "U -i eth0 ! -s 192.0.2.0/24 -p tcp -m conntrack --ctorigdstport 8080 --ctdir ORIGINAL -j DROP | ''",
                "U -s 10.0.0.0/8 -m comment --comment \"a -j b\" -j RETURN;U -j DROP | ''",
                "U -i sb+ -j RETURN;U -j DROP | ''",
                "U -s 192.0.2.7/32 -j DROP;U -m conntrack --ctstate INVALID -j DROP | ''",
                "-A other -j DROP | ''"
            })
    void reportsRulesWithUnintendedEffect(String rules, String problem) throws InterruptedException {
        swarm.web();
        machine.setOutput(NAT_LISTING, "-A PREROUTING -j DOCKER");
        machine.filter.addAll(
                List.of(rules.replaceAll("\\bU\\b", "-A DOCKER-USER").split(";")));

        assertThat(problems(new Settings(true, "true")))
                .hasSize(problem.isEmpty() ? 0 : 1)
                .allMatch(found -> found.contains(problem));
    }

    @Test
    void reportsMissingRulesOnlyOfAnEngineThatWritesRules() throws InterruptedException {
        assertThat(problems(new Settings(true, "true")))
                .singleElement()
                .asString()
                .contains("has removed");
        assertThat(problems(new Settings(true, "false"))).isEmpty();
        assertThat(problems(new Settings(false, "true"))).isEmpty();
    }

    private List<String> problems(Settings settings) throws InterruptedException {
        return new FirewallCheck(machine, settings, Optional.of(swarm.networks))
                .run().stream().map(Finding::problem).toList();
    }
}
