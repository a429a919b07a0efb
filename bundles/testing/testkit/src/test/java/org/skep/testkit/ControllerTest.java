package org.skep.testkit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.skep.api.ErrorCodes;
import org.skep.api.SkepException;
import org.skep.api.swarm.Controller;
import org.skep.api.swarm.Swarm;
import org.skep.api.swarm.Topic;

/** Tests when Skep calls a {@link Controller}. */
class ControllerTest {

    private final TestSwarm kit = new TestSwarm();
    private final Instant start = kit.now();
    private final List<String> calls = new ArrayList<>();
    private final List<Swarm> swarms = new ArrayList<>();
    private Supplier<Optional<Duration>> result = Optional::empty;

    private final Controller controller = new Controller() {
        @Override
        public String name() {
            return "test";
        }

        @Override
        public Set<Topic> topics() {
            return Set.of(Topic.NODES);
        }

        @Override
        public void start() {
            calls.add("start");
        }

        @Override
        public Optional<Duration> reconcile(Swarm swarm) {
            calls.add("" + Duration.between(start, swarm.now()).toMillis());
            swarms.add(swarm);
            return result.get();
        }
    };

    @AfterEach
    void close() {
        kit.close();
    }

    @Test
    void runsAfterChangesToItsTopicsAndAfterItsDelay() {
        result = () -> Optional.of(Duration.ofSeconds(10));
        kit.start(controller);
        kit.addNode("worker1");
        kit.deploy(TestService.replicated("web", 1));
        kit.advance(Duration.ofSeconds(15));
        kit.stop(controller);
        kit.advance(Duration.ofMinutes(1));

        assertThat(start).isEqualTo("2030-01-01T00:00:00Z");
        assertThat(calls).containsExactly("start", "0", "100", "10100");
    }

    @Test
    void backsOffAfterFailuresAndIgnoresChangesMeanwhile() {
        result = () -> {
            throw new NoClassDefFoundError("Missing");
        };
        kit.start(controller);
        kit.addNode("worker1");
        kit.advance(Duration.ofSeconds(3));
        result = Optional::empty;
        kit.advance(Duration.ofMinutes(5));

        assertThat(calls).containsExactly("start", "0", "start", "1000", "start", "3000", "start", "7000");
        assertThat(kit.failures()).hasSize(3);
    }

    @Test
    void rejectsWritesOfAnEarlierLeadership() throws Exception {
        result = () -> Optional.of(Duration.ofSeconds(10));
        kit.start(controller);
        kit.advance(Duration.ofSeconds(1));

        // The leader changes between the read and the commit.
        assertThatThrownBy(() -> swarms.get(0).update(tx -> {
                    tx.event("stale", "", Map.of());
                    kit.changeLeader();
                }))
                .isInstanceOfSatisfying(
                        SkepException.class, e -> assertThat(e.code()).isEqualTo(ErrorCodes.NO_LEADER));
        swarms.get(1).update(tx -> tx.event("current", "", Map.of()));
        kit.advance(Duration.ofSeconds(10));

        assertThat(kit.events()).extracting(TestSwarm.Event::action).containsExactly("current");
        assertThat(calls).containsExactly("start", "0", "start", "1000", "11000");
    }

    @Test
    void doesNotRunWithoutALeader() {
        kit.loseLeader();
        kit.start(controller);
        kit.advance(Duration.ofSeconds(1));
        kit.electLeader();

        assertThat(calls).containsExactly("start", "1000");
    }
}
