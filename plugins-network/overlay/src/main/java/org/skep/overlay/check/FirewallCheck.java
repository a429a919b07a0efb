package org.skep.overlay.check;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ReferenceCardinality;
import org.osgi.service.component.annotations.ReferencePolicyOption;
import org.skep.api.SkepException;
import org.skep.api.check.Finding;
import org.skep.api.check.HostCheck;
import org.skep.api.network.GatewayBridgeRules;
import org.skep.api.network.NetworkMap;
import org.skep.api.network.SwarmNetworks;
import org.skep.api.runtime.EngineSettings;
import org.skep.overlay.config.OverlayNetwork;
import org.skep.overlay.host.HostSystem;
import org.skep.overlay.host.LinuxHostSystem;

/** Reports that the engine's firewall rules are gone, and rules of the operator that have an unintended effect. */
@Component
public final class FirewallCheck implements HostCheck {

    private final HostSystem host;
    private final EngineSettings engine;
    private final Optional<SwarmNetworks> networks;

    /** @param networks null outside a swarm */
    @Activate
    public FirewallCheck(
            @Reference EngineSettings engine,
            @Reference(cardinality = ReferenceCardinality.OPTIONAL, policyOption = ReferencePolicyOption.GREEDY)
                    SwarmNetworks networks) {
        this(new LinuxHostSystem(), engine, Optional.ofNullable(networks));
    }

    FirewallCheck(HostSystem host, EngineSettings engine, Optional<SwarmNetworks> networks) {
        this.host = host;
        this.engine = engine;
        this.networks = networks;
    }

    @Override
    public String name() {
        return "firewall";
    }

    @Override
    public List<Finding> run() throws InterruptedException {
        List<Finding> findings = new ArrayList<>();
        try {
            if (hasLostEngineRules()) {
                findings.add(Finding.error(
                        "another program has removed the Docker Engine's firewall rules",
                        "Tasks cannot reach addresses outside the swarm, and host ports are closed.",
                        "Restart the engine. Remove \"flush ruleset\" from /etc/nftables.conf to prevent this."));
            }
            OperatorRules rules = new OperatorRules(
                    host.run("", "iptables", "-w", "-S").lines().toList());
            if (networks.isPresent()) {
                GatewayBridgeRules.ofThisHost()
                        .find(host.run("", "iptables-save"))
                        .forEach(rule -> findings.add(Finding.warning(
                                "the firewall rule \"" + rule + "\" does not apply to Skep's tasks",
                                "Tasks do not use docker_gwbridge or its subnet, so their traffic may be unrestricted.",
                                "Match the subnets of the overlay networks instead.")));
                findings.addAll(check(rules, networks.get().now()));
            }
        } catch (SkepException e) {
            // The check "overlay" reports missing programs and privileges.
        }
        return findings;
    }

    /** The engine may also use nftables itself, or the other variant of iptables. */
    private boolean hasLostEngineRules() throws InterruptedException {
        return engine.areKnown()
                && !engine.values("iptables").contains("false")
                && !host.run("", "iptables", "-w", "-t", "nat", "-S").contains("-j DOCKER")
                && !hasRulesInOtherFirewall();
    }

    private boolean hasRulesInOtherFirewall() throws InterruptedException {
        String chains = host.run("", "nft", "list", "chains", "ip");
        return chains.contains("table ip docker-bridges {")
                || (host.run("", "iptables", "--version").contains("nf_tables")
                        ? host.read(Path.of("/proc/net/ip_tables_names"))
                                .orElse("")
                                .contains("nat")
                        : chains.contains("chain DOCKER {"));
    }

    private static List<Finding> check(OperatorRules rules, NetworkMap map) {
        List<Finding> findings = new ArrayList<>();
        map.networks().values().stream()
                .flatMap(network -> OverlayNetwork.of(network).stream())
                .filter(overlay -> !overlay.ingress())
                .flatMap(overlay ->
                        rules.findDrop(overlay.bridge(), overlay.address().network()).stream())
                .distinct()
                .forEach(rule -> findings.add(Finding.warning(
                        "the firewall rule \"" + rule + "\" also applies to overlay networks",
                        "Connections between tasks can time out.",
                        "Limit the rule to the external interface, for example with \"-i eth0\".")));
        map.services().values().stream()
                .flatMap(service -> service.ports().stream())
                .filter(port -> port.published() != port.target()
                        && rules.findDestinationPort(port.target()).isEmpty())
                .forEach(port -> rules.findDestinationPort(port.published())
                        .ifPresent(rule -> findings.add(Finding.warning(
                                "the firewall rule \"" + rule + "\" does not apply to the published port "
                                        + port.published(),
                                "The rule sees the target port, so the published port may be open to all clients.",
                                "Match the port with \"-m conntrack --ctorigdstport " + port.published() + "\"."))));
        return findings;
    }
}
