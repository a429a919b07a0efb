package org.skep.ingress.monitor;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.stream.Collectors;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.skep.api.check.Finding;
import org.skep.api.check.SwarmCheck;
import org.skep.api.swarm.Swarm;
import org.skep.api.swarm.SwarmView;
import org.skep.ingress.route.IngressSettings;
import org.skep.ingress.route.NodeProblem;
import org.skep.ingress.route.ProxySettings;

/** Connects to the ports of routes on each node. Unlike published ports, they pass through the host's firewall. */
@Component
public final class RoutePortCheck implements SwarmCheck {

    private static final int TIMEOUT_MILLIS = 3000;
    private static final int THREADS = 32;

    private final Swarm swarm;

    @Activate
    public RoutePortCheck(@Reference Swarm swarm) {
        this.swarm = swarm;
    }

    @Override
    public String name() {
        return "route-ports";
    }

    @Override
    public List<Finding> run() throws InterruptedException {
        SwarmView view = swarm.localView();
        List<String> reported =
                NodeProblem.all(view).stream().map(NodeProblem::hostname).toList();
        Queue<Finding> findings = new ConcurrentLinkedQueue<>();
        List<Callable<Object>> probes = ProxySettings.of(view).stream()
                .flatMap(settings -> view.nodes().stream().filter(node -> settings.selects(node.id())))
                .filter(node -> !node.down() && !reported.contains(node.hostname()))
                .map(node -> Executors.callable(() -> probe(node.address(), IngressSettings.ports(view))
                        .ifPresent(finding -> findings.add(finding.on(node.hostname())))))
                .toList();
        ExecutorService threads = Executors.newFixedThreadPool(THREADS);
        try {
            threads.invokeAll(probes);
        } finally {
            threads.shutdownNow();
        }
        return List.copyOf(findings);
    }

    /** The result is a warning, because a firewall may allow clients and refuse other nodes. */
    static Optional<Finding> probe(String address, List<Integer> ports) {
        String closed = ports.stream()
                .filter(port -> !accepts(address, port))
                .map(String::valueOf)
                .collect(Collectors.joining(" and "));
        return closed.isEmpty()
                ? Optional.empty()
                : Optional.of(Finding.warning(
                        "this manager cannot connect to " + address + " on port " + closed,
                        "Clients may not reach routes through the node.",
                        "Allow the ports in the host's firewall."));
    }

    private static boolean accepts(String address, int port) {
        try (Socket socket = new Socket()) {
            socket.connect(new InetSocketAddress(address, port), TIMEOUT_MILLIS);
            return true;
        } catch (IOException e) {
            return false;
        }
    }
}
