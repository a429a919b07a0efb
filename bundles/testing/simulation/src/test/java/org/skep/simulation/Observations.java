package org.skep.simulation;

import java.util.HashSet;
import java.util.Set;
import java.util.TreeSet;
import org.skep.protocol.Task;
import org.skep.protocol.TaskNames;
import org.skep.protocol.TaskState;
import org.skep.simulation.host.Container;
import org.skep.simulation.host.ContainerObserver;
import org.skep.store.Changes;

/** Records the events on the hosts, and checks the rules that hold at every moment. */
final class Observations implements ContainerObserver {
    final Set<String> failedSlots = new HashSet<>();
    final Set<String> crashedSlots = new HashSet<>();
    Runnable afterStop = () -> {};

    /** The IDs of the services that have had a working task. */
    final Set<String> everWorked = new TreeSet<>();

    /** The services whose last working task Skep has stopped since {@link #reset}. */
    final Set<String> interrupted = new TreeSet<>();

    /** The services whose program has crashed or hung at a start since {@link #reset}. */
    final Set<String> failing = new TreeSet<>();

    private final World world;
    private final Set<String> finishedTasks = new HashSet<>();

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
            everWorked.add(container.task.serviceId());
        }
    }

    @Override
    public void crashed(Container container) {
        crashedSlots.add(container.slot());
        recordFailure(container);
    }

    @Override
    public void failedToStart(Container container) {
        failedSlots.add(container.slot());
        recordFailure(container);
    }

    @Override
    public void hung(Container container) {
        recordFailure(container);
    }

    private void recordFailure(Container container) {
        if (failing.add(container.service())) {
            world.log("    fails: " + container);
        }
    }

    @Override
    public void finished(Container container) {
        finishedTasks.add(container.task.id());
    }

    boolean hasFinished(Container container) {
        return finishedTasks.contains(container.task.id());
    }

    @Override
    public void stopped(Container container) {
        world.log("    stops: " + container);
        afterStop.run();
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
