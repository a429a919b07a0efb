package org.skep.itests.bench;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.UnaryOperator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.skep.itests.ProcessRunner.Result;
import org.skep.itests.bench.ThroughputComparison.Route;
import org.skep.itests.bench.ThroughputComparison.RoutePair;
import org.skep.itests.hosts.VirtualHost;
import org.skep.itests.hosts.VirtualHosts;
import org.skep.itests.peer.OrchestratorDriver;
import org.skep.itests.peer.Skep;

/**
 * Measures the overhead of an overlay network on three hosts: the client is on the first, the server is on the second,
 * and the third has neither.
 */
public final class NetworkBench extends MultiHostBench {

    private static final String NETWORK = "span";
    private static final Pattern ADDRESS = Pattern.compile("\\(([0-9.]+)\\)");

    /** Ports that are published in the routing mesh, and in host mode on the server's host. */
    private static final int INGRESS_PORT = 5201;

    private static final int HOST_MODE_PORT = 5301;
    private static final int DIRECT_PORT = 5401;

    private NetworkBench(OrchestratorDriver orchestrator, VirtualHosts hosts, boolean quick) {
        super(orchestrator, hosts, quick);
    }

    public static void main(String[] arguments) {
        run(NetworkBench::new, 3, arguments);
    }

    @Override
    void measure() {
        VirtualHost first = hosts.get(1);
        VirtualHost second = hosts.get(2);
        VirtualHost third = hosts.get(3);
        orchestrator.join(second, first, false);
        orchestrator.join(third, first, false);
        await(() -> orchestrator.isReady(first, second) && orchestrator.isReady(first, third));
        orchestrator
                .run(first, List.of("network", "create", "-d", "overlay", NETWORK))
                .expectSuccess();
        createServiceOn(first, "caller");
        createServiceOn(second, "server", orchestrator.supportsLoadBalancing() ? publishFlags() : new String[0]);
        measureTraffic(first, second);
        orchestrator.removeService(first, "caller");
        orchestrator.removeService(first, "server");
        if (orchestrator.supportsLoadBalancing()) {
            new RequestLossBench(orchestrator, hosts).measure(this::recordResult);
            restoreHost(third, first);
        }
        awaitNoContainers();
        if (orchestrator instanceof Skep) {
            new NetworkUpdateBench(orchestrator, hosts).measure(quick ? 10 : 50, quick ? 10 : 50, this::recordResult);
        }
    }

    private void createServiceOn(VirtualHost host, String service, String... flags) {
        List<String> all = new ArrayList<>(List.of(flags));
        all.addAll(List.of("--network", NETWORK, "--constraint", "node.hostname==" + host));
        orchestrator.createService(hosts.get(1), service, 1, all.toArray(String[]::new));
        awaitRunning(hosts.get(1), service, 1);
    }

    /** In each pair of ports, iperf3 uses the first and the web server uses the second. */
    private static String[] publishFlags() {
        List<String> flags = new ArrayList<>();
        for (int i = 0; i < 2; i++) {
            int target = INGRESS_PORT + i;
            flags.addAll(List.of("--publish", target + ":" + target));
            flags.addAll(
                    List.of("--publish", "mode=host,target=%d,published=%d".formatted(target, HOST_MODE_PORT + i)));
        }
        return flags.toArray(String[]::new);
    }

    private void measureTraffic(VirtualHost first, VirtualHost second) {
        UnaryOperator<List<String>> caller = inContainer(first, "caller");
        UnaryOperator<List<String>> server = inContainer(second, "server");
        Route host = route(first::command, second.address(), DIRECT_PORT);
        Route overlay = route(caller, addressOf(second, "server"), INGRESS_PORT);
        List<RoutePair> pairs = new ArrayList<>();
        // Skep's rules also slow down the traffic between hosts, so the following ratio alone would favor Skep.
        pairs.add(new RoutePair("overlay (Gbit/s, requests/s, microseconds)", overlay, Optional.empty()));
        pairs.add(new RoutePair("overlay : host to host", overlay, host));
        if (orchestrator.supportsLoadBalancing()) {
            Route virtual = route(caller, virtualIp(first), INGRESS_PORT);
            Route direct = route(hosts::externalCommand, second.address(), HOST_MODE_PORT);
            pairs.add(new RoutePair("virtual IP : task IP", virtual, overlay));
            pairs.add(new RoutePair(
                    "routing mesh : host-mode port",
                    route(hosts::externalCommand, second.address(), INGRESS_PORT),
                    direct));
            pairs.add(new RoutePair(
                    "routing mesh via another host : host-mode port",
                    route(hosts::externalCommand, hosts.get(3).address(), INGRESS_PORT),
                    direct));
        }
        try (ThroughputComparison traffic = new ThroughputComparison()) {
            traffic.startServers(second::command, DIRECT_PORT, DIRECT_PORT + 1);
            traffic.startServers(server, INGRESS_PORT, INGRESS_PORT + 1);
            traffic.compare(pairs, quick ? 3 : 15, (what, ratio) -> recordResult(what, "", ratio));
        }
    }

    private static Route route(UnaryOperator<List<String>> caller, String address, int port) {
        return new Route(caller, address, port, port + 1);
    }

    /** Returns a wrapper that runs the machine's commands in a container's network namespace. */
    private static UnaryOperator<List<String>> inContainer(VirtualHost host, String service) {
        String pid = inspect(host, service, "{{.State.Pid}}");
        return command -> {
            List<String> arguments = new ArrayList<>(List.of("nsenter", "-t", pid, "-n", "--"));
            arguments.addAll(command);
            return host.command(arguments);
        };
    }

    private static String addressOf(VirtualHost host, String service) {
        return inspect(host, service, "{{(index .NetworkSettings.Networks \"" + NETWORK + "\").IPAddress}}");
    }

    private static String virtualIp(VirtualHost host) {
        Result output = host.engine().docker("exec", container(host, "caller"), "ping", "-c", "1", "server");
        Matcher address = ADDRESS.matcher(output.expectSuccess());
        if (!address.find()) {
            throw new IllegalStateException(output.out());
        }
        return address.group(1);
    }

    private static String inspect(VirtualHost host, String service, String format) {
        return host.engine()
                .docker("inspect", "--format", format, container(host, service))
                .expectSuccess()
                .strip();
    }

    private static String container(VirtualHost host, String service) {
        return host.engine()
                .docker("ps", "-q", "--filter", "label=com.docker.swarm.service.name=" + service)
                .expectSuccess()
                .strip();
    }
}
