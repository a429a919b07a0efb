package org.skep.migration;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.skep.api.network.GatewayBridgeRules;
import org.skep.docker.json.JsonReader;
import org.skep.docker.json.JsonValue;

class HostDifferencesTest {
    private static final String STATE = """
            {"Services": [{"Spec": {"Name": "web", "EndpointSpec": {"Ports": [{"PublishedPort": 9001}]}}}]}
            """;

    private final Findings findings = new Findings();
    private final HostDifferences differences = new HostDifferences(
            new SwarmModeState(JsonReader.read(STATE.getBytes(StandardCharsets.UTF_8))),
            new SwarmModeNode(JsonValue.of(Map.of("Description", Map.of("Hostname", "host1")))),
            findings);

    @ParameterizedTest
    @CsvSource({
        "-p tcp -m tcp --dport 9001 -j DROP, true",
        "-o docker_gwbridge -j DROP, true",
        "-i docker_gwbridge -j DROP, true",
        "-s 172.18.0.0/16 -j DROP, true",
        "-i eth0 -s 192.0.2.0/24 -j DROP, false",
        "-j ufw-user-forward, true",
        "-i eth0 -p tcp -m conntrack --ctorigdstport 9001 -j DROP, false",
        "-j RETURN, false"
    })
    void warnsAboutRulesThatMatchOtherPackets(String rule, boolean warns) {
        checkFirewall("-A DOCKER-USER " + rule);

        assertThat(output().contains("node host1 has the firewall rule")).isEqualTo(warns);
    }

    @ParameterizedTest
    @CsvSource({
        "-A INPUT -i docker_gwbridge -p tcp -j DROP, true",
        "-A DOCKER-USER -s 172.18.0.0/16 -j EGRESS, true",
        "-A SUB -i docker_gwbridge -j DROP, true",
        "-A FORWARD -s 192.0.2.7/32 -o docker_gwbridge -j DROP, true",
        "-A FORWARD -p tcp -m tcp --dport 9001 -j DROP, true",
        "-A INPUT -s 172.20.5.0/24 -j ACCEPT, false",
        "-A DOCKER-FORWARD -i docker_gwbridge -j ACCEPT, false",
        "-A INPUT -p tcp --dport 22 -j ACCEPT, false"
    })
    void warnsAboutRulesInAnyChain(String rule, boolean warns) {
        checkFirewall(rule);

        assertThat(output().contains("has the firewall rule")).isEqualTo(warns);
    }

    @Test
    void warnsIfTheRulesAreUnknown() {
        differences.checkFirewall(List.of());

        assertThat(output()).contains("has not reported", "a closed port can open");
    }

    private void checkFirewall(String rule) {
        String listing = """
                *filter
                :DOCKER-USER - [0:0]
                %s
                -A FORWARD -j DOCKER-USER
                -A FORWARD -j DOCKER-FORWARD
                -A FORWARD -j ufw-before-forward
                COMMIT
                """.formatted(rule);
        differences.checkFirewall(UserRules.select(listing, new GatewayBridgeRules(List.of("172.18.0.0/16"))));
    }

    private String output() {
        ByteArrayOutputStream text = new ByteArrayOutputStream();
        findings.report("migrate", new PrintStream(text, true, StandardCharsets.UTF_8));
        return text.toString(StandardCharsets.UTF_8);
    }

    @Test
    void warnsIfTheRulesAreUnknownWithoutPublishedPorts() {
        new HostDifferences(new SwarmModeState(JsonValue.of(Map.of())), differences.node(), findings)
                .checkFirewall(List.of());

        assertThat(output()).contains("has not reported", "docker_gwbridge");
    }
}
