package org.skep.control.server.stack;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.skep.api.ErrorCodes;
import org.skep.api.SkepException;
import org.skep.control.server.ManagerStore;
import org.skep.protocol.Names;
import org.skep.protocol.PreStartSpecs;
import org.skep.protocol.Service;
import org.skep.protocol.ServiceSpec;
import org.skep.protocol.TaskSpec;
import org.skep.protocol.TaskState;
import org.skep.protocol.stack.StackChange;
import org.skep.protocol.stack.StackSpec;
import org.skep.store.View;
import org.skep.store.placement.ImagePreparation;
import org.skep.store.placement.ReplacementCheck;

/**
 * Refuses to stop a running service for an image that no node can get. A renamed service, a service with a new mode and
 * a restored service have no rolling update, in which the orchestrator would pull the image first.
 */
record ReplacementImages(ManagerStore store, View view) {
    /** A missing image fails quickly, so a slower pull is not known to fail. */
    private static final Duration PULL_TIMEOUT = Duration.ofSeconds(5);

    /** @param dryRun returns the changes of the deploy, and checks that the user may use the images */
    void check(String stack, StackSpec files, Predicate<ServiceSpec> removed, Supplier<List<StackChange>> dryRun) {
        Set<String> created = files.getServicesList().stream()
                .filter(spec -> view.services()
                        .named(spec.getAnnotations().getName())
                        .filter(old -> old.getSpec().getModeCase() == spec.getModeCase())
                        .isEmpty())
                .map(spec -> spec.getAnnotations().getName())
                .collect(Collectors.toSet());
        boolean stopsTasks = !created.isEmpty()
                && new StackMembers(stack, view)
                        .services().stream()
                                .anyMatch(service -> (removed.test(service.getSpec())
                                                || created.contains(Names.of(service)))
                                        && runningImages(service).findAny().isPresent());
        if (stopsTasks) {
            dryRun.get().stream()
                    .filter(change -> change.hasAfter() && created.contains(change.getName()))
                    .forEach(this::requireImage);
        }
    }

    void checkRestore(String stack, Supplier<List<StackChange>> dryRun) {
        Set<String> running = new StackMembers(stack, view)
                .services().stream().flatMap(this::runningImages).collect(Collectors.toSet());
        if (!running.isEmpty()) {
            dryRun.get().stream()
                    .filter(change -> change.hasAfter()
                            && !running.contains(
                                    change.getAfter().getTask().getContainer().getImage()))
                    .forEach(this::requireImage);
        }
    }

    private Stream<String> runningImages(Service service) {
        return view.tasks().ofService(service.getId()).stream()
                .filter(task -> task.getStatus().getState() == TaskState.RUNNING)
                .map(task -> task.getSpec().getContainer().getImage());
    }

    private void requireImage(StackChange change) {
        if (change.getAfter().hasReplicated()
                && change.getAfter().getReplicated().getReplicas() == 0) {
            return;
        }
        TaskSpec task = change.getAfter().getTask();
        Stream<TaskSpec> steps = task.getPreStartList().stream()
                .filter(step -> !step.getImage().isEmpty())
                .map(step -> PreStartSpecs.of(task, step));
        Stream.concat(Stream.of(task), steps)
                .flatMap(spec ->
                        findError(change.getAfter().toBuilder().setTask(spec).build()).stream())
                .findFirst()
                .ifPresent(error -> {
                    throw SkepException.state(
                            "IMAGE_MISSING",
                            "cannot replace running tasks, because no node can get the image of service "
                                    + change.getName() + ": " + error,
                            "nothing has changed; provide the image, or remove the running services first");
                });
    }

    private Optional<String> findError(ServiceSpec spec) {
        try (ImagePreparation check = new ImagePreparation(store.broker(), spec, List.of(), Instant.now())) {
            return check.await(view, new ReplacementCheck(view).suitableNodes(spec), PULL_TIMEOUT)
                    .map(ImagePreparation.Result::error)
                    .filter(error -> !error.isEmpty());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw SkepException.state(
                    ErrorCodes.INTERRUPTED, "interrupted while checking an image", "nothing has changed");
        }
    }
}
