package org.skep.releases;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.skep.api.SkepException;
import org.skep.api.command.DetachOption;
import org.skep.api.command.Outcome;
import org.skep.api.command.Session;
import org.skep.api.command.ShellCommand;
import org.skep.api.command.StillRunning;
import org.skep.api.command.TimeoutOption;
import org.skep.api.swarm.ReleaseInfo;
import org.skep.api.swarm.ServiceInfo;
import org.skep.api.swarm.Swarm;
import org.skep.api.swarm.SwarmView;
import org.skep.api.swarm.Topic;
import org.skep.api.swarm.UpdateInfo;
import org.skep.api.swarm.Watch;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Promotes the canaries of services in one transaction, and waits for the result. */
abstract class PromoteCommand implements ShellCommand {
    /** Checks that pass within this time are not reported. */
    private static final Duration REPORT_DELAY = Duration.ofSeconds(1);

    @Mixin
    private DetachOption detach = new DetachOption();

    @Mixin
    private TimeoutOption timeout = new TimeoutOption();

    @Option(
            names = {"-q", "--quiet"},
            description = "Suppress progress output")
    private boolean quiet;

    private final Swarm swarm;

    /**
     * @param services the services to promote, as they are before the promotion
     * @param release the release of a stack that must succeed too
     * @param progressCommand the command that shows the progress
     */
    record Selection(List<ServiceInfo> services, Optional<ReleaseInfo> release, String progressCommand) {}

    PromoteCommand(Swarm swarm) {
        this.swarm = swarm;
    }

    abstract Selection select(SwarmView view);

    @Override
    public final Outcome run(Session session) throws InterruptedException {
        Selection promoted = swarm.compute(tx -> {
            Selection selection = select(tx);
            selection.services().forEach(service -> tx.promote(service.id()));
            return selection;
        });
        List<String> lines = promoted.services().stream()
                .map(service -> "Promoting service " + service.name())
                .toList();
        if (detach.isSet()) {
            return new Outcome.Text(lines);
        }
        lines.forEach(session.out()::println);
        session.out().flush();
        timeout.await("the update", promoted.progressCommand(), () -> awaitResult(promoted, session));
        return Outcome.done();
    }

    private void awaitResult(Selection promoted, Session session) throws InterruptedException {
        Set<String> reported = new HashSet<>();
        Runnable report = () -> describeWaiting(promoted)
                .filter(line -> !quiet && reported.add(line))
                .forEach(line -> {
                    session.err().println(line);
                    session.err().flush();
                });
        try {
            // The release comes first, because its result names the service that caused a rollback.
            if (promoted.release().isPresent()) {
                await(
                        Topic.STACKS,
                        report,
                        view -> hasSucceeded(promoted.release().get(), view));
            }
            List<ServiceInfo> unfinished = new ArrayList<>(promoted.services());
            await(Topic.SERVICES, report, view -> {
                unfinished.removeIf(service -> hasCompleted(service, view));
                return unfinished.isEmpty();
            });
        } catch (InterruptedException e) {
            throw new StillRunning(
                    "Operation continuing in background.\nUse `" + promoted.progressCommand() + "` to check progress.");
        }
    }

    /** Describes the services whose promotion waits for a check. */
    private Stream<String> describeWaiting(Selection promoted) {
        return promoted.services().stream()
                .flatMap(service -> swarm.localView().service(service.id()).stream())
                .filter(service -> service.checkedUpdate()
                        .filter(update -> update.stage() != UpdateInfo.Stage.ROLLING)
                        .isPresent())
                .map(service -> service.name() + ": " + service.updateMessage());
    }

    /** Reads only this manager's copy of the state, so that the wait continues during a leader change. */
    private void await(Topic topic, Runnable whileIdle, Predicate<SwarmView> condition) throws InterruptedException {
        Semaphore changes = new Semaphore(0);
        try (Watch watch = swarm.watch(Set.of(topic), view -> changes.release())) {
            do {
                while (!changes.tryAcquire(REPORT_DELAY.toMillis(), TimeUnit.MILLISECONDS)) {
                    whileIdle.run();
                }
                changes.drainPermits();
            } while (!condition.test(swarm.localView()));
        }
    }

    private static boolean hasSucceeded(ReleaseInfo before, SwarmView view) {
        ReleaseInfo release = view.releases(before.stack()).stream()
                .filter(stored -> stored.number() == before.number())
                .findFirst()
                .orElseThrow(() -> releaseFailed(before, "NOT_CONVERGED", "was removed"));
        return switch (release.result()) {
            case IN_PROGRESS -> false;
            case SUCCEEDED, UNKNOWN -> true;
            case ROLLED_BACK -> throw releaseFailed(release, "ROLLED_BACK", "was rolled back: " + release.reason());
            case FAILED -> throw releaseFailed(release, "NOT_CONVERGED", "did not converge: " + release.reason());
            case SUPERSEDED ->
                throw releaseFailed(
                        release,
                        "NOT_CONVERGED",
                        "did not converge: another deploy or a rollback replaced revision " + release.number());
        };
    }

    private static SkepException releaseFailed(ReleaseInfo release, String code, String result) {
        return SkepException.state(
                code, "stack " + release.stack() + " " + result, "see \"stack history " + release.stack() + "\"");
    }

    private static boolean hasCompleted(ServiceInfo before, SwarmView view) {
        ServiceInfo service =
                view.service(before.id()).orElseThrow(() -> updateFailed(before, "the service was removed"));
        if (service.updateState() == ServiceInfo.UpdateState.UPDATING
                && service.checkedUpdate()
                        .map(UpdateInfo::startedAt)
                        .equals(before.checkedUpdate().map(UpdateInfo::startedAt))) {
            return false;
        }
        if (service.updateState() == ServiceInfo.UpdateState.NONE
                && !service.revisions().get(0).rollback()) {
            return true;
        }
        boolean replaced = service.updateState() == ServiceInfo.UpdateState.UPDATING
                && !service.revisions().get(0).rollback();
        throw updateFailed(
                before, replaced ? "another update or a rollback of the stack has begun" : service.updateMessage());
    }

    private static SkepException updateFailed(ServiceInfo service, String reason) {
        return SkepException.state(
                "NOT_CONVERGED",
                "service " + service.name() + " did not converge: " + reason,
                "see \"service ps " + service.name() + "\"");
    }
}
