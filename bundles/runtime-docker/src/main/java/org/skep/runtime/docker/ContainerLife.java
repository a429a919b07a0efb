package org.skep.runtime.docker;

import com.github.dockerjava.api.exception.DockerException;
import com.github.dockerjava.api.exception.NotFoundException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.skep.api.SkepException;
import org.skep.api.runtime.ContainerLabels;
import org.skep.api.runtime.RuntimeDriver;
import org.skep.api.runtime.TaskDescription;
import org.skep.api.runtime.TaskExit;
import org.skep.api.runtime.TaskRuntimeStatus;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * What becomes of a task's container. It is told by the engine's events, and looked up when they may have been missed;
 * nothing waits for it.
 */
final class ContainerLife {

    private static final Logger LOG = LoggerFactory.getLogger(ContainerLife.class);
    private static final TaskRuntimeStatus NOTHING = new TaskRuntimeStatus("", 0, List.of());

    /** INT, QUIT, KILL, TERM. */
    private static final Set<String> ENDING = Set.of("2", "3", "9", "15");

    /** An engine that goes down has a grace period of its own, and needs a moment to kill what did not end in it. */
    private static final Duration KILLING = Duration.ofSeconds(30);

    /** Engines hear of an end and of what the kernel killed for memory on two ways, in any order. */
    private static final long MEMORY_SECONDS = 1;

    /** Something that may be interrupted. */
    interface Work {
        void run() throws InterruptedException;
    }

    private final TaskDescription task;
    private final Engine engine;
    private final Executor looks;
    private final Executor endings;
    private final Work ending;
    private final CompletableFuture<TaskExit> exit = new CompletableFuture<>();

    /** Completes with the first "healthy", or with the end. */
    private final CompletableFuture<Void> settled = new CompletableFuture<>();

    /** Completes with the first "unhealthy" of a container that runs on all the same. */
    private final CompletableFuture<String> complaint = new CompletableFuture<>();

    private volatile TaskRuntimeStatus status = NOTHING;

    /** By which task's ID the engine calls the container. */
    private volatile String heardAs;

    /** A run of this container was seen or made in this life of the daemon. */
    private volatile boolean started;

    /** The run was looked at: its process, ports and health are known. */
    private volatile boolean seen;

    /** When the run began, by the engine's clock, once it was looked at. */
    private volatile Instant began = Instant.MIN;

    /** The run was heard to end. */
    private volatile boolean died;

    /** This driver asked the task to end. */
    private volatile boolean stopping;

    /** When somebody last sent it a signal to end. */
    private volatile Optional<Instant> signalled = Optional.empty();

    /** Why this driver ends the task; empty if it does not. */
    private volatile String verdict = "";

    /** Why Skep itself has stopped the task; empty if it has not. */
    private volatile String replacedBecause = "";

    /**
     * @param looks for requests that are answered at once
     * @param endings for those that wait for a container to end
     * @param ending stops the task
     */
    ContainerLife(TaskDescription task, Engine engine, Executor looks, Executor endings, Work ending) {
        this.task = task;
        this.heardAs = task.id();
        this.engine = engine;
        this.looks = looks;
        this.endings = endings;
        this.ending = ending;
        exit.thenRun(() -> settled.complete(null));
    }

    TaskDescription task() {
        return task;
    }

    TaskRuntimeStatus status() {
        return status;
    }

    String heardAs() {
        return heardAs;
    }

    void hearAs(String taskId) {
        heardAs = taskId;
    }

    /** The container's ID; empty if there is none that is known. */
    String container() {
        return status.runtimeId();
    }

    boolean isStarted() {
        return started;
    }

    boolean hasEnded() {
        return exit.isDone();
    }

    boolean isRunning() {
        return started && !exit.isDone();
    }

    boolean isSeen() {
        return seen;
    }

    CompletionStage<TaskExit> exited() {
        return exit.minimalCompletionStage();
    }

    // What the task's own controller does.

    /** A container was made that has not run yet. */
    void made(String id) {
        status = new TaskRuntimeStatus(id, 0, List.of());
    }

    /** It has run, in this life of the daemon or an earlier one. */
    void adopted(ContainerRecord container) {
        started = true;
        see(container);
    }

