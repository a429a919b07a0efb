package org.skep.migration;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeoutException;
import java.util.stream.Stream;
import org.skep.api.network.GatewayBridgeRules;
import org.skep.api.util.ChildProcess;

/** Reads the operator's firewall rules that may have another effect after a migration. */
final class UserRules {
    /** Precedes each rule for the gateway bridge. */
    static final String GATEWAY = "gateway ";

    private static final int MAX_RULES = 5_000;

    private UserRules() {}

    /** Returns an empty list if the rules are unknown. */
    static List<String> read(Duration timeout) throws InterruptedException {
        ProcessBuilder save = new ProcessBuilder("sh", "-c", "PATH=$PATH:/usr/sbin:/sbin exec iptables-save");
        try {
            ChildProcess.Result result = ChildProcess.run(save, new byte[0], timeout);
            return result.status() == 0 ? select(result.output(), GatewayBridgeRules.ofThisHost()) : List.of();
        } catch (IOException | TimeoutException e) {
            return List.of();
        }
    }

    /** Selects the rules for the gateway bridge, and the rules that precede the engine's rules for forwarded packets. */
    static List<String> select(String listing, GatewayBridgeRules gatewayBridge) {
        List<String> gateway = gatewayBridge.find(listing);
        List<String> filter = listing.lines()
                .dropWhile(line -> !line.equals("*filter"))
                .takeWhile(line -> !line.equals("COMMIT"))
                .filter(rule -> !gateway.contains(rule))
                .toList();
        List<String> rules = Stream.of(
                        filter.stream().filter(line -> line.matches("(:|-A )DOCKER-USER .*")),
                        filter.stream()
                                .filter(rule -> rule.matches("-A FORWARD (?!-j (SKEP|DOCKER-USER)).*"))
                                .takeWhile(rule -> !rule.contains(" -j DOCKER")),
                        gateway.stream().map(GATEWAY::concat))
                .flatMap(part -> part)
                .toList();
        // An incomplete list would hide rules.
        return rules.size() > MAX_RULES ? List.of() : rules;
    }
}
