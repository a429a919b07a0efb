package org.skep.migration;

import static org.skep.migration.EngineJson.list;

import java.util.List;
import java.util.regex.Pattern;

/** Reports the settings of one host that have another effect on Skep's tasks than on those of swarm mode. */
record HostDifferences(SwarmModeState source, SwarmModeNode node, Findings findings) {
    /** Matches a rule that depends on the destination, or jumps to a chain whose rules may. */
    private static final Pattern BY_DESTINATION = Pattern.compile(
            " (--dports?|-d|-o|--dst-range|--match-set) | -[jg] (?!(ACCEPT|DROP|REJECT|RETURN|LOG|SKEP)( |$))");

    /** @param rules the result of {@link UserRules#select}; empty if unknown */
    void checkFirewall(List<String> rules) {
        if (rules.isEmpty()) {
            findings.warn("node " + node.hostname() + " has not reported its firewall rules in DOCKER-USER; with Skep,"
                    + " a closed port can open, and rules for docker_gwbridge do not apply; check those rules first");
        }
        rules.stream()
                .filter(rule -> rule.startsWith(UserRules.GATEWAY))
                .forEach(rule -> findings.warn(describe(rule.substring(UserRules.GATEWAY.length()))
                        + "; Skep's tasks use their overlay addresses, and not docker_gwbridge or its subnet, so a"
                        + " closed port can open; add a rule for the overlay subnets first"));
        if (source.migratedServices().stream()
                .allMatch(service -> list(service.spec(), "EndpointSpec.Ports").isEmpty())) {
            return;
        }
        String effect = "; with Skep, such rules see a task's address and target port, so a closed port can open;"
                + " use \"-m conntrack --ctorigdstport PORT\" first";
        rules.stream()
                .filter(rule -> rule.startsWith("-A "))
                .filter(BY_DESTINATION.asPredicate())
                .forEach(rule -> findings.warn(describe(rule) + effect));
    }

    private String describe(String rule) {
        return "node " + node.hostname() + " has the firewall rule \"" + rule + "\"";
    }
}
