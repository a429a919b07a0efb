package org.skep.ingress.traffic;

import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * The open requests by task ID. A replaced HAProxy process keeps its requests, but cannot be polled. Those requests
 * therefore count as open until their task completes a request. Thread-safe.
 */
public final class OpenRequestTracker {

    private final Map<String, OpenRequests> ofReplacedProcesses = new HashMap<>();
    private final Map<String, OpenRequests> keptAtReload = new HashMap<>();
    private Map<String, OpenRequests> current = Map.of();

    /** Stores the counts of the current process, which include all of its tasks. */
    public synchronized void set(Map<String, OpenRequests> requests, Map<String, Long> startedStreams) {
        current = Map.copyOf(requests);
        ofReplacedProcesses.keySet().retainAll(requests.keySet());
        keptAtReload.clear();
        requests.forEach((task, open) -> keptAtReload.put(
                task, new OpenRequests(0, 0, open.unfinished(), startedStreams.getOrDefault(task, 0L))));
    }

    public synchronized void processReplaced() {
        keptAtReload.forEach((task, open) -> ofReplacedProcesses.merge(task, open, OpenRequests::plus));
        keptAtReload.clear();
        current = Map.of();
    }

    synchronized void requestEnded(String task, RequestResult result) {
        if (result == RequestResult.SUCCESS || result == RequestResult.REJECTED) {
            ofReplacedProcesses.remove(task);
            keptAtReload.remove(task);
        }
    }

    /** Returns the IDs of the tasks that had open requests in a replaced process. */
    public synchronized List<String> tasksOfReplacedProcesses() {
        return ofReplacedProcesses.keySet().stream()
                .filter(task -> ofReplacedProcesses.get(task).unfinished() > 0)
                .toList();
    }

    synchronized OpenRequests total(List<String> tasks) {
        return tasks.stream()
                .map(task -> current.getOrDefault(task, OpenRequests.NONE)
                        .plus(ofReplacedProcesses.getOrDefault(task, OpenRequests.NONE)))
                .reduce(OpenRequests.NONE, OpenRequests::plus);
    }
}
