package org.skep.control.server.stack;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.skep.api.ErrorCodes;
import org.skep.api.SkepException;
import org.skep.control.server.ManagerStore;
import org.skep.control.server.NodeCall;
import org.skep.protocol.FeatureLevel;
import org.skep.protocol.Names;
import org.skep.protocol.Node;
import org.skep.protocol.NodeSpec;
import org.skep.protocol.NodeStatus;
import org.skep.protocol.Service;
import org.skep.protocol.ServiceSpec;
import org.skep.protocol.TaskSpec;
import org.skep.protocol.TaskState;
import org.skep.protocol.placement.Constraint;
import org.skep.protocol.reach.ReachRequest;
import org.skep.protocol.stack.StackChange;
import org.skep.protocol.stack.StackSpec;
import org.skep.store.RegistryAuthInjector;
import org.skep.store.View;

/**
 * Refuses a deploy that removes a running service, and creates a service whose image no node can get. A renamed service
 * and a service with a new mode have no update, in which the orchestrator would pull the image first.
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
        Optional<Service> stopped = created.isEmpty()
                ? Optional.empty()
                : new StackMembers(stack, view)
                        .services().stream()
                                .filter(service ->
                                        removed.test(service.getSpec()) || created.contains(Names.of(service)))
                                .filter(service -> view.tasks().ofService(service.getId()).stream()
                                        .anyMatch(task -> task.getStatus().getState() == TaskState.RUNNING))
                                .findFirst();
        stopped.ifPresent(service -> dryRun.get().stream()
                .filter(change -> change.hasAfter() && created.contains(change.getName()))
                .forEach(change -> findError(change.getAfter().getTask()).ifPresent(error -> {
                    throw SkepException.state(
                            "IMAGE_MISSING",
                            "cannot remove the running service " + Names.of(service)
                                    + ", because no node can get the image of the new service " + change.getName()
                                    + ": " + error,
                            "nothing has changed; push or correct the image, and deploy again");
                })));
    }

    /** An image that the registry lacks may exist on a single node. */
    private Optional<String> findError(TaskSpec task) {
        ReachRequest request = RegistryAuthInjector.pullRequest(task, view);
        List<Constraint> constraints = Constraint.parseAll(task.getPlacement().getConstraintsList());
        List<Node> nodes = view.nodes().all().stream()
                .filter(node -> node.getStatus().getState() != NodeStatus.State.DOWN
                        && node.getSpec().getAvailability() == NodeSpec.Availability.ACTIVE
                        && Constraint.allMet(constraints, node))
                .toList();
        // The first node alone decides most cases, without a pull on every node.
        return findError(nodes.stream().limit(1).toList(), request)
                .flatMap(error ->
                        nodes.size() == 1 ? Optional.of(error) : findError(nodes.subList(1, nodes.size()), request));
    }

    /** Returns an error only if all of the nodes report an error. */
    private Optional<String> findError(List<Node> nodes, ReachRequest request) {
        if (nodes.stream().anyMatch(node -> node.getDescription().getFeatureLevel() < FeatureLevel.SAFETY_RULES)) {
            return Optional.empty();
        }
        List<NodeCall> calls = nodes.stream()
                .map(node -> NodeCall.start(store.broker(), node, request))
                .toList();
        try {
            Optional<String> error = Optional.empty();
            for (NodeCall call : calls) {
                error = call.await(PULL_TIMEOUT)
                        .map(response -> response.getImagePull().getError())
                        .filter(text -> !text.isEmpty());
                if (error.isEmpty()) {
                    break;
                }
            }
            return error;
        } catch (SkepException e) {
            // The unavailable node may have the image.
            return Optional.empty();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw SkepException.state(
                    ErrorCodes.INTERRUPTED, "interrupted while checking an image", "nothing has changed");
        } finally {
            calls.forEach(NodeCall::close);
        }
    }
}
