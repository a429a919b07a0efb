package org.skep.simulation;

import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.skep.api.runtime.TaskMount;
import org.skep.simulation.host.Container;
import org.skep.simulation.host.Data;
import org.skep.simulation.host.DataObserver;
import org.skep.simulation.host.Host;

/**
 * Lets each task write a marker into its mounts, and checks the markers that the task finds. The service that mounts a
 * source at {@link #OWNER_TARGET} owns the data.
 */
final class Markers implements DataObserver {
    static final String OWNER_TARGET = "/data";

    private static final String OTHER_WRITER = "other";

    private final World world;

    /** For each source, the owner's newest markers, and the markers that were restored since. */
    private final Map<String, Set<List<String>>> newest = new HashMap<>();

    /** The sources with separate data on several hosts, for example because a global service has owned them. */
    private final Set<String> separate = new HashSet<>();

    /** The slots of readers that have found markers. */
    private final Set<String> readerSlots = new HashSet<>();

    Markers(World world) {
        this.world = world;
    }

    /** Returns whether the host has the source's newest data, or the source has no such data. */
    boolean isNewestOn(Host host, String source) {
        return separate.contains(source)
                || !newest.containsKey(source)
                || host.read(source)
                        .map(Markers::ofOwner)
                        .filter(newest.get(source)::contains)
                        .isPresent();
    }

    private static List<String> ofOwner(Data data) {
        return data.writes().stream()
                .filter(write -> !write.equals(OTHER_WRITER))
                .toList();
    }

    @Override
    public void mounted(Container container, TaskMount mount, Data data) {
        String source = Container.source(mount);
        boolean isGlobal = !container.slot().matches(".*\\.[0-9]{1,2}");
        if (container.isFinite()) {
            return;
        }
        world.guarantees.checkSource(container, mount, data);
        if (mount.readOnly()) {
            boolean hadData = readerSlots.contains(container.task.serviceId() + container.slot() + source);
            world.require(
                    !hadData || !data.writes().isEmpty() || separate.contains(source),
                    "a reader does not lose its data",
                    container);
            if (!isGlobal && !data.writes().isEmpty()) {
                readerSlots.add(container.task.serviceId() + container.slot() + source);
            }
        } else if (!mount.target().equals(OWNER_TARGET)) {
            container.host.write(source, data.with(OTHER_WRITER));
        } else {
            if (isGlobal) {
                separate.add(source);
            } else {
                world.require(isNewestOn(container.host, source), "a task starts on the newest data", container);
            }
            checkSingleWriter(container, source, data);
            Data written = data.with(container.task.id());
            newest.put(source, new HashSet<>(Set.of(ofOwner(written))));
            container.host.write(source, written);
        }
    }

    /** Skep cannot stop the tasks of a host that it does not reach. The tasks of a global service run together. */
    private void checkSingleWriter(Container container, String source, Data data) {
        world.hosts.stream()
                .filter(host -> host.equals(container.host) || host.read(source).equals(Optional.of(data)))
                .flatMap(host -> host.working().stream())
                .filter(other -> !other.equals(container) && !other.isFinite() && !world.stops.wasLost(other))
                .filter(other -> !other.task.serviceId().equals(container.task.serviceId())
                        || other.slot().equals(container.slot()))
                .filter(other -> other.task.container().mounts().stream()
                        .anyMatch(mount -> mount.target().equals(OWNER_TARGET)
                                && Container.source(mount).equals(source)))
                .forEach(other -> world.require(
                        false, "a task starts after the previous writer", container + " beside " + other));
    }

    @Override
    public void restored(String volume, Data data) {
        newest.getOrDefault(volume, new HashSet<>()).add(ofOwner(data));
    }

    @Override
    public void removed(String volume, Data data) {
        world.guarantees.checkRemoval(volume, data);
    }
}
