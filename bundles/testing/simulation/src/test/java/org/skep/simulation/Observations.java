package org.skep.simulation;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import org.skep.protocol.Task;
import org.skep.protocol.TaskNames;
import org.skep.protocol.TaskState;
import org.skep.simulation.host.Container;
import org.skep.simulation.host.ContainerObserver;
import org.skep.simulation.host.HostRequests;
import org.skep.store.Changes;

/** Records the events on the hosts, and checks the rules that hold at every moment. */
final class Observations implements ContainerObserver {

    final Set<String> everWorked = new TreeSet<>();

    /** The services whose last working task Skep has stopped since {@link #reset}. */
    final Set<String> interrupted = new TreeSet<>();

    /** The services whose program has crashed or hung at a start since {@link #reset}. */
    final Set<String> failing = new TreeSet<>();

    private final World world;
    private final Set<String> finishedTasks = new HashSet<>();

    /** For each slot that has a volume, the ID of the task that wrote last. */
    private final Map<String, String> lastWrites = new HashMap<>();

    Observations(World world) {
        this.world = world;
    }

    void reset() {
        interrupted.clear();
        failing.clear();
    }

    @Override
    public void started(Container container) {
        world.log("    starts: " + container);
        if (!container.isFinite()) {
            everWorked.add(container.service());
            container
                    .task
                    .container()
                    .mounts()
                    .forEach(mount -> write(container, Path.of(mount.source(), HostRequests.DATA_FILE)));
        }
    }

    private void write(Container container, Path file) {
        try {
            String last = lastWrites.put(container.slot(), container.task.id());
            world.require(
                    last == null || Files.exists(file) && Files.readString(file).equals(last),
                    "a task starts on the newest data",
                    container);
            Files.writeString(file, container.task.id());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public void failedToStart(Container container) {
        if (failing.add(container.service())) {
            world.log("    fails: " + container);
        }
    }

    @Override
    public void finished(Container container) {
        finishedTasks.add(container.task.id());
    }

    @Override
    public void stopped(Container container) {
        world.log("    stops: " + container);
        if (!container.isFinite() && world.working(container.service()).isEmpty()) {
            interrupted.add(container.service());
        }
    }

    void checkCompletedTasks(Changes changes) {
        for (org.skep.store.Change change : changes.changes()) {
            if (change.after() instanceof Task task
                    && task.hasJobIteration()
                    && task.getStatus().getState() == TaskState.COMPLETE) {
                world.require(
                        finishedTasks.contains(task.getId()), "a complete job has done its work", TaskNames.of(task));
            }
        }
    }
}
