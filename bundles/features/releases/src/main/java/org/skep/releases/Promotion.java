package org.skep.releases;

import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Semaphore;
import java.util.function.Function;
import org.skep.api.SkepException;
import org.skep.api.command.Outcome;
import org.skep.api.command.Session;
import org.skep.api.command.StillRunning;
import org.skep.api.swarm.ServiceInfo;
import org.skep.api.swarm.Swarm;
import org.skep.api.swarm.SwarmView;
import org.skep.api.swarm.Topic;
import org.skep.api.swarm.UpdateInfo;
import org.skep.api.swarm.Watch;

/** Promotes the canaries of services in one transaction, and waits for the end of their updates. */
record Promotion(Swarm swarm, Session session) {

    /** The update of one service, identified by its start. */
    private record Update(String serviceId, String name, Instant startedAt) {}

    static boolean hasCanaries(ServiceInfo service) {
        return service.checkedUpdate()
                .filter(update -> update.stage() != UpdateInfo.Stage.ROLLING)
                .isPresent();
    }

    Outcome run(Function<SwarmView, List<ServiceInfo>> selector, boolean detach) throws InterruptedException {
        List<Update> updates = swarm.compute(tx -> {
            List<ServiceInfo> services = selector.apply(tx);
            services.forEach(service -> tx.promote(service.id()));
            // The commit fails for a service without canaries.
            return services.stream()
                    .map(service -> new Update(
                            service.id(),
                            service.name(),
                            service.checkedUpdate().map(UpdateInfo::startedAt).orElse(Instant.EPOCH)))
                    .toList();
        });
        List<String> lines = updates.stream()
                .map(update -> "Promoting service " + update.name())
                .toList();
        if (detach) {
            return new Outcome.Text(lines);
        }
        lines.forEach(session.out()::println);
        session.out().flush();
        await(updates);
        return Outcome.done();
    }

    /** Reads only this manager's copy of the state, so that the wait continues during a leader change. */
    private void await(List<Update> updates) throws StillRunning {
        List<Update> unfinished = new ArrayList<>(updates);
        Semaphore changes = new Semaphore(0);
        try (Watch watch = swarm.watch(Set.of(Topic.SERVICES), view -> changes.release())) {
            while (!unfinished.isEmpty()) {
                changes.acquire();
                changes.drainPermits();
                SwarmView view = swarm.localView();
                unfinished.removeIf(update -> hasCompleted(update, view));
            }
        } catch (InterruptedException e) {
            throw new StillRunning("Operation continuing in background.\nUse `service ps "
                    + unfinished.get(0).name() + "` to check progress.");
        }
    }

    private static boolean hasCompleted(Update update, SwarmView view) {
        ServiceInfo service =
                view.service(update.serviceId()).orElseThrow(() -> failed(update, "the service was removed"));
        if (service.updateState() == ServiceInfo.UpdateState.UPDATING
                && service.checkedUpdate().map(UpdateInfo::startedAt).equals(Optional.of(update.startedAt()))) {
            return false;
        }
        if (service.updateState() == ServiceInfo.UpdateState.NONE
                && !service.revisions().get(0).rollback()) {
            return true;
        }
        boolean replaced = service.updateState() == ServiceInfo.UpdateState.UPDATING
                && !service.revisions().get(0).rollback();
        throw failed(
                update, replaced ? "another update or a rollback of the stack has begun" : service.updateMessage());
    }

    private static SkepException failed(Update update, String reason) {
        return SkepException.state(
                "NOT_CONVERGED",
                "service " + update.name() + " did not converge: " + reason,
                "see \"service ps " + update.name() + "\"");
    }
}
