package org.skep.overlay.check;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ReferenceCardinality;
import org.osgi.service.component.annotations.ReferencePolicyOption;
import org.skep.api.SkepException;
import org.skep.api.check.Finding;
import org.skep.api.check.HostCheck;
import org.skep.api.network.SwarmNetworks;
import org.skep.api.runtime.PublishedPort;
import org.skep.api.swarm.Swarm;
import org.skep.api.swarm.SwarmView;
import org.skep.overlay.host.HostSystem;
import org.skep.overlay.host.LinuxHostSystem;

/** Reports the requirements and the warnings of overlay networks on this host. */
@Component
public final class OverlayCheck implements HostCheck {

    /** The start of the rule of firewalld's {@code IPv6_rpfilter=strict}. */
    private static final String STRICT_IPV6_FILTER = "fib saddr . mark . iif ";

    private final HostSupportCheck support;
    private final Swarm swarm;
    private final SwarmNetworks networks;
    private final HostSystem host = new LinuxHostSystem();

    /** @param networks null outside a swarm */
    @Activate
    public OverlayCheck(
            @Reference HostSupportCheck support,
            @Reference Swarm swarm,
            @Reference(cardinality = ReferenceCardinality.OPTIONAL, policyOption = ReferencePolicyOption.GREEDY)
                    SwarmNetworks networks) {
        this.support = support;
        this.swarm = swarm;
        this.networks = networks;
    }

    @Override
    public String name() {
        return "overlay";
    }

    /** A worker knows only the tasks on its own networks. */
    @Override
    public boolean isUsed() {
        if (networks != null
                && networks.now().tasks().values().stream()
                        .anyMatch(task -> task.hostPorts().isEmpty())) {
            return true;
        }
        SwarmView view = swarm.localView();
        return view.services().stream()
                .flatMap(service -> view.tasks(service.id()).stream())
                .anyMatch(task -> !task.stopping() && !task.addresses().isEmpty());
    }

    @Override
    public List<Finding> run() throws InterruptedException {
        if (!support.isDocker() || support.isLoopbackOnly()) {
            return List.of();
        }
        List<Finding> findings = new ArrayList<>();
        List<String> missing = support.checkNow();
        missing.forEach(requirement -> findings.add(Finding.error(
                requirement,
                "The node runs no tasks on overlay networks.",
                "Install or enable what is missing. Skep notices the change within 10 seconds.")));
        if (missing.isEmpty()) {
            support.warnings()
                    .forEach(warning -> findings.add(Finding.warning(
                            warning,
                            "Overlay networks work only with this limitation.",
                            "Remove that cause, and confirm with \"node inspect --pretty NODE\".")));
            if (hasIpv6Networks() && firewalldRules().contains(STRICT_IPV6_FILTER)) {
                findings.add(Finding.warning(
                        "firewalld has a strict reverse path filter for IPv6",
                        "IPv6 connections of tasks on overlay networks can time out.",
                        "In /etc/firewalld/firewalld.conf, set IPv6_rpfilter=loose (no before version 2.2),"
                                + " and run \"firewall-cmd --reload\"."));
            }
        }
        for (PublishedPort port : support.portsTaken()) {
            findings.add(Finding.error(
                    "another program uses the published port " + port.published(),
                    "The service cannot be reached through this node.",
                    "Find the program with \"ss -tulpn\", and stop it."));
        }
        return findings;
    }

    private boolean hasIpv6Networks() throws InterruptedException {
        return output("nft", "list", "chains", "ip6").contains("table ip6 skep {");
    }

    private String firewalldRules() throws InterruptedException {
        return output("nft", "list", "chain", "inet", "firewalld", "filter_PREROUTING");
    }

    @Override
    public Map<String, String> archiveFiles() throws InterruptedException {
        StringBuilder routes = new StringBuilder();
        for (String command : List.of("ip -details address", "ip rule", "ip route show table all")) {
            routes.append("$ " + command + "\n" + output(command.split(" ")) + "\n");
        }
        return Map.of(
                "rules.txt",
                output("iptables", "-w", "-S") + "\n" + output("nft", "list", "ruleset"),
                "routes.txt",
                routes.toString());
    }

    /** Returns the error message if the program fails. */
    private String output(String... command) throws InterruptedException {
        try {
            return host.run("", command);
        } catch (SkepException e) {
            return e.getMessage();
        }
    }
}
