package org.skep.scheduler.volume;

import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.skep.protocol.Mount;
import org.skep.protocol.Names;
import org.skep.protocol.Node;
import org.skep.protocol.Service;
import org.skep.protocol.Task;
import org.skep.protocol.TaskSpec;
import org.skep.protocol.UsedMountSource;
import org.skep.protocol.placement.BindMounts;
import org.skep.protocol.placement.Constraint;
import org.skep.store.Dependents;
import org.skep.store.View;
import org.skep.store.placement.MountSearch;
import org.skep.store.placement.PlacementNode;
import org.skep.store.placement.SourceCopies;
import org.skep.store.volume.MountSource;
import org.skep.store.volume.MountSources;
import org.skep.store.volume.VolumeUse;

/**
 * The services of a task's stack that write to a path, and have constraints. A job or a reader works on the data of these
 * services, so it follows their constraints, also before they run.
 */
record ConstrainedWriters(View view, MountSource source, List<Service> services) {

    /** Finds no services unless the task is a single job or reader, and its constraints permit their nodes. */
    static ConstrainedWriters of(View view, Task task, MountSource source) {
        MountSources sources = new MountSources(view);
        boolean follows = (sources.isJob(task) || !source.holdsData())
                && new VolumeUse(view).isSingleSlot(task, Mount.getDefaultInstance());
        List<Service> services = Names.stackOf(task.getServiceAnnotations()).filter(any -> follows).stream()
                .flatMap(new Dependents(view)::ofStack)
                .filter(service -> service.getSpec().hasReplicated()
                        && isConstrainedWriter(service.getSpec().getTask(), source)
                        && !selectsOtherNodes(view, task, service, source))
                .toList();
        return new ConstrainedWriters(view, source, services);
    }

    /** Returns whether the constraints of all services exclude the node. */
    boolean exclude(Node node) {
        return !services.isEmpty() && services.stream().noneMatch(service -> mayRun(service, node));
    }

    /** Returns whether a service has used the path. The records of that service then replace those of a job. */
    boolean haveData() {
        return services.stream()
                .flatMap(service -> records(service, source))
                .findAny()
                .isPresent();
    }

    /** Returns the nodes that have the data of a service; otherwise the nodes on which a service may start. */
    List<PlacementNode> select(List<PlacementNode> nodes, MountSearch search) {
        List<PlacementNode> permitted = nodes.stream()
                .filter(node -> services.isEmpty()
                        || search.isShared(source, node.nodeId())
                        || services.stream()
                                .anyMatch(service -> mayRun(service, node.node())
                                        && !mayBeCopying(service, node)
                                        && findMissing(copiesOf(service, search), node)
                                                .isEmpty()))
                .toList();
        List<PlacementNode> used = permitted.stream()
                .filter(node -> services.stream().anyMatch(service -> hasUsed(service, source, node.node())))
                .toList();
        return used.isEmpty() ? permitted : used;
    }

    /** Explains why {@link #select} has returned none of the nodes. */
    String explainWait(List<PlacementNode> nodes, MountSearch search) {
        Service service = Collections.min(services, Comparator.comparing(Names::of));
        SourceCopies copies = copiesOf(service, search);
        List<PlacementNode> permitted =
                nodes.stream().filter(node -> mayRun(service, node.node())).toList();
        String reason = permitted.stream().anyMatch(node -> mayBeCopying(service, node))
                ? "copy the path to a suitable node, and scale that service up when the copy is complete"
                : permitted.stream()
                        .flatMap(node -> findMissing(copies, node).stream())
                        .findFirst()
                        .map(missing -> copies.explainMissing(missing, ""))
                        .orElse("no available node meets the constraints of that service, and can run the job");
        return "the job works on " + source + " of service " + Names.of(service) + ": " + reason;
    }

    /** Users copy a directory while its service has no replicas, and a job must not write to a partial copy. */
    private boolean mayBeCopying(Service service, PlacementNode node) {
        return service.getSpec().getReplicated().getReplicas() == 0
                && records(service, source).findAny().isPresent()
                && !hasUsed(service, source, node.node());
    }

    /** A job may create a directory for a new service, but not for a service that is waiting for its data. */
    private Optional<MountSource> findMissing(SourceCopies copies, PlacementNode node) {
        return copies.missing(node.nodeId())
                .filter(missing -> missing.name().equals(source.name())
                        && new MountSources(view).isProtected(copies.task(), missing))
                .findFirst();
    }

    private SourceCopies copiesOf(Service service, MountSearch search) {
        Task first = Task.newBuilder()
                .setServiceId(service.getId())
                .setServiceAnnotations(service.getSpec().getAnnotations())
                .setSpec(service.getSpec().getTask())
                .setSlot(1)
                .build();
        return new SourceCopies(view, search, first);
    }

    private static boolean isConstrainedWriter(TaskSpec spec, MountSource source) {
        return spec.getPlacement().getConstraintsCount() > 0
                && spec.getContainer().getMountsList().stream()
                        .filter(BindMounts::holdsData)
                        .anyMatch(mount ->
                                MountSource.normalize(mount.getSource()).equals(source.name()));
    }

    /** A writer without any node may still get a node that the task can use. */
    private static boolean selectsOtherNodes(View view, Task task, Service writer, MountSource source) {
        List<Node> permitted =
                view.nodes().all().stream().filter(node -> mayRun(writer, node)).toList();
        List<Node> used =
                permitted.stream().filter(node -> hasUsed(writer, source, node)).toList();
        List<Node> nodes = used.isEmpty() ? permitted : used;
        return !nodes.isEmpty() && nodes.stream().noneMatch(node -> meets(task.getSpec(), node));
    }

    private static boolean hasUsed(Service service, MountSource source, Node node) {
        return records(service, source).anyMatch(used -> used.getNodeId().equals(node.getId()));
    }

    private static Stream<UsedMountSource> records(Service service, MountSource source) {
        return service.getUsedSourcesList().stream()
                .filter(used -> used.getSource().equals(source.name()));
    }

    private static boolean mayRun(Service service, Node node) {
        return meets(service.getSpec().getTask(), node);
    }

    private static boolean meets(TaskSpec spec, Node node) {
        return Constraint.allMet(Constraint.parseAll(spec.getPlacement().getConstraintsList()), node);
    }
}
