package org.skep.scheduler.volume;

import java.util.List;
import java.util.stream.Collectors;
import org.skep.protocol.Mount;
import org.skep.protocol.Names;
import org.skep.protocol.Node;
import org.skep.protocol.Service;
import org.skep.protocol.Task;
import org.skep.protocol.TaskSpec;
import org.skep.protocol.placement.BindMounts;
import org.skep.protocol.placement.Constraint;
import org.skep.protocol.volume.HostPathState;
import org.skep.store.Dependents;
import org.skep.store.View;
import org.skep.store.placement.MountSearch;
import org.skep.store.volume.MountSource;
import org.skep.store.volume.MountSources;
import org.skep.store.volume.VolumeUse;

/**
 * The services of a task's stack that write to a path, and have constraints. A job or a reader works on the data of these
 * services, so it follows their constraints, also before they run.
 */
record ConstrainedWriters(View view, MountSource source, List<Service> services) {

    /** Finds no services for a task that has data of its own, or whose constraints select other nodes. */
    static ConstrainedWriters of(View view, Task task, MountSource source) {
        MountSources sources = new MountSources(view);
        boolean follows = (sources.isJob(task) || !source.holdsData())
                && !sources.mayStartEmpty(task)
                && new VolumeUse(view).isSingleSlot(task, Mount.getDefaultInstance());
        List<Service> services = Names.stackOf(task.getServiceAnnotations()).filter(any -> follows).stream()
                .flatMap(new Dependents(view)::ofStack)
                .filter(service -> service.getSpec().hasReplicated()
                        && isConstrainedWriter(service.getSpec().getTask(), source)
                        && !excludeEachOther(view, service.getSpec().getTask(), task.getSpec()))
                .toList();
        return new ConstrainedWriters(view, source, services);
    }

    /** Returns whether the constraints of all services exclude the node. */
    boolean exclude(Node node) {
        return !services.isEmpty() && services.stream().noneMatch(service -> mayRun(service, node));
    }

    /** A task must not fill an empty directory for a service that is waiting for a copy of its data. */
    boolean mayHaveDataOn(Node node, MountSearch search) {
        boolean hasFiles = search.state(source, node.getId()) == HostPathState.PATH_PRESENT;
        return services.isEmpty()
                || search.isShared(source, node.getId())
                || services.stream().anyMatch(service -> mayRun(service, node) && (hasFiles || !mustMove(service)));
    }

    String explainWait(Task task) {
        String job = task.getServiceAnnotations().getName();
        return "service " + services.stream().map(Names::of).sorted().collect(Collectors.joining(", "))
                + " also writes to " + source + ", and no node that meets its constraints can run the job on that data;"
                + " copy the directory, select a node with a constraint of " + job + ", or, "
                + BindMounts.startEmptyAdvice(job);
    }

    private boolean mustMove(Service service) {
        return !BindMounts.mayStartEmpty(service.getSpec())
                && service.getUsedSourcesList().stream()
                        .filter(used -> used.getSource().equals(source.name()))
                        .anyMatch(used -> view.nodes()
                                .get(used.getNodeId())
                                .filter(node -> mayRun(service, node))
                                .isEmpty());
    }

    private static boolean isConstrainedWriter(TaskSpec spec, MountSource source) {
        return spec.getPlacement().getConstraintsCount() > 0
                && spec.getContainer().getMountsList().stream()
                        .filter(BindMounts::holdsData)
                        .anyMatch(mount ->
                                MountSource.normalize(mount.getSource()).equals(source.name()));
    }

    /** A writer without any node may still get a node that the task can use. */
    private static boolean excludeEachOther(View view, TaskSpec writer, TaskSpec task) {
        List<Node> nodes =
                view.nodes().all().stream().filter(node -> meets(writer, node)).toList();
        return !nodes.isEmpty() && nodes.stream().noneMatch(node -> meets(task, node));
    }

    private static boolean mayRun(Service service, Node node) {
        return meets(service.getSpec().getTask(), node);
    }

    private static boolean meets(TaskSpec spec, Node node) {
        return Constraint.allMet(Constraint.parseAll(spec.getPlacement().getConstraintsList()), node);
    }
}
