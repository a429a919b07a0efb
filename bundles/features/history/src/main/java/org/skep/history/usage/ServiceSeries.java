package org.skep.history.usage;

import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.skep.api.monitor.SeriesKey;
import org.skep.api.monitor.SeriesSource;
import org.skep.api.monitor.Unit;
import org.skep.api.runtime.TaskUsage;
import org.skep.api.swarm.ServiceInfo;
import org.skep.api.swarm.Swarm;
import org.skep.api.swarm.SwarmView;
import org.skep.api.swarm.TaskInfo;

/** Samples the CPU and memory of services, as the sums over their running tasks. */
@Component
public final class ServiceSeries implements SeriesSource {

    /** Limits the load on the engines, which measure each task separately. */
    private static final int MAX_TASKS = 3_000;

    private final Swarm swarm;
    private volatile Map<String, TaskUsage> previous = Map.of();

    @Activate
    public ServiceSeries(@Reference Swarm swarm) {
        this.swarm = swarm;
    }

    /** 100% is one CPU, as in {@code service top}. */
    static SeriesKey cpu(String service) {
        return new SeriesKey(SeriesKey.SERVICE, service, "cpu", Unit.PERCENT);
    }

    static SeriesKey memory(String service) {
        return new SeriesKey(SeriesKey.SERVICE, service, "memory", Unit.BYTES);
    }

    @Override
    public Map<SeriesKey, Double> sample() throws InterruptedException {
        Map<String, String> serviceByTask = runningTasks(swarm.localView());
        Map<String, TaskUsage> current =
                serviceByTask.isEmpty() ? Map.of() : swarm.usage(List.copyOf(serviceByTask.keySet()));
        Map<SeriesKey, Double> samples = new HashMap<>();
        current.forEach((task, usage) -> {
            String service = serviceByTask.get(task);
            samples.merge(memory(service), (double) usage.memoryBytes(), Double::sum);
            TaskUsage before = previous.getOrDefault(task, usage);
            long nanos = Duration.between(before.time(), usage.time()).toNanos();
            if (nanos > 0) {
                samples.merge(
                        cpu(service), 100.0 * Math.max(0, usage.cpuNanos() - before.cpuNanos()) / nanos, Double::sum);
            }
        });
        previous = current;
        return samples;
    }

    /** Returns the name of each task's service. Omits the services that do not fit, so that no sum is partial. */
    private static Map<String, String> runningTasks(SwarmView view) {
        Map<String, String> serviceByTask = new HashMap<>();
        for (ServiceInfo service : view.services()) {
            int room = MAX_TASKS - serviceByTask.size();
            if (room == 0 || service.definition().replicas() > room) {
                continue;
            }
            List<TaskInfo> running = view.tasks(service.id()).stream()
                    .filter(task -> task.state() == TaskInfo.State.RUNNING)
                    .toList();
            if (running.size() <= room) {
                running.forEach(task -> serviceByTask.put(task.id(), service.name()));
            }
        }
        return serviceByTask;
    }
}