    /** It runs now; whether it does well is looked up if no event has told. */
    void begun() throws InterruptedException {
        started = true;
        if (!seen) {
            look();
        }
    }

    /**
     * @throws SkepException if it came to a bad end before it did well for the first time; {@link RuntimeDriver#UNAVAILABLE}
     *     if it runs on, and may do well later
     */
    void awaitWell() throws InterruptedException {
        try {
            CompletableFuture.anyOf(settled, complaint).get();
        } catch (ExecutionException e) {
            throw new IllegalStateException(e);
        }
        if (!verdict.isEmpty()) {
            throw SkepException.external("TASK_UNHEALTHY", verdict, "", null);
        }
        if (!settled.isDone()) {
            throw SkepException.external(RuntimeDriver.UNAVAILABLE, complaint.join(), "", null);
        }
    }

    /** The controller ends it: that is no surprise. */
    void stopping() {
        stopping = true;
    }

    /** It has to end, and not by its own fault: as when others stop it. */
    void giveWay(String reason, Work end) {
        replacedBecause = reason;
        inBackground(endings, end);
    }

    /** The event of the end comes with the end; without events, one look tells as well. */
    void confirmEnd() throws InterruptedException {
        if (!started) {
            return;
        }
        try {
            exit.get(1, TimeUnit.SECONDS);
        } catch (TimeoutException silence) {
            look();
        } catch (ExecutionException e) {
            throw new IllegalStateException(e);
        }
    }

    void removed() {
        status = NOTHING;
        exit.complete(new TaskExit(-1, "removed"));
    }

    // What the engine tells: called by the one thread that reads its events. Nothing here may block.

    void signalled(String number) {
        if (!awaitsItsRun()
                && (ENDING.contains(number) || !task.container().stopSignal().isEmpty())) {
            signalled = Optional.of(Instant.now());
        }
    }

    /** @param time by the engine's clock */
    void died(int code, Instant time) {
        if (awaitsItsRun()) {
            return;
        }
        if (time.isBefore(began) || !seen && isResumed()) {
            // That was an earlier run, unless a clock was set back.
            lookSoon();
            return;
        }
        died = true;
        boolean stopped = stoppedByOthers(Instant.now());
        if (code == 0 && verdict.isEmpty()) {
            // An engine that goes down stops its containers first. They may well leave with 0: that is no success.
            end(new TaskExit(0, stopped ? "it was stopped by others" : "", stopped));
        } else {
            // Only the container's record knows of memory.
            inBackground(looks, () -> {
                Optional<ContainerRecord> container = inspect();
                if (container.filter(ContainerRecord::hasEnded).isPresent()) {
                    see(container.get());
                } else {
                    String gone = container.isPresent() ? "" : "its container was removed";
                    String reason = verdict.isEmpty() ? gone : verdict;
                    end(new TaskExit(code, reason, reason.isEmpty() && stopped));
                }
            });
        }
    }

    /** A task runs once. Whoever starts its container again gets it stopped, for another task has taken its place. */
    void ran() {
        if (died || hasEnded()) {
            exit.thenRun(() -> inBackground(endings, this::endAgain));
        }
    }

    private void endAgain() throws InterruptedException {
        if (inspect().filter(container -> !container.hasEnded()).isPresent()) {
            LOG.info("Stopping the container of task {}, which was started again: the task is over", task.name());
            ending.run();
        }
    }

    void destroyed() {
        if (started) {
            end(new TaskExit(-1, "its container was removed"));
        }
    }

    void healthy() {
        settled.complete(null);
    }

    void unhealthy() {
        lookSoon();
    }

    private void lookSoon() {
        inBackground(looks, () -> inspect().ifPresent(this::see));
    }

    private boolean isResumed() {
        return !task.container().resumes().isEmpty();
    }

    /** What is heard by then is of an earlier task's run; {@link #begun} looks for itself. */
    private boolean awaitsItsRun() {
        return !started && isResumed();
    }

    /**
     * Events may have been missed.
     *
     * @param lost the engine was away meanwhile
     */
    void checkUp(boolean lost) {
        inBackground(looks, () -> {
            Optional<ContainerRecord> container = inspect();
            if (container.isEmpty()) {
                destroyed();
            } else if (lost && container.get().hasEnded()) {
                // A container that the engine took down with it may have left with 0: that is no success.
                TaskExit how = exitOf(container.get());
                end(how.reason().isEmpty() ? new TaskExit(how.code(), "the Docker Engine went away", true) : how);
            } else {
                see(container.get());
            }
        });
    }

