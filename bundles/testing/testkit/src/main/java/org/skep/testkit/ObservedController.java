package org.skep.testkit;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import org.skep.api.swarm.Controller;
import org.skep.api.swarm.Operations;
import org.skep.api.swarm.RestoreMode;
import org.skep.api.swarm.Swarm;
import org.skep.api.swarm.Topic;

/** Records the failures of a controller, and ends an endless series of immediate calls. */
final class ObservedController implements Controller {

    private static final int MAX_IMMEDIATE_CALLS = 10_000;

    private final Controller controller;
    private final List<Throwable> failures;
    private int immediateCalls;

    ObservedController(Controller controller, List<Throwable> failures) {
        this.controller = controller;
        this.failures = failures;
    }

    @Override
    public String name() {
        return observe(controller::name);
    }

    @Override
    public Set<Topic> topics() {
        return observe(() -> Set.copyOf(controller.topics()));
    }

    @Override
    public Set<RestoreMode> pausedIn() {
        return observe(controller::pausedIn);
    }

    @Override
    public void start(Operations operations) {
        immediateCalls = 0;
        observe(() -> {
            controller.start(operations);
            return null;
        });
    }

    private <T> T observe(Supplier<T> call) {
        try {
            return call.get();
        } catch (RuntimeException | Error e) {
            failures.add(e);
            throw e;
        }
    }

    @Override
    public Optional<Duration> reconcile(Swarm swarm) throws InterruptedException {
        try {
            Optional<Duration> delay = controller.reconcile(swarm);
            immediateCalls =
                    delay.filter(wait -> wait.isZero() || wait.isNegative()).isPresent() ? immediateCalls + 1 : 0;
            if (immediateCalls > MAX_IMMEDIATE_CALLS) {
                throw new IllegalStateException(
                        "the controller returned no positive delay in " + MAX_IMMEDIATE_CALLS + " calls");
            }
            return delay;
        } catch (InterruptedException | RuntimeException | Error e) {
            failures.add(e);
            throw e;
        }
    }
}
