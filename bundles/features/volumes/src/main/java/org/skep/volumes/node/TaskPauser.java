package org.skep.volumes.node;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.CancellationException;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.BinaryOperator;
import org.skep.api.SkepException;
import org.skep.api.file.IoReasons;
import org.skep.api.runtime.ProcessTree;
import org.skep.api.util.ChildProcess;
import org.skep.protocol.value.GoDuration;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Pauses tasks with signals. With {@code docker pause}, the engine would report the container as unhealthy until its
 * next check. With a frozen cgroup, each health check would fail at once, instead of waiting.
 */
final class TaskPauser {
    private static final Logger LOG = LoggerFactory.getLogger(TaskPauser.class);
    private static final int STATUS_TIME_LIMIT = 2;

    /** Lists the supervisors of the paused tasks, in case both skepd and the script are killed. */
    private final Path journal;
    /** The end of one pause would resume a task during another pause. */
    private final Lock lock = new ReentrantLock();

    TaskPauser(Path stateDir) {
        journal = stateDir.resolve("paused-tasks");
    }

    interface Work {
        /** @param requirePaused throws once the tasks run again */
        void run(Runnable requirePaused) throws IOException, InterruptedException;
    }

    /**
     * Runs the work while the tasks are paused, and returns the duration of the pause.
     *
     * @throws SkepException if the tasks were not paused until the end of the work
     */
    Duration whilePaused(List<ProcessTree> tasks, Duration maxPause, Work work)
            throws IOException, InterruptedException {
        // The remaining quarter allows for a health check that is slower than usual.
        Duration limit = tasks.stream()
                .flatMap(task -> task.healthMargin().stream())
                .map(margin -> margin.multipliedBy(3).dividedBy(4))
                .reduce(maxPause, BinaryOperator.minBy(Comparator.naturalOrder()));
        List<String> pids =
                tasks.stream().map(task -> Long.toString(task.supervisorPid())).toList();
        lock.lockInterruptibly();
        try {
            if (pids.isEmpty()) {
                work.run(() -> {});
                return Duration.ZERO;
            }
            Files.write(journal, pids);
            long start = System.nanoTime();
            Process script = start(List.of("pause", Double.toString(limit.toMillis() / 1000.0)), pids);
            boolean completed = run(script, work);
            if (script.exitValue() == STATUS_TIME_LIMIT) {
                throw tooLong(limit, limit.equals(maxPause));
            }
            if (!completed || script.exitValue() != 0) {
                throw SkepException.state("PAUSE_FAILED", "cannot pause the tasks: " + describeFailure(script), "");
            }
            return Duration.ofNanos(System.nanoTime() - start);
        } finally {
            lock.unlock();
        }
    }

    /** Returns whether the work has run to its end. The script has ended in any case. */
    private boolean run(Process script, Work work) throws IOException, InterruptedException {
        try (OutputStream input = script.getOutputStream()) {
            // The script's time limit ends this read.
            if (script.getInputStream().read() < 0) {
                return false;
            }
            work.run(() -> {
                if (!script.isAlive()) {
                    throw new CancellationException();
                }
            });
            return true;
        } catch (CancellationException e) {
            return false;
        } finally {
            if (script.onExit().join().exitValue() > STATUS_TIME_LIMIT) {
                resumeAbandonedTasks();
            }
            Files.deleteIfExists(journal);
        }
    }

    private static String describeFailure(Process script) throws IOException {
        String error = new String(script.getErrorStream().readAllBytes(), StandardCharsets.UTF_8).strip();
        return error.isEmpty() ? "perl exited with status " + script.exitValue() : error;
    }

    private static SkepException tooLong(Duration limit, boolean isOwnLimit) {
        return SkepException.state(
                "PAUSE_TOO_LONG",
                "the last changes were not copied within " + GoDuration.print(limit)
                        + (isOwnLimit ? "" : ", and a longer pause could exceed a health check's timeout"),
                isOwnLimit ? "raise --backup-max-pause" : "raise that timeout");
    }

    /** Resumes the tasks of a pause whose script was killed. */
    void resumeAbandonedTasks() {
        try {
            if (Files.exists(journal)) {
                start(List.of("resume"), Files.readAllLines(journal)).onExit().join();
                Files.delete(journal);
            }
        } catch (IOException e) {
            LOG.error(
                    "cannot resume the tasks that a backup has paused, whose supervisors are listed in {}: {}",
                    journal,
                    IoReasons.of(e));
        }
    }

    private static Process start(List<String> arguments, List<String> pids) throws IOException {
        try (InputStream script = TaskPauser.class.getResourceAsStream("pause.pl")) {
            List<String> command =
                    new ArrayList<>(List.of("perl", "-e", new String(script.readAllBytes(), StandardCharsets.UTF_8)));
            command.addAll(arguments);
            command.addAll(pids);
            ProcessBuilder builder = new ProcessBuilder(command);
            builder.environment().put("LC_ALL", "C");
            return ChildProcess.start(builder);
        }
    }
}
