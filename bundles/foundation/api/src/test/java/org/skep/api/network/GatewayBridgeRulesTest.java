package org.skep.api.network;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class GatewayBridgeRulesTest {
    private final GatewayBridgeRules rules = new GatewayBridgeRules(List.of("172.18.0.0/16"));

    @ParameterizedTest
    @ValueSource(
            strings = {
                "-A FORWARD -s 192.0.2.7/32 -o docker_gwbridge -j DROP",
                "-A FORWARD -d 192.0.2.7/32 -i docker_gwbridge -j DROP",
                "-A FORWARD -s 172.18.0.0/16 -d 192.0.2.7/32 -j DROP",
                "-A DOCKER-USER -s 172.16.0.0/12 -j EGRESS",
                "-A INPUT -i docker+ -p tcp -m tcp --dport 3306 -j DROP",
                "-A DOCKER-USER -m iprange --src-range 172.18.0.2-172.18.0.200 -j DROP",
                "-A SUB -o docker_gwbridge -j DROP",
                "-A INPUT -i docker_gwbridge -j ACCEPT",
                "-A PREROUTING -i docker_gwbridge -p tcp -j REDIRECT --to-ports 3128"
            })
    void findsRulesOfTheOperator(String rule) {
        assertThat(rules.find("*filter\n" + rule + "\nCOMMIT\n")).containsExactly(rule);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "-A INPUT -s 172.20.5.0/24 -p tcp -m tcp --dport 22 -j ACCEPT",
                "-A INPUT -s 172.16.0.0/12 -p tcp -m tcp --dport 22 -j ACCEPT",
                "-A INPUT -s 172.16.0.0/12 -i eth0 -j DROP",
                "-A OUTPUT ! -d 172.16.0.0/12 -p tcp -m tcp --dport 25 -j DROP",
                "-A DOCKER-FORWARD -i docker_gwbridge -j ACCEPT",
                "-A FORWARD -o docker_gwbridge -j DOCKER",
                "-A FORWARD -i docker_gwbridge ! -o docker_gwbridge -j ACCEPT",
                "-A POSTROUTING -s 172.18.0.0/16 ! -o docker_gwbridge -j MASQUERADE",
                "-A PREROUTING -d 172.18.0.3/32 ! -i docker_gwbridge -j DROP"
            })
    void ignoresRulesOfTheEngineAndForOtherAddresses(String rule) {
        assertThat(rules.find(rule)).isEmpty();
    }
}
