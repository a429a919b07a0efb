package org.skep.simulation;

import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.skep.protocol.Mount;
import org.skep.protocol.Names;
import org.skep.protocol.NodeSpec;
import org.skep.protocol.NodeStatus;
import org.skep.protocol.Service;
import org.skep.protocol.Task;
import org.skep.protocol.TaskSpec;
import org.skep.protocol.TaskState;
import org.skep.protocol.volume.RelocatePolicy;
import org.skep.rules.volume.VolumeUse;
import org.skep.simulation.host.Container;
import org.skep.simulation.host.Host;
import org.skep.store.Changes;

/** Checks each order to stop a working task at the moment of the order, also during faults and other operations. */
final class StopOrders {
    /** A generated rename adds or removes this suffix. */
    static final String RENAMED = "2";

    /** Only generated runs enable the check, because fixed examples also stop tasks on purpose. */
    boolean enabled;

    private final World world;
    private final Set<String> lostTaskIds = new HashSet<>();

    StopOrders(World world) {
        this.world = world;
    }

    static String withoutRename(String service) {
        return service.replaceFirst(RENAMED + "$", "");
    }

    /** Returns whether the leader has marked the container's node as down while the container worked. */
    boolean wasLost(Container container) {
        return lostTaskIds.contains(container.task.id()) || !isReady(container.host);
    }

    private boolean isReady(Host host) {
        return world.view().nodes().get(host.nodeId).orElseThrow().getStatus().getState() == NodeStatus.State.READY;
    }

    void check(Changes changes) {
        world.hosts.stream()
                .filter(host -> !host.working().isEmpty() && !isReady(host) && !host.isConnected())
                .flatMap(host -> host.working().stream())
                .forEach(container -> lostTaskIds.add(container.task.id()));
        for (org.skep.store.Change change : changes.changes()) {
            if (enabled
                    && change.before() instanceof Task before
                    && change.after() instanceof Task after
                    && VolumeUse.isActive(before)
                    && !VolumeUse.isActive(after)
                    && before.getStatus().getState() == TaskState.RUNNING) {
                world.working(after.getServiceAnnotations().getName()).stream()
                        .filter(container -> container.task.id().equals(after.getId()) && !wasLost(container))
                        .forEach(container -> successor(after).ifPresent(service -> check(after, container, service)));
            }
        }
    }

    /** Returns the service that must replace the task; empty if the user has removed the replica. */
    private Optional<Service> successor(Task task) {
        String name = withoutRename(task.getServiceAnnotations().getName());
        return world.services().stream()
                .filter(service -> withoutRename(Names.of(service)).equals(name))
                .filter(service -> service.getId().equals(task.getServiceId())
                        ? service.getSpec().hasReplicated() && task.getDesiredState() != TaskState.REMOVE
                        : service.getSpec().hasGlobal()
                                || service.getSpec().getReplicated().getReplicas() > 0)
                .findFirst();
    }

    private void check(Task task, Container container, Service service) {
        NodeSpec node = world.node(container.host);
        boolean isReplaced = world.working(Names.of(service)).stream()
                .anyMatch(other -> !other.equals(container) && other.slot().equals(container.slot()));
        // A replacement that a later command has overtaken shows nothing about this order.
        Optional<TaskSpec> next = service.getId().equals(task.getServiceId())
                ? world.view().tasks().inSlot(service.getId(), task.getSlot()).stream()
                        .filter(VolumeUse::isActive)
                        .map(Task::getSpec)
                        .findFirst()
                : Optional.of(service.getSpec().getTask());
        if (isReplaced || next.isEmpty() || node.getForceDrain() || node.getKeepVolumes()) {
            return;
        }
        TaskSpec spec = next.get();
        List<Host> suitable = world.hosts.stream()
                .filter(host -> HostRules.meetsConstraints(host, spec))
                .toList();
        boolean isDrained = node.getAvailability() == NodeSpec.Availability.DRAIN;
        boolean isHeld = new VolumeUse(world.view()).findHold(task).isPresent();
        List<Host> destinations = suitable.stream()
                .filter(host -> !isDrained
                        || isHeld
                        // An update replaces a task that blocks a drain on its own node.
                        || host.equals(container.host)
                                && !spec.equals(task.getSpec())
                                && spec.getContainer().getMountsCount() > 0
                        || world.node(host).getAvailability() == NodeSpec.Availability.ACTIVE
                                && isReady(host)
                                && new HostRules(world).hasRoom(host, task))
                .toList();
        // A drain must empty its node, even if no other node is suitable.
        if (isDrained && destinations.isEmpty()) {
            return;
        }
        // With new constraints, a user sends a task away from its data on purpose.
        boolean waitsByPolicy = isDrained
                && new VolumeUse(world.view())
                        .volumes(task).stream()
                                .anyMatch(volume -> volume.getSpec().getRelocate() == RelocatePolicy.WAIT);
        boolean awaitsMove = isHeld
                || waitsByPolicy
                || !suitable.contains(container.host) && service.getId().equals(task.getServiceId());
        world.require(
                isDrained || !spec.getContainer().getImage().contains(":missing"),
                "a stop is ordered only if the image exists",
                container);
        world.require(
                destinations.stream()
                        .anyMatch(host -> spec.getContainer().getMountsList().stream()
                                .allMatch(mount -> new HostRules(world).hasSource(host, mount)
                                        || awaitsMove && isLocalSource(host, mount)
                                        || service.getSpec().hasGlobal()
                                                && mount.getTarget().equals(Markers.OWNER_TARGET))),
                "a stop is ordered only if a host can run the replacement with its data",
                container);
    }

    private static boolean isLocalSource(Host host, Mount mount) {
        return (mount.getType() == Mount.Type.VOLUME || !mount.getReadonly())
                && !host.sharedStorage.containsKey(mount.getSource());
    }
}
