package org.skep.control.server.network;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.skep.api.SkepException;
import org.skep.control.server.NodeFanOut;
import org.skep.control.support.ReferenceResolver;
import org.skep.protocol.Names;
import org.skep.protocol.Network;
import org.skep.protocol.Node;
import org.skep.protocol.reach.FromNode;
import org.skep.protocol.reach.NetworkPath;
import org.skep.protocol.reach.PathAnswer;
import org.skep.protocol.reach.PathQuestion;
import org.skep.protocol.reach.ReachRequest;
import org.skep.protocol.session.NodeRequestBroker;
import org.skep.store.View;

/**
 * Asks every host on a network to test its connectivity to the other hosts. The {@code trouble} field of a path and the
 * {@code problem} field of a response are error messages, which are empty on success.
 */
public final class NetworkConnectivityCheck {

    private final View view;
    private final NodeRequestBroker broker;

    public NetworkConnectivityCheck(View view, NodeRequestBroker broker) {
        this.view = view;
        this.broker = broker;
    }

    /** Returns one path for each ordered pair of hosts. */
    public List<NetworkPath> run(String reference) {
        Network network = ReferenceResolver.resolve("network", reference, view.networks(), Names::of);
        if (!network.getSpansSwarm()) {
            throw SkepException.state(
                    "NETWORK_OF_EACH_HOST",
                    "network " + Names.of(network) + " is local to each host, so there are no paths to check",
                    "\"network ls --filter scope=swarm\" lists the swarm-scoped networks");
        }
        List<Node> hosts = view.nodes().all().stream()
                .filter(node -> node.getAttachmentsList().stream()
                        .anyMatch(attachment -> attachment.getNetwork().getId().equals(network.getId())
                                && attachment.getAddressesCount() > 0))
                .sorted(Comparator.comparing(Names::of))
                .toList();
        PathQuestion request = PathQuestion.newBuilder()
                .setNetworkId(network.getId())
                .setDriver(network.getDriverState().getName())
                .build();
        Map<String, PathAnswer> responses = hosts.isEmpty() ? Map.of() : queryHosts(hosts, request);
        if (hosts.size() == 1) {
            // With a single host, the result has no paths that could report the host's error, so throw the error.
            responses.values().stream()
                    .map(PathAnswer::getProblem)
                    .filter(error -> !error.isEmpty())
                    .findFirst()
                    .ifPresent(error -> {
                        throw SkepException.resource("NETWORK_TROUBLE", error, "", null);
                    });
        }
        return paths(hosts, responses);
    }

    private Map<String, PathAnswer> queryHosts(List<Node> hosts, PathQuestion request) {
        return new NodeFanOut<>(
                        broker,
                        ReachRequest.newBuilder().setPaths(request).build(),
                        NetworkConnectivityCheck::extractResponse,
                        NetworkConnectivityCheck::errorResponse)
                .send(hosts);
    }

    private static PathAnswer extractResponse(String host, FromNode message) {
        PathAnswer response = message.getPaths();
        return response.getProblem().isEmpty() ? response : errorResponse(host + ": " + response.getProblem());
    }

    private static PathAnswer errorResponse(String text) {
        return PathAnswer.newBuilder().setProblem(text).build();
    }

    private static List<NetworkPath> paths(List<Node> hosts, Map<String, PathAnswer> responses) {
        List<NetworkPath> all = new ArrayList<>();
        for (Node from : hosts) {
            PathAnswer response = responses.getOrDefault(from.getId(), PathAnswer.getDefaultInstance());
            Map<String, NetworkPath> pathsByTarget = response.getPathsList().stream()
                    .collect(Collectors.toMap(NetworkPath::getToNode, Function.identity(), (one, other) -> one));
            for (Node to : hosts) {
                if (to != from) {
                    NetworkPath path = pathsByTarget.getOrDefault(to.getId(), uncheckedPath(from, response));
                    all.add(path.toBuilder()
                            .setFromNode(from.getId())
                            .setToNode(to.getId())
                            .setTrouble(explainFailure(path, responses.get(to.getId())))
                            .build());
                }
            }
        }
        // A path that loses packets reports the size that arrives, and not the MTU of its host.
        Map<List<String>, Integer> mtus = all.stream()
                .filter(path -> path.getTrouble().isEmpty())
                .collect(Collectors.toMap(path -> List.of(path.getFromNode(), path.getToNode()), NetworkPath::getMtu));
        return all.stream()
                .map(path -> withMtuMismatch(path, mtus.getOrDefault(List.of(path.getToNode(), path.getFromNode()), 0)))
                .toList();
    }

    /** Each host derives the network's MTU from its own interface. A probe that reaches a host may not reach its tasks. */
    private static NetworkPath withMtuMismatch(NetworkPath path, int reverseMtu) {
        return path.getTrouble().isEmpty() && reverseMtu > 0 && reverseMtu < path.getMtu()
                ? path.toBuilder()
                        .setTrouble("the hosts have the MTUs " + path.getMtu() + " and " + reverseMtu
                                + " on the network, so large datagrams are lost: recreate the network with --opt"
                                + " com.docker.network.driver.mtu=" + reverseMtu)
                        .build()
                : path;
    }

    private static NetworkPath uncheckedPath(Node from, PathAnswer response) {
        return NetworkPath.newBuilder()
                .setTrouble(
                        response.getProblem().isEmpty()
                                ? Names.of(from) + " did not check this path in time"
                                : response.getProblem())
                .build();
    }

    /** If the target host could not run its own check, that host's error is the likely cause of the failed path. */
    private static String explainFailure(NetworkPath path, PathAnswer targetResponse) {
        return path.getTrouble().isEmpty() || targetResponse.getProblem().isEmpty()
                ? path.getTrouble()
                : targetResponse.getProblem();
    }
}
