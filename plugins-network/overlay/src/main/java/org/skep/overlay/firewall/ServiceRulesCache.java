package org.skep.overlay.firewall;

import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import org.skep.api.network.NetworkMap;
import org.skep.api.network.NetworkMap.Service;
import org.skep.api.network.NetworkMap.Task;
import org.skep.overlay.config.DataPlaneConfig;

/** Caches the rules of each service, because a change usually affects one of thousands of tasks. */
public final class ServiceRulesCache {

    private DataPlaneConfig cachedConfig;
    private Map<String, Entry> entries = Map.of();

    /** The rules and the objects that they were built from, which are compared by identity. */
    private record Entry(Service service, List<Task> tasks, ServiceRules rules) {

        boolean isBuiltFrom(Service other, List<Task> others) {
            boolean same = service == other && tasks.size() == others.size();
            for (int i = 0; same && i < others.size(); i++) {
                same = tasks.get(i) == others.get(i);
            }
            return same;
        }
    }

    public Collection<ServiceRules> update(NetworkMap map, DataPlaneConfig config) {
        Map<String, List<Task>> tasks = new HashMap<>();
        map.services().keySet().forEach(id -> tasks.put(id, new ArrayList<>()));
        for (Task task : map.tasks().values()) {
            tasks.computeIfAbsent(task.serviceId(), id -> new ArrayList<>()).add(task);
        }
        Map<String, Entry> previous = config.equals(cachedConfig) ? entries : Map.of();
        Map<String, Entry> all = new HashMap<>();
        tasks.forEach((id, serviceTasks) -> {
            Service service = map.services().get(id);
            Entry cached = previous.get(id);
            all.put(
                    id,
                    cached != null && cached.isBuiltFrom(service, serviceTasks)
                            ? cached
                            : new Entry(
                                    service,
                                    serviceTasks,
                                    new ServiceRules(Optional.ofNullable(service), serviceTasks, config)));
        });
        cachedConfig = config;
        entries = all;
        return all.values().stream().map(Entry::rules).collect(Collectors.toList());
    }
}
