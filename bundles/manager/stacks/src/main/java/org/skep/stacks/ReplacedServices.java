package org.skep.stacks;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.skep.api.ErrorCodes;
import org.skep.api.SkepException;
import org.skep.control.server.ManagerStore;
import org.skep.protocol.Names;
import org.skep.protocol.Service;
import org.skep.protocol.ServiceSpec;
import org.skep.protocol.stack.StackChange;
import org.skep.rules.placement.Replacement;
import org.skep.rules.placement.ReplacementCheck;
import org.skep.rules.placement.ServiceReplacement;
import org.skep.rules.placement.Verdict;
import org.skep.store.View;

/**
 * Refuses a change of a stack that stops running tasks for replacements that cannot start. A renamed service, a service
 * with a new mode and a restored service have no rolling update, in which the orchestrator would check that first.
 *
 * @param before the stack's services before the change
 * @param view the state after the change
 */
record ReplacedServices(String stack, List<Service> before, View view, List<StackChange> changes) {
    /** The client waits for one minute. */
    private static final Duration PREPARATION_TIMEOUT = Duration.ofSeconds(40);

    /** A missing image fails quickly. A slower pull does not delay a service that replaces no particular service. */
    private static final Duration PULL_TIMEOUT = Duration.ofSeconds(5);

    /** Makes the checks that need no request. An automatic rollback does not wait for dependencies. */
    ReplacedServices checkState(boolean rollback, boolean automatic, Instant now) {
        requireReady(ReplacementCheck.withoutRequests().evaluate(replacement(!automatic), now));
        for (Service service : rollback ? new StackMembers(stack, view).services() : List.<Service>of()) {
            ServiceReplacement.findSeparation(view, service).ifPresent(reason -> {
                throw refused("service " + Names.of(service) + " could not start again, because " + reason, "");
            });
        }
        return this;
    }

    /** Makes the checks that need the nodes, on the result of a dry run. */
    void checkNodes(ManagerStore store) {
        requireReady(await(store, replacement(false), PREPARATION_TIMEOUT));
        boolean stopsTasks = before.stream()
                .anyMatch(old -> view.services().get(old.getId()).isEmpty()
                        && !ServiceReplacement.runningTasks(view, old).isEmpty());
        if (stopsTasks) {
            requireImages(
                    store,
                    view,
                    changes,
                    change -> before.stream().noneMatch(old -> old.getId().equals(change.getId())));
        }
    }

    static void checkRestore(ManagerStore store, String stack, Supplier<List<StackChange>> dryRun) {
        View view = store.localView();
        Set<String> running = new StackMembers(stack, view)
                .services().stream()
                        .flatMap(service -> ServiceReplacement.runningTasks(view, service).stream())
                        .map(task -> task.getSpec().getContainer().getImage())
                        .collect(Collectors.toSet());
        if (!running.isEmpty()) {
            requireImages(
                    store,
                    view,
                    dryRun.get(),
                    change -> !running.contains(
                            change.getAfter().getTask().getContainer().getImage()));
        }
    }

    private static void requireImages(
            ManagerStore store, View view, List<StackChange> changes, Predicate<StackChange> selected) {
        List<ServiceSpec> specs = changes.stream()
                .filter(selected.and(StackChange::hasAfter))
                .map(StackChange::getAfter)
                .toList();
        Verdict verdict = await(store, ServiceReplacement.ofImages(view, specs), PULL_TIMEOUT);
        if (verdict.isBlocked()) {
            throw missingImage(verdict);
        }
    }

    private ServiceReplacement replacement(boolean checksDependencies) {
        return ServiceReplacement.of(view, before, new StackMembers(stack, view).services(), checksDependencies);
    }

    private static Verdict await(ManagerStore store, Replacement replacement, Duration timeout) {
        try (ReplacementCheck check = new ReplacementCheck(
                (node, request, responses) -> store.broker().ask(node, request, responses))) {
            return check.await(() -> replacement, timeout);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw SkepException.state(
                    ErrorCodes.INTERRUPTED, "interrupted while checking the nodes", "nothing has changed");
        }
    }

    private void requireReady(Verdict verdict) {
        if (verdict.isBlocked() && verdict.cause() == Verdict.Cause.IMAGE) {
            throw missingImage(verdict);
        }
        if (!verdict.isReady()) {
            throw refused(
                    verdict.describe(),
                    "; change a name or a mode in a separate deploy, after the other changes; to accept the"
                            + " interruption, first run \"service rm "
                            + String.join(" ", replacement(false).replacedServices()) + "\"");
        }
    }

    private static SkepException missingImage(Verdict verdict) {
        return SkepException.state(
                "IMAGE_MISSING",
                "cannot replace running tasks, because no node can get the image of service " + verdict.service() + ": "
                        + verdict.reason(),
                "nothing has changed; provide the image, or remove the running services first");
    }

    private static SkepException refused(String reason, String advice) {
        return SkepException.state(
                "CANNOT_REPLACE", "cannot stop running tasks: " + reason, "nothing has changed" + advice);
    }
}
