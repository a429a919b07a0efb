package org.skep.agent;

import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.skep.agent.support.DriverRegistry;
import org.skep.agent.task.TaskManager;
import org.skep.api.volume.VolumeDriver;
import org.skep.protocol.TaskState;
import org.skep.store.loop.Loop;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Polls the volume drivers for problems while tasks use volumes, and reports slow calls of all drivers. Ends with the
 * agent's event loop.
 */
record VolumeProblemPoller(
        Loop loop,
        Executor blockingExecutor,
        DriverRegistry drivers,
        Supplier<Collection<TaskManager>> tasks,
        Consumer<Map<String, String>> onChange) {

    private static final Logger LOG = LoggerFactory.getLogger(VolumeProblemPoller.class);
    private static final Duration INTERVAL = Duration.ofSeconds(5);

    /** The size of a node's description is limited. */
    private static final int MAX_PROBLEMS = 100;

    private static final int MAX_LENGTH = 200;

    void start() {
        schedule(Map.of());
    }

    private void schedule(Map<String, String> last) {
        loop.after(INTERVAL, () -> {
            tasks.get().forEach(TaskManager::reportDriverCall);
            // This includes the tasks that wait for another task's mount of the same volume.
            List<TaskManager> users = tasks.get().stream()
                    .filter(task -> task.status().getState().getNumber() <= TaskState.RUNNING_VALUE)
                    .filter(task -> !task.volumeNames().isEmpty())
                    .toList();
            if (last.isEmpty() && users.isEmpty()) {
                schedule(last);
                return;
            }
            blockingExecutor.execute(() -> {
                Map<String, String> current = byTask(users, poll());
                loop.execute(() -> {
                    if (!current.equals(last)) {
                        onChange.accept(current);
                    }
                    schedule(current);
                });
            });
        });
    }

    private Map<String, String> poll() {
        Map<String, String> problems = new TreeMap<>();
        for (String name : drivers.volumeDriverNames()) {
            try {
                drivers.volumeDriver(name).map(VolumeDriver::problems).ifPresent(problems::putAll);
            } catch (RuntimeException | LinkageError e) {
                LOG.debug("volume driver {} cannot report its problems", name, e);
            }
        }
        return problems;
    }

    private static Map<String, String> byTask(List<TaskManager> users, Map<String, String> byVolume) {
        return users.stream()
                .flatMap(task -> task.volumeNames().stream()
                        .flatMap(volume -> Stream.ofNullable(byVolume.get(volume)))
                        .limit(1)
                        .map(problem -> Map.entry(task.task().getId(), shorten(problem))))
                .limit(MAX_PROBLEMS)
                .collect(Collectors.toMap(Map.Entry::getKey, Map.Entry::getValue));
    }

    private static String shorten(String text) {
        return text.substring(0, Math.min(text.length(), MAX_LENGTH));
    }
}
