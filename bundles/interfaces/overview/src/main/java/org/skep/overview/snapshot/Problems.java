package org.skep.overview.snapshot;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/** Finds the problems that the dashboard and {@code overview} list, most severe first. */
public final class Problems {

    /** The share of the managers' capacity from which it is listed as a problem. */
    private static final double NEARLY_FULL = 0.9;

    private final List<Map<String, Object>> found = new ArrayList<>();

    private Problems() {}

    /** Each problem has a key, a summary, details and a remedy. A problem of a node or a service also names that object. */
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
                problems.add("m" + manager.text("id"), "is unreachable from the other managers", List.of(), "")
                        .put("node", Map.of("id", manager.text("id"), "name", manager.text("name")));
            }
        }
        nodes.stream().filter(Problems::isBad).forEach(node -> {
            Map<String, Object> problem = problems.add(node);
            problem.put("node", Map.of("id", node.id(), "name", node.text("name")));
            problem.put("since", down.contains(node.id()) ? node.number("since") : 0);
        });
        snapshot.objects("services").stream()
                .filter(Problems::isBad)
                .forEach(service -> problems.add(service).put("service", service.text("name")));
        return problems.found;
    }

    public static String headline(int problems) {
        return "The swarm has " + problems + (problems == 1 ? " problem" : " problems");
    }

    private static boolean isBad(SnapshotObject object) {
        return object.object("status").text("kind").equals("bad");
    }

    private void addSwarm(SnapshotObject swarm) {
        if (!swarm.text("problem").isEmpty()) {
            add("swarm", "The state below may be out of date", List.of(swarm.text("problem")), "");
        }
        if (!swarm.text("warning").isEmpty()) {
            add("warning", "This manager reports a warning", List.of(swarm.text("warning")), "");
        }
        SnapshotObject capacity = swarm.object("capacity");
        if (!capacity.values().isEmpty() && capacity.number("used") >= NEARLY_FULL * capacity.number("limit")) {
            add(
                    "capacity",
                    "The managers are " + (capacity.number("used") < capacity.number("limit") ? "nearly full" : "full"),
                    List.of("changes that do not fit are refused"),
                    "remove or scale down services, or give the managers a larger heap");
        }
    }

    private Map<String, Object> add(SnapshotObject object) {
        SnapshotObject status = object.object("status");
        String summary = switch (status.text("label")) {
            case "Crash loop" -> "is in a crash loop";
            case "Drain blocked" -> "is blocked";
            case "Failed" -> "has failed";
            default -> "is " + status.text("label").toLowerCase(Locale.ROOT);
        };
        return add(object.id(), summary, status.list("details"), status.text("remedy"));
    }

    private Map<String, Object> add(String key, String summary, List<?> details, String remedy) {
        Map<String, Object> problem =
                new HashMap<>(Map.of("key", key, "summary", summary, "details", details, "remedy", remedy));
        found.add(problem);
        return problem;
    }
}
