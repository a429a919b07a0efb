package org.skep.shell.commands.network;

import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.skep.api.command.Session;
import org.skep.api.network.NetworkOptions;
import org.skep.control.Control;
import org.skep.control.NetworkDescriptions;
import org.skep.docker.json.NetworkTree;
import org.skep.protocol.Names;
import org.skep.protocol.Network;
import org.skep.protocol.NetworkAttachmentConfig;
import org.skep.protocol.Service;
import org.skep.protocol.ServiceSpec;
import org.skep.shell.commands.ObjectLookup;

/**
 * Warns when a service with several tasks uses a host-local network, on which tasks on different hosts cannot reach
 * each other.
 */
public final class LocalNetworkWarning {

    private LocalNetworkWarning() {}

    /**
     * Prints the warning only if the latest change attached a network or gave the service several tasks, so that later
     * updates do not repeat the warning.
     */
    public static void warn(Service service, Control control, Session session) {
        List<String> networks = attachedNetworks(service.getSpec());
        if (service.getSpec().getEndpoint().getPortsCount() > 0) {
            find(networks, control)
                    .flatMap(network -> NetworkDescriptions.portWarning(network.getSpec(), service.getSpec()).stream())
                    .forEach(warning -> session.err().println("warning: " + warning));
        }
        if (!hasMultipleTasks(service.getSpec())
                || networks.isEmpty()
                || hasMultipleTasks(service.getPreviousSpec())
                        && attachedNetworks(service.getPreviousSpec()).containsAll(networks)) {
            return;
        }
        String names = find(networks, control)
                .filter(network -> !network.getSpansSwarm()
                        && !NetworkDescriptions.of(network).options().containsKey(NetworkOptions.CONFIG_FROM)
                        && !NetworkTree.builtin(network))
                .map(Names::of)
                .sorted()
                .collect(Collectors.joining(", "));
        if (!names.isEmpty() && control.nodes().list().size() > 1) {
            session.err()
                    .print("warning: network " + names + " does not span hosts: only tasks on the same host"
                            + " can reach each other on it\n");
            session.err().flush();
        }
    }

    private static Stream<Network> find(List<String> ids, Control control) {
        return ids.stream()
                .flatMap(id -> new ObjectLookup<Network>(control.networks()::get, Names::of).find(id).stream());
    }

    private static List<String> attachedNetworks(ServiceSpec spec) {
        return spec.getTask().getNetworksList().stream()
                .map(NetworkAttachmentConfig::getTarget)
                .toList();
    }

    private static boolean hasMultipleTasks(ServiceSpec spec) {
        return spec.hasGlobal() || spec.getReplicated().getReplicas() > 1;
    }
}
