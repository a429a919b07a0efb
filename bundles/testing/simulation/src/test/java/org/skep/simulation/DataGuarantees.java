package org.skep.simulation;

import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import org.skep.api.runtime.TaskMount;
import org.skep.simulation.host.Container;
import org.skep.simulation.host.Data;

/**
 * Checks in all generated runs that no data is deleted or abandoned by accident. {@link Markers} checks that a source
 * has one writer.
 */
final class DataGuarantees {
    /** The sources that the user has created, or has permitted to start empty. */
    final Set<String> permittedEmpty = new HashSet<>();

    /** Whether the running command names the data that it deletes. */
    boolean deletionIsNamed;

    private final World world;

    /** The source with the owner's data, by the service's name before any rename. */
    private final Map<String, String> sources = new HashMap<>();

    DataGuarantees(World world) {
        this.world = world;
    }

    /** A move deletes a volume whose content is also on another host. */
    void checkRemoval(String volume, Data data) {
        boolean isCopy = world.hosts.stream()
                .flatMap(host -> host.volumes.all().stream())
                .anyMatch(other -> other.origin() == data.origin()
                        && other.writes().size() >= data.writes().size());
        boolean isMounted = world.hosts.stream()
                .flatMap(host -> host.working().stream())
                .flatMap(container -> container.mounts().stream())
                .anyMatch(mount -> mount.target().equals(Container.IMAGE_VOLUME)
                        && Container.source(mount).equals(volume));
        require(
                data.writes().isEmpty() || isCopy || deletionIsNamed && !isMounted,
                "only a command that names data deletes it",
                volume);
    }

    void checkSource(Container container, TaskMount mount, Data data) {
        if (mount.target().equals(Markers.OWNER_TARGET)) {
            String source = Container.source(mount);
            String previous = sources.put(StopOrders.withoutRename(container.service()), source);
            require(
                    previous == null
                            || previous.equals(source)
                            || !data.writes().isEmpty()
                            || permittedEmpty.contains(source),
                    "a mount with data does not switch to an empty source",
                    container + " from " + previous + " to " + source);
        }
    }

    /** A new service with the name of a removed service may start empty. */
    void forgetSources() {
        sources.clear();
    }

    private void require(boolean holds, String rule, Object subject) {
        world.require(holds || !world.stops.enabled, rule, subject);
    }
}
