package org.skep.itests.bench;

import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.skep.itests.hosts.VirtualHost;
import org.skep.itests.hosts.VirtualHosts;
import org.skep.itests.peer.OrchestratorDriver;

/** Measures the deploy of five services on three managers and one worker, which have run containers before. */
public final class StackBench extends MultiHostBench {
    private static final int LATER_STACKS = 3;

    private StackBench(OrchestratorDriver orchestrator, VirtualHosts hosts, boolean quick) {
        super(orchestrator, hosts, quick);
    }

    public static void main(String[] arguments) {
        run(StackBench::new, 4, arguments);
    }

    @Override
    void measure() {
        VirtualHost first = hosts.get(1);
        orchestrator.join(hosts.get(2), first, true);
        orchestrator.join(hosts.get(3), first, true);
        orchestrator.join(hosts.get(4), first, false);
        await(() -> hosts.all().stream().allMatch(host -> orchestrator.isReady(first, host)));
        orchestrator.createService(first, "thirty", 30);
        awaitRunning(first, "thirty", 30);
        orchestrator.removeService(first, "thirty");
        awaitNoContainers();
        measureStack(first);
    }

    /** Uses a host-mode port and DNS round-robin, because swarm mode's routing mesh needs IPVS. */
    private void measureStack(VirtualHost manager) {
        String stack = """
                version: "3.8"
                services:
                  a: &service {image: "web:v1", deploy: {endpoint_mode: dnsrr}}
                  b: *service
                  c: *service
                  d: *service
                  front:
                    image: "web:v1"
                    ports: [{target: 80, published: 8080, mode: host}]
                    deploy: {endpoint_mode: dnsrr, placement: {constraints: [node.role==worker]}}
                """;
        Path file = manager.home().resolve("five.yaml");
        manager.run(stack.getBytes(StandardCharsets.UTF_8), Duration.ofMinutes(1), List.of("tee", file.toString()))
                .expectSuccess();
        String url = "http://" + hosts.get(4).address() + ":8080";
        Round deploy = round -> {
            String name = "five" + round;
            double seconds = timeUntil(
                    () -> orchestrator.deploy(manager, file, name),
                    () -> hosts.runExternally(new byte[0], "curl", "-fsm", "0.2", url)
                                    .status()
                            == 0);
            await(() -> orchestrator.countConvergedServices(manager, name) == 5);
            orchestrator.removeStack(manager, name);
            awaitNoContainers();
            return seconds;
        };
        recordResult("the first stack, until its first response", "s", deploy.seconds(0));
        recordMedian("a later stack, until its first response", LATER_STACKS, round -> deploy.seconds(round + 1));
    }
}