    private void look() throws InterruptedException {
        Optional<ContainerRecord> container = inspect();
        if (container.isPresent()) {
            see(container.get());
        } else {
            destroyed();
        }
    }

    private Optional<ContainerRecord> inspect() throws InterruptedException {
        String id = status.runtimeId();
        if (id.isEmpty()) {
            return Optional.empty();
        }
        try {
            return Optional.of(new ContainerRecord(
                    engine.ask(client -> client.inspectContainerCmd(id).exec())));
        } catch (NotFoundException gone) {
            return Optional.empty();
        }
    }

    private void see(ContainerRecord container) {
        if (!seen) {
            began = container.startedAt();
            seen = true;
        }
        status = new TaskRuntimeStatus(container.id(), container.pid(), container.ports());
        if (mayHaveRunOutOfMemory(container)) {
            inBackground(
                    CompletableFuture.delayedExecutor(MEMORY_SECONDS, TimeUnit.SECONDS, looks),
                    () -> end(exitOf(asOfNow(container))));
        } else if (container.hasEnded()) {
            end(exitOf(container));
        } else {
            switch (container.health()) {
                case "healthy", "none", "" -> settled.complete(null);
                case "unhealthy" -> condemn("unhealthy container: " + container.lastCheck());
                default -> LOG.trace("Task {} is not healthy yet", task.name());
            }
        }
    }

    /** The engine hears of that late. */
    private boolean mayHaveRunOutOfMemory(ContainerRecord container) {
        return container.wasKilled()
                && !stopping
                && container.endedAt().plusSeconds(MEMORY_SECONDS).isAfter(Instant.now())
                && exitOf(container).equals(new TaskExit(container.exitCode(), ""));
    }

    private ContainerRecord asOfNow(ContainerRecord ended) throws InterruptedException {
        try {
            return inspect().filter(ContainerRecord::hasEnded).orElse(ended);
        } catch (SkepException | DockerException e) {
            LOG.debug("The engine does not say more of task {}", task.name(), e);
            return ended;
        }
    }

    private TaskExit exitOf(ContainerRecord container) {
        String reason = verdict.isEmpty() ? container.failure(task.limits().limitMemoryBytes()) : verdict;
        return new TaskExit(container.exitCode(), reason, reason.isEmpty() && stoppedByOthers(container.endedAt()));
    }

    /** As an engine does that goes down. A program that runs on after a signal took it for something else. */
    private boolean stoppedByOthers(Instant end) {
        Duration patience = task.container().stopGracePeriod().plus(KILLING);
        return !stopping
                && signalled
                        .filter(time -> Duration.between(time, end).compareTo(patience) < 0)
                        .isPresent();
    }

    /** The engine only tells that a container is unhealthy; ending it is up to the swarm. */
    private void condemn(String why) {
        if (task.container().labels().containsKey(ContainerLabels.PROJECT)) {
            complaint.complete(why);
            return;
        }
        boolean first = verdict.isEmpty();
        verdict = why;
        if (first) {
            LOG.info("Ending task {}: {}", task.name(), why);
        }
        inBackground(endings, ending);
    }

    private void end(TaskExit how) {
        TaskRuntimeStatus last = status;
        if (!last.runtimeId().isEmpty()) {
            status = new TaskRuntimeStatus(last.runtimeId(), 0, List.of());
        }
        exit.complete(replacedBecause.isEmpty() ? how : new TaskExit(how.code(), replacedBecause, true));
    }

    /** What fails here is done again when the engine is back. */
    private void inBackground(Executor executor, Work work) {
        try {
            executor.execute(() -> {
                try {
                    work.run();
                } catch (InterruptedException e) {
                    Thread.currentThread().interrupt();
                } catch (SkepException | DockerException e) {
                    LOG.debug("Looking after task {}", task.name(), e);
                } catch (RuntimeException e) {
                    LOG.warn("Looking after task {}", task.name(), e);
                }
            });
        } catch (RejectedExecutionException e) {
            LOG.debug("The driver is closed: task {} is left to its next life", task.name());
        }
    }
}
