package org.skep.dashboard.snapshot;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/** Finds the problems that the dashboard and {@code overview} list, most severe first. */
final class Problems {

    /** The share of the managers' capacity from which it is listed as a problem. */
    private static final double NEARLY_FULL = 0.9;

    private final List<Map<String, Object>> found = new ArrayList<>();

    private Problems() {}

    /** Each problem has a key, a summary and a detail. A problem of a node or a service also names that object. */
    static List<Map<String, Object>> of(ClusterSnapshot snapshot) {
        Problems problems = new Problems();
        SnapshotObject swarm = snapshot.swarm();
        List<SnapshotObject> nodes = snapshot.objects("nodes");
        problems.addSwarm(swarm);
        // A manager whose node is down is one problem.
        Set<String> down = nodes.stream()
                .filter(node -> !node.text("state").equals("ready"))
                .map(SnapshotObject::id)
                .collect(Collectors.toSet());
        for (SnapshotObject manager : swarm.objects("managers")) {
            if (manager.text("reachable").equals("false") && !down.contains(manager.text("id"))) {
                problems.add("m" + manager.text("id"), "is unreachable from the other managers", "")
                        .put("node", Map.of("id", manager.text("id"), "name", manager.text("name")));
            }
        }
        nodes.forEach(problems::addNode);
        snapshot.objects("services").stream()
                .filter(service -> service.text("phase").equals("stuck"))
                .forEach(service -> problems.add(service.id(), "is stuck", service.text("reason"))
                        .put("service", service.text("name")));
        return problems.found;
    }

    private void addSwarm(SnapshotObject swarm) {
        if (!swarm.text("problem").isEmpty()) {
            add("swarm", "The state below may be out of date", swarm.text("problem"));
        }
        if (!swarm.text("warning").isEmpty()) {
            add("warning", "This manager reports a warning", swarm.text("warning"));
        }
        SnapshotObject capacity = swarm.object("capacity");
        if (!capacity.values().isEmpty() && capacity.number("used") >= NEARLY_FULL * capacity.number("limit")) {
            add(
                    "capacity",
                    "The managers are " + (capacity.number("used") < capacity.number("limit") ? "nearly full" : "full"),
                    "changes that do not fit are refused: remove or scale down services, or give the managers a"
                            + " larger heap");
        }
    }

    private void addNode(SnapshotObject node) {
        Map<String, Object> problem;
        if (!node.text("state").equals("ready")) {
            problem = add(node.id(), "is " + node.text("state"), node.text("message"));
            problem.put("since", node.number("since"));
        } else if (!node.text("problem").isEmpty()) {
            problem = add(node.id(), "cannot start tasks", node.text("problem"));
        } else if (!node.list("taken").isEmpty()) {
            problem = add(
                    node.id(),
                    "cannot publish port "
                            + node.list("taken").stream().map(String::valueOf).collect(Collectors.joining(", ")),
                    "another program on this node is using the port; other nodes are not affected");
        } else {
            return;
        }
        problem.put("node", Map.of("id", node.id(), "name", node.text("name")));
    }

    private Map<String, Object> add(String key, String summary, String detail) {
        Map<String, Object> problem = new HashMap<>(Map.of("key", key, "summary", summary, "detail", detail));
        found.add(problem);
        return problem;
    }
}
