package org.skep.overlay.firewall;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.skep.overlay.config.DataPlaneConfig;
import org.skep.overlay.config.OverlayNetwork;
import org.skep.overlay.host.HostSystem;

/**
 * Writes this host's IPv4 firewall state: Skep's nftables table, and iptables chains that let overlay traffic pass the
 * engine's rules.
 */
public final class Firewall {

    static final String FORWARD_CHAIN = "SKEP";

    /** The chain for packets addressed to this host. */
    private static final String INPUT_CHAIN = "SKEP-IN";

    private static final String INPUT_JUMP = "-A INPUT -j " + INPUT_CHAIN;

    private final HostSystem host;
    private final DnsListenerRules dnsListener;

    /** The table that is in the kernel, or null if that is unknown. */
    private NftablesTable table;

    private List<String> appliedAcceptRules = List.of();
    private boolean removed;

    /** Whether this instance has ever written the table. */
    private boolean written;

    private List<String> warnings = List.of();

    public Firewall(HostSystem host) {
        this.host = host;
        this.dnsListener = new DnsListenerRules(host);
    }

    public void write(DataPlaneConfig config, Collection<ServiceRules> services) throws InterruptedException {
        removed = false;
        NftablesTable desired = Ipv4Rules.of(config, services);
        String script = table == null ? desired.replaceScript() : desired.updateScript(table);
        if (!script.isEmpty()) {
            table = null;
            host.run(script, "nft", "-f", "-");
            table = desired;
            written = true;
        }
        List<String> rules = acceptRules(config, services);
        if (!rules.equals(appliedAcceptRules)) {
            appliedAcceptRules = List.of();
            applyAcceptRules(rules);
            appliedAcceptRules = rules;
        }
        dnsListener.write();
    }

    private static List<String> acceptRules(DataPlaneConfig config, Collection<ServiceRules> services) {
        List<String> rules = new ArrayList<>();
        String acceptIfDnat = " -m conntrack --ctstate DNAT -j ACCEPT";
        List<String> bridges =
                config.overlays().stream().map(OverlayNetwork::bridge).toList();
        // Most packets stay on their network, so these rules come first.
        bridges.forEach(bridge -> rules.add(FORWARD_CHAIN + " -i " + bridge + " -o " + bridge + " -j ACCEPT"));
        for (String bridge : bridges) {
            rules.add(FORWARD_CHAIN + " -i " + bridge + acceptIfDnat);
            rules.add(FORWARD_CHAIN + " -o " + bridge + acceptIfDnat);
        }
        // Allow DNS queries from tasks, even if the host's firewall blocks all input.
        for (String protocol : List.of("udp", "tcp")) {
            rules.add(INPUT_CHAIN + " " + DnsListenerRules.QUERIES + " -p " + protocol + " --dport "
                    + config.nameServerPort() + " -j ACCEPT");
        }
        config.overlays().stream()
                .filter(OverlayNetwork::encrypted)
                .map(overlay -> INPUT_CHAIN + " -i " + HostSystem.WIREGUARD_LINK + " -p udp --dport " + overlay.port()
                        + " -j ACCEPT")
                .distinct()
                .forEach(rules::add);
        Set<String> hostPortAddresses = new TreeSet<>();
        services.forEach(service -> hostPortAddresses.addAll(service.hostPortAddresses()));
        for (String address : hostPortAddresses) {
            rules.add(FORWARD_CHAIN + " -s " + address + "/32" + acceptIfDnat);
            rules.add(FORWARD_CHAIN + " -d " + address + "/32" + acceptIfDnat);
        }
        return rules;
    }

    private void applyAcceptRules(List<String> rules) throws InterruptedException {
        List<String> current = listIptablesRules();
        ForwardJumps jumps = new ForwardJumps(current);
        String inputJump = current.contains(INPUT_JUMP) ? "" : INPUT_JUMP.replace("-A ", "-I ") + "\n";
        replaceIptablesChains(inputJump + lines(jumps.repairs()), rules);
        warnings = jumps.hasUserChain() ? List.of() : unsupportedFirewallWarnings();
    }

    private static String lines(List<String> commands) {
        return commands.stream().map(command -> command + "\n").collect(Collectors.joining());
    }

