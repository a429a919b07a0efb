package org.skep.reboot;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.skep.api.network.HostNetworking;
import org.skep.api.swarm.NodeResources;
import org.skep.api.swarm.Resource;
import org.skep.api.swarm.ResourceType;
import org.skep.api.swarm.Watch;
import org.skep.daemon.RebootCommand;
import org.skep.reboot.RebootAgent.Order;

class RebootAgentTest {

    private static final Instant NOW = Instant.parse("2026-01-02T03:04:05Z");

    @TempDir
    Path directory;

    private final Deliveries deliveries = new Deliveries();

    private static final class Deliveries implements NodeResources {
        private Consumer<Resource<Order>> receiver;

        @Override
        public <T extends Record> Watch watch(ResourceType<T> type, Consumer<List<Resource<T>>> listener) {
            receiver = order -> listener.accept(
                    List.of(new Resource<>(order.name(), 1, type.valueType().cast(order.value()))));
            return () -> {};
        }

        void order(String nodeId, String planId, String bootId, Instant expires) {
            receiver.accept(new Resource<>(nodeId, 1, new Order(planId, bootId, expires)));
        }
    }

    private static String failure(RebootAgent agent, String planId) throws IOException, InterruptedException {
        return agent.handle(new RebootAgent.Request(RebootAgent.Question.FAILED, planId))
                .reason();
    }

    @Test
    @Timeout(60)
    void runsTheCommandOnceAndOnlyForItsOwnCurrentOrder() throws Exception {
        Path runs = directory.resolve("runs");
        RebootCommand command = new RebootCommand("echo run >>'" + runs + "'; echo denied >&2; exit 3");
        RebootAgent agent = new RebootAgent("n1", "boot", command, null, deliveries, InstantSource.fixed(NOW));

        deliveries.order("n2", "other node", "boot", NOW.plusSeconds(1));
        deliveries.order("n1", "earlier boot", "earlier", NOW.plusSeconds(1));
        deliveries.order("n1", "expired", "boot", NOW);
        assertThat(failure(agent, "expired")).contains("expired");
        deliveries.order("n1", "plan", "boot", NOW.plusSeconds(1));
        deliveries.order("n1", "plan", "boot", NOW.plusSeconds(1));

        while (failure(agent, "plan").isEmpty()) {
            Thread.sleep(10);
        }
        assertThat(failure(agent, "plan")).isEqualTo("the reboot command exited with status 3: denied");
        assertThat(failure(agent, "next plan")).isEmpty();
        assertThat(runs).hasContent("run");
    }

    @Test
    void reportsTheTrafficProblemOfAnyProvider() throws Exception {
        RebootAgent agent =
                new RebootAgent("n1", "boot", new RebootCommand("true"), null, deliveries, InstantSource.fixed(NOW));
        agent.addNetworking(List::of);
        agent.addNetworking(new HostNetworking() {
            @Override
            public List<String> warnings() {
                return List.of();
            }

            @Override
            public Optional<String> findTrafficProblem() {
                return Optional.of("the proxy is starting");
            }
        });

        assertThat(agent.handle(new RebootAgent.Request(RebootAgent.Question.TRAFFIC_PROBLEM, "plan")))
                .isEqualTo(new RebootAgent.Status(true, "the proxy is starting"));
    }
}
