package org.skep.orchestrator.update;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.skep.orchestrator.plan.ServicePlan;
import org.skep.orchestrator.plan.TaskStates;
import org.skep.protocol.ContainerSpec;
import org.skep.protocol.FeatureLevel;
import org.skep.protocol.ImageName;
import org.skep.protocol.Names;
import org.skep.protocol.Node;
import org.skep.protocol.PortConfig.PublishMode;
import org.skep.protocol.Service;
import org.skep.protocol.Task;
import org.skep.protocol.TaskSpec;
import org.skep.protocol.UpdateImage;
import org.skep.protocol.session.NodeRequestBroker;
import org.skep.store.RegistryAuthInjector;
import org.skep.store.View;
import org.skep.store.placement.ReplacementCheck;

/**
 * Gets the image of one update onto nodes before a running task is replaced. These nodes are the nodes of the old
 * tasks, and as many other nodes, so that the scheduler can still spread the tasks. A new leader starts again.
 */
final class ImagePreparation {

    /** Most pulls find the image on the node, and are not worth a write to the store. */
    private static final Duration REPORT_DELAY = Duration.ofSeconds(2);

    /** @param failure why the update must fail; otherwise empty */
    record Progress(boolean ready, UpdateImage status, String failure) {}

    private final NodeRequestBroker broker;
    private final Service service;
    private final Instant start;
    private final Map<String, NodePull> pulls = new HashMap<>();
    private final Set<String> oldNodes = new HashSet<>();
    private final Set<String> otherNodes = new HashSet<>();
    private final Set<String> withImage = new HashSet<>();
    private Optional<Progress> result = Optional.empty();

    /** @param oldTasks the running tasks that the update replaces */
    ImagePreparation(NodeRequestBroker broker, ServicePlan plan, List<Task> oldTasks) {
        this.broker = broker;
        service = plan.service();
        start = plan.now();
        for (Task task : oldTasks) {
            oldNodes.add(task.getNodeId());
            if (task.getSpec().getContainer().getImage().equals(container().getImage())) {
                withImage.add(task.getNodeId());
            }
        }
        View view = plan.view();
        if (service.getSpec().hasReplicated() && !hasLocalData(view)) {
            String name = ImageName.shortForm(container().getImage());
            new ReplacementCheck(view)
                    .suitableNodes(service.getSpec()).stream()
                            .filter(node -> !oldNodes.contains(node.getId()))
                            .sorted(Comparator.comparing((Node node) -> !node.getDescription()
                                            .getLocalImagesList()
                                            .contains(name))
                                    .thenComparingLong(node -> view.tasks().onNode(node.getId()).stream()
                                            .filter(TaskStates::isActive)
                                            .count())
                                    .thenComparing(Node::getId))
                            .limit(oldTasks.size())
                            .forEach(node -> otherNodes.add(node.getId()));
        }
    }

    boolean isFor(Service current) {
        return UpdateStates.isInProgress(current)
                && current.getSpecVersion().equals(service.getSpecVersion())
                && current.getUpdateStatus()
                        .getStartedAt()
                        .equals(service.getUpdateStatus().getStartedAt());
    }

    /** Starts the missing pulls, and does not wait. */
    Progress poll(ServicePlan plan, Optional<Duration> maxWait) {
        if (result.isEmpty()) {
            result = findResult(plan, maxWait.filter(limit -> !plan.now().isBefore(start.plus(limit))));
            result.ifPresent(any -> cancel());
        }
        return result.orElseGet(() -> new Progress(
                false,
                UpdateImage.newBuilder()
                        .setPulling(plan.now().isAfter(start.plus(REPORT_DELAY)))
                        .build(),
                ""));
    }

    private Optional<Progress> findResult(ServicePlan plan, Optional<Duration> expired) {
        List<Node> suitable = new ReplacementCheck(plan.view()).suitableNodes(service.getSpec());
        List<String> usable = new ArrayList<>();
        Map<Node, String> errors = new LinkedHashMap<>();
        boolean pending = false;
        for (Node node : suitable) {
            if (!oldNodes.contains(node.getId()) && !otherNodes.contains(node.getId())) {
                continue;
            }
            Optional<String> error = pull(node, plan)
                    .or(() -> expired.map(limit -> "the pull of " + container().getImage() + " has not ended after "
                            + UpdateStates.format(limit)));
            if (error.isEmpty()) {
                pending = true;
            } else if (error.get().isEmpty()) {
                usable.add(node.getId());
            } else {
                errors.put(node, error.get());
            }
        }
        if (pending) {
            return Optional.empty();
        }
        boolean canMove = isMovable() && usable.stream().anyMatch(withImage::contains);
        return errors.keySet().stream()
                .filter(node -> usable.isEmpty() || oldNodes.contains(node.getId()) && !canMove)
                .findFirst()
                .map(node -> new Progress(
                        false,
                        UpdateImage.newBuilder().setMissing(true).build(),
                        "node " + Names.of(node) + " cannot get the image: " + errors.get(node)))
                .or(() -> Optional.of(new Progress(
                        true,
                        UpdateImage.newBuilder()
                                .addAllNodeIds(usable.size() < suitable.size() ? usable : List.of())
                                .build(),
                        "")));
    }

    /** Returns the node's error, an empty text for success, or nothing while the node pulls. */
    private Optional<String> pull(Node node, ServicePlan plan) {
        String id = node.getId();
        // An older node pulls only for a task.
        if (withImage.contains(id) || node.getDescription().getFeatureLevel() < FeatureLevel.SAFETY_RULES) {
            return Optional.of("");
        }
        Optional<NodePull.Result> pulled = pulls.computeIfAbsent(
                        id,
                        any -> NodePull.start(
                                broker,
                                id,
                                RegistryAuthInjector.pullRequest(
                                        plan.service().getSpec().getTask(), plan.view())))
                .result();
        if (pulled.filter(NodePull.Result::temporary).isPresent() && oldNodes.contains(id)) {
            pulls.remove(id).cancel();
            return Optional.empty();
        }
        pulled.filter(found -> found.error().isEmpty()).ifPresent(found -> withImage.add(id));
        return pulled.map(NodePull.Result::error);
    }

    private ContainerSpec container() {
        return service.getSpec().getTask().getContainer();
    }

    private boolean hasLocalData(View view) {
        return container().getMountsList().stream()
                .flatMap(mount -> view.volumes().named(mount.getSource()).stream())
                .anyMatch(volume -> volume.getLocationsCount() > 0);
    }

    /** Whether any node that has the image can take the tasks of the nodes that lack the image. */
    private boolean isMovable() {
        TaskSpec task = service.getSpec().getTask();
        return service.getSpec().hasReplicated()
                && container().getMountsCount() == 0
                && task.getPlacement().getMaxReplicas() == 0
                && task.getPlacement().getPreferencesCount() == 0
                && task.getResources().getReservations().getSerializedSize() == 0
                && service.getSpec().getEndpoint().getPortsList().stream()
                        .noneMatch(port -> port.getPublishMode() == PublishMode.HOST);
    }

    void cancel() {
        pulls.values().forEach(NodePull::cancel);
        pulls.clear();
    }
}
