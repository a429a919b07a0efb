package org.skep.overlay.link;

import java.nio.file.Path;
import java.util.Comparator;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.skep.api.SkepException;
import org.skep.api.runtime.ContainerLabels;
import org.skep.api.runtime.NetworkConnection;
import org.skep.api.runtime.TaskDescription;
import org.skep.overlay.firewall.SocketMatch;
import org.skep.overlay.host.HostSystem;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps a program that listens on its host name reachable through its published ports and routes. The name resolves to
 * the address on the task's first network, but those connections arrive at the task's ingress address.
 */
record HostNameRedirect(HostSystem host, TaskDescription task) {
    private static final Logger LOG = LoggerFactory.getLogger(HostNameRedirect.class);

    /** The late priority leaves the decision to the task's own rules. */
    private static final String RULES = """
            table ip skep {
                chain pre {
                    type nat hook prerouting priority 100;
                    %s ip daddr %s meta l4proto { tcp, udp } th dport { %s } dnat to %s
                }
            }
            """;

    /** Most programs listen on all addresses, so a failure does not fail the task. */
    void apply(Path namespace) throws InterruptedException {
        String ports = task.labels().getOrDefault(ContainerLabels.INGRESS_PORTS, "");
        Optional<String> ingress = address(NetworkConnection::wayOut);
        Optional<String> own = address(network -> !network.wayOut());
        if (ports.matches("[0-9,]+") && ingress.isPresent() && own.isPresent()) {
            try {
                // A program that listens on all addresses needs no redirect, and its UDP replies would bypass one.
                SocketMatch match = new SocketMatch("mangle", "-d " + ingress.get() + "/32 -m conntrack --ctstate NEW");
                run(namespace, match.addScript(), "iptables-restore", "-w", "--noflush");
                run(
                        namespace,
                        RULES.formatted(SocketMatch.NO_LISTENER, ingress.get(), ports, own.get()),
                        "nft",
                        "-f",
                        "-");
            } catch (SkepException e) {
                LOG.warn(
                        "Task {} must listen on all addresses to be reachable through its published ports: {}",
                        task.name(),
                        SocketMatch.describe(e));
            }
        }
    }

    private void run(Path namespace, String input, String program, String... arguments) throws InterruptedException {
        String path = host.findProgram(program).map(Object::toString).orElse(program);
        host.run(
                input,
                Stream.concat(Stream.of("nsenter", "--net=" + namespace, path), Stream.of(arguments))
                        .toArray(String[]::new));
    }

    private Optional<String> address(Predicate<NetworkConnection> selected) {
        return task.networks().stream()
                .filter(selected)
                .sorted(Comparator.comparing(NetworkConnection::runtimeName))
                .flatMap(network -> network.addresses().stream())
                .filter(address -> !address.contains(":"))
                .map(address -> address.replaceFirst("/.*", ""))
                .findFirst();
    }
}
