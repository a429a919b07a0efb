package org.skep.simulation;

import java.util.Collections;
import java.util.List;
import java.util.stream.Stream;
import org.skep.protocol.Mount;
import org.skep.protocol.PortConfig;
import org.skep.protocol.Resources;
import org.skep.protocol.Task;
import org.skep.protocol.TaskSpec;
import org.skep.rules.volume.VolumeUse;
import org.skep.simulation.host.Host;

/** Decides from the hosts themselves where a task can run, without the scheduler's code. */
record HostRules(World world) {

    /** The generated constraints compare the host name. */
    static boolean meetsConstraints(Host host, TaskSpec task) {
        return task.getPlacement().getConstraintsList().stream()
                .allMatch(constraint -> constraint.endsWith("=" + host.name) == constraint.contains("=="));
    }

    boolean hasMounts(Host host, TaskSpec task) {
        return task.getContainer().getMountsList().stream().allMatch(mount -> hasSource(host, mount));
    }

    boolean hasSource(Host host, Mount mount) {
        String source = mount.getSource();
        boolean mustExist = mount.getType() == Mount.Type.BIND
                ? !mount.getBindOptions().getCreatemountpoint()
                : host.sharedStorage.containsKey(source);
        return (!mustExist || host.read(source).isPresent())
                && (!mount.getTarget().equals(Markers.OWNER_TARGET) || world.markers.isNewestOn(host, source));
    }

    /** Counts the tasks that are assigned to the host, because a task that is starting has its room already. */
    boolean hasRoom(Host host, Task task) {
        List<Task> all = Stream.concat(
                        Stream.of(task),
                        world.view().tasks().onNode(host.nodeId).stream()
                                .filter(other -> VolumeUse.isLive(other)
                                        && !other.getId().equals(task.getId())))
                .toList();
        List<Resources> reserved = all.stream()
                .map(each -> each.getSpec().getResources().getReservations())
                .toList();
        long limit = task.getSpec().getPlacement().getMaxReplicas();
        return reserved.stream().mapToLong(Resources::getNanoCpus).sum() <= Host.NANO_CPUS
                && reserved.stream().mapToLong(Resources::getMemoryBytes).sum() <= Host.MEMORY_BYTES
                && reserved.stream()
                                .flatMap(each -> each.getGenericList().stream())
                                .mapToLong(
                                        gpus -> gpus.getDiscreteResourceSpec().getValue())
                                .sum()
                        <= host.gpus
                && all.stream().skip(1).allMatch(other -> Collections.disjoint(hostPorts(task), hostPorts(other)))
                && (limit == 0
                        || all.stream()
                                        .filter(other -> other.getServiceId().equals(task.getServiceId()))
                                        .count()
                                <= limit);
    }

    private static List<Integer> hostPorts(Task task) {
        return task.getEndpoint().getPortsList().stream()
                .filter(port -> port.getPublishMode() == PortConfig.PublishMode.HOST)
                .map(PortConfig::getPublishedPort)
                .toList();
    }
}
