package org.skep.migration;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.skep.api.runtime.ContainerLabels;

/** The containers of both swarms on all hosts. Records every start that endangers the database's data. */
final class ContainerTracker {
    static final String DATABASE = "shop_db";

    /** A stopped container is still listed this many times. */
    private static final int STOP_DELAY = 3;

    private static final class Container {
        final String taskId;
        final String service;
        final String nodeId;
        final boolean skep;
        int listingsLeft = Integer.MAX_VALUE;

        Container(String taskId, String service, String nodeId, boolean skep) {
            this.taskId = taskId;
            this.service = service;
            this.nodeId = nodeId;
            this.skep = skep;
        }
    }

    final List<String> violations = new ArrayList<>();

    /** The swarm mode node that has the database's data. */
    String dataNode = "n2";

    /** The mounts that the containers of a service report, by service name. */
    final Map<String, List<Object>> mounts = new HashMap<>();

    private final List<Container> containers = new ArrayList<>();

    void start(String taskId, String service, String nodeId, boolean skep) {
        if (service.equals(DATABASE)) {
            if (!nodeId.equals(dataNode)) {
                violations.add("the database started on " + nodeId + ", without its data");
            }
            if (containers.stream().anyMatch(other -> other.service.equals(DATABASE) && other.skep != skep)) {
                violations.add("the database has two writers");
            }
        }
        containers.add(new Container(taskId, service, nodeId, skep));
    }

    void stop(String taskId) {
        containers.stream()
                .filter(container -> container.taskId.equals(taskId))
                .forEach(container -> container.listingsLeft = STOP_DELAY);
    }

    /** Returns the services whose containers run on one side and are not stopping. */
    List<String> running(boolean skep) {
        return containers.stream()
                .filter(container -> container.skep == skep && container.listingsLeft > STOP_DELAY)
                .map(container -> container.service)
                .sorted()
                .toList();
    }

    List<Object> listOn(String nodeId) {
        containers.removeIf(container -> container.listingsLeft == 0);
        List<Object> listed = new ArrayList<>();
        for (Container container : containers) {
            if (container.nodeId.equals(nodeId)) {
                container.listingsLeft--;
                Map<String, String> containerLabels = new HashMap<>(Map.of(
                        "com.docker.swarm.task.id",
                        container.taskId,
                        "com.docker.swarm.service.name",
                        container.service));
                if (container.skep) {
                    containerLabels.put(ContainerLabels.TASK, container.taskId);
                }
                listed.add(Map.of(
                        "Names",
                        List.of("/" + container.service),
                        "Labels",
                        containerLabels,
                        "Mounts",
                        mounts.getOrDefault(container.service, List.of())));
            }
        }
        return listed;
    }
}
