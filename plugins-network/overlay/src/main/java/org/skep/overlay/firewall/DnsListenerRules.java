package org.skep.overlay.firewall;

import java.util.List;
import org.skep.api.SkepException;
import org.skep.overlay.host.HostSystem;
import org.skep.overlay.routing.PolicyRouting;

/**
 * Maintains the iptables rules with which {@link DnsRedirectRules} detects that this host's DNS server is down. Without
 * these rules, all queries go to this host's server, so a failure is only a warning.
 */
final class DnsListenerRules {

    /** The iptables matches for packets from any overlay network to the DNS server's address. */
    static final String QUERIES = "-d " + PolicyRouting.SOURCE + "/32 -i sb+";

    private static final SocketMatch MATCH = new SocketMatch("raw", QUERIES);

    private final HostSystem host;
    private boolean applied;
    private List<String> warnings = List.of();

    DnsListenerRules(HostSystem host) {
        this.host = host;
    }

    void write() throws InterruptedException {
        if (applied) {
            return;
        }
        try {
            restore(MATCH.script(/* addJump= */ !list().contains(MATCH.jump("-A"))));
            applied = true;
            warnings = List.of();
        } catch (SkepException e) {
            warnings = List.of(
                    "tasks on this host cannot resolve names while skepd is stopped: " + SocketMatch.describe(e));
        }
    }

    List<String> warnings() {
        return warnings;
    }

    /** Returns whether another program has removed rules that this instance has written. */
    boolean hasDrift() throws InterruptedException {
        if (!applied) {
            return false;
        }
        List<String> current = list();
        return !current.contains(MATCH.jump("-A"))
                || current.stream()
                                .filter(rule -> rule.startsWith("-A " + SocketMatch.CHAIN + " "))
                                .count()
                        != 2;
    }

    void invalidate() {
        applied = false;
    }

    void remove() throws InterruptedException {
        warnings = List.of();
        // Unlike "iptables -t raw", iptables-save also succeeds on a kernel without that table.
        List<String> current = host.run("", "iptables-save").lines().toList();
        if (current.stream().anyMatch(line -> line.startsWith(":" + SocketMatch.CHAIN + " "))) {
            String deleteJump = current.contains(MATCH.jump("-A")) ? MATCH.jump("-D") + "\n" : "";
            restore("*%1$s\n:%2$s - [0:0]\n%3$s-X %2$s\nCOMMIT\n"
                    .formatted(MATCH.table(), SocketMatch.CHAIN, deleteJump));
        }
    }

    private List<String> list() throws InterruptedException {
        return host.run("", "iptables", "-w", "-t", MATCH.table(), "-S").lines().toList();
    }

    private void restore(String script) throws InterruptedException {
        host.run(script, "iptables-restore", "-w", "--noflush");
    }
}