    /**
     * Returns warnings for a host without the {@code DOCKER-USER} chain. On such a host, the engine either has no
     * firewall or uses a firewall that Skep cannot add rules to.
     */
    private List<String> unsupportedFirewallWarnings() throws InterruptedException {
        if (host.run("", "nft", "list", "chains", "ip").contains("table ip docker-bridges {")) {
            return List.of(
                    "the Docker Engine uses its nftables backend, which Skep is not tested with: if published ports time"
                            + " out, set \"firewall-backend\" to \"iptables\" in daemon.json");
        }
        boolean legacyRules = host.read(Path.of("/proc/net/ip_tables_names"))
                .filter(tables -> tables.contains("nat"))
                .isPresent();
        return legacyRules && host.run("", "iptables", "--version").contains("nf_tables")
                ? List.of(
                        "the Docker Engine's firewall can drop the packets of overlay networks: this host has iptables-legacy"
                                + " rules, but skepd runs iptables-nft; select the same variant for both")
                : List.of();
    }

    public List<String> warnings() {
        return appliedAcceptRules.isEmpty()
                ? List.of()
                : Stream.concat(warnings.stream(), dnsListener.warnings().stream())
                        .toList();
    }

    /** Describes rules that another program has removed. More thorough than {@link #isIntact}, and slower. */
    public List<String> findDrift() throws InterruptedException {
        List<String> drift = table == null ? List.of() : table.findDrift(host);
        if (drift.isEmpty() && dnsListener.hasDrift()) {
            return List.of("rules of the iptables chain " + SocketMatch.CHAIN + " are missing");
        }
        return drift.isEmpty() && table != null && !isIntact()
                ? List.of("rules of the iptables chains " + FORWARD_CHAIN + " and " + INPUT_CHAIN + " are missing")
                : drift;
    }

    /** Atomically replaces all rules of Skep's two iptables chains. */
    private void replaceIptablesChains(String extraCommands, List<String> rules) throws InterruptedException {
        StringBuilder text =
                new StringBuilder("*filter\n:" + FORWARD_CHAIN + " - [0:0]\n:" + INPUT_CHAIN + " - [0:0]\n");
        rules.forEach(rule -> text.append("-A " + rule + "\n"));
        host.run(text.append(extraCommands + "COMMIT\n").toString(), "iptables-restore", "-w", "--noflush");
    }

    private List<String> listIptablesRules() throws InterruptedException {
        return host.run("", "iptables", "-w", "-S").lines().toList();
    }

    /**
     * Returns whether the table and chains still exist. {@code nft flush ruleset} and reloads of other firewalls remove
     * them.
     */
    public boolean isIntact() throws InterruptedException {
        if (table == null || !tableExists()) {
            return false;
        }
        List<String> current = listIptablesRules();
        // The prefix also matches the input chain, so this counts the rules of both chains.
        long ruleCount = current.stream()
                .filter(rule -> rule.startsWith("-A " + FORWARD_CHAIN))
                .count();
        return ruleCount == appliedAcceptRules.size()
                && current.contains(INPUT_JUMP)
                && new ForwardJumps(current).repairs().isEmpty();
    }

    /**
     * Returns whether the kernel has Skep's nftables table from before a daemon restart, and this instance has not
     * written the table yet.
     */
    public boolean hasTableFromPreviousRun() throws InterruptedException {
        return !written && tableExists();
    }

    private boolean tableExists() throws InterruptedException {
        // List chains, because listing tables would also read their contents.
        return host.run("", "nft", "list", "chains", "ip").contains("table " + NftablesTable.IPV4_TABLE + " {");
    }

    /** Makes the next {@link #write} write everything. */
    public void invalidate() {
        table = null;
        appliedAcceptRules = List.of();
        dnsListener.invalidate();
    }

    /** Removes the table and chains, even if a previous daemon process wrote them. */
    public void remove() throws InterruptedException {
        if (removed) {
            return;
        }
        invalidate();
        if (tableExists()) {
            dnsListener.remove();
            host.run("delete table " + NftablesTable.IPV4_TABLE + "\n", "nft", "-f", "-");
            List<String> current = listIptablesRules();
            String deleteJumps = lines(new ForwardJumps(current).deletions())
                    + (current.contains(INPUT_JUMP) ? INPUT_JUMP.replace("-A ", "-D ") + "\n" : "");
            replaceIptablesChains(deleteJumps + "-X " + FORWARD_CHAIN + "\n-X " + INPUT_CHAIN + "\n", List.of());
        }
        removed = true;
    }
}
