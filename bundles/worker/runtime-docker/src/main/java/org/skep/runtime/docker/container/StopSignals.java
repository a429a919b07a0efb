package org.skep.runtime.docker.container;

import com.github.dockerjava.api.model.Event;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.skep.api.runtime.TaskDescription;

/** Tracks the signals that a container receives, to distinguish a stopped program from one that ended by itself. */
final class StopSignals {
    /** INT, QUIT, KILL, TERM. */
    private static final Set<String> STOP_SIGNALS = Set.of("2", "3", "9", "15");

    /** An engine that shuts down has its own grace period, and then needs time to kill the remaining containers. */
    private static final Duration ENGINE_SHUTDOWN_MARGIN = Duration.ofSeconds(30);

    private final TaskDescription task;
    private volatile Optional<Instant> last = Optional.empty();

    StopSignals(TaskDescription task) {
        this.task = task;
    }

    void record(String signalNumber) {
        if (mayStop(signalNumber)) {
            last = Optional.of(Instant.now());
        }
    }

    /** Reads the signals from before this daemon run. An engine that shuts down sends signals, and loses those events. */
    void recover(PastEvents events, ContainerSnapshot ended) {
        last = events.of(ended).map(this::findLast).orElse(Optional.of(ended.endedAt()));
    }

    /** A signal was not the cause if the program ran much longer than its grace period afterwards. */
    boolean causedExit(Instant endedAt) {
        Duration window = task.container().stopGracePeriod().plus(ENGINE_SHUTDOWN_MARGIN);
        return last.filter(time -> Duration.between(time, endedAt).compareTo(window) < 0)
                .isPresent();
    }

    /** With a custom stop signal, any signal counts. */
    private boolean mayStop(String signalNumber) {
        return STOP_SIGNALS.contains(signalNumber)
                || !task.container().stopSignal().isEmpty();
    }

    private Optional<Instant> findLast(List<Event> events) {
        return events.stream()
                .filter(event -> "kill".equals(event.getAction())
                        && mayStop(event.getActor().getAttributes().getOrDefault("signal", "")))
                .map(event -> Instant.ofEpochSecond(event.getTime()))
                .max(Instant::compareTo);
    }
}
