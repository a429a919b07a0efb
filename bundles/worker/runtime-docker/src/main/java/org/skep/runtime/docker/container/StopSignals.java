package org.skep.runtime.docker.container;

import com.github.dockerjava.api.model.Event;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.skep.api.runtime.TaskDescription;

/** Tracks the signals that a container receives, to distinguish a stopped program from one that exited normally. */
final class StopSignals {
    private static final String TERM = "15";

    /** INT, QUIT, KILL, TERM. */
    private static final Set<String> STOP_SIGNALS = Set.of("2", "3", "9", TERM);

    /** The names of Linux's signals 1 to 31. */
    private static final List<String> NAMES =
            List.of(("HUP INT QUIT ILL TRAP ABRT BUS FPE KILL USR1 SEGV USR2 PIPE ALRM TERM"
                            + " STKFLT CHLD CONT STOP TSTP TTIN TTOU URG XCPU XFSZ VTALRM PROF WINCH IO PWR SYS")
                    .split(" "));

    private static final Pattern REAL_TIME = Pattern.compile("RT(MIN|MAX)([+-]\\d{1,2})?");
    private static final int RTMIN = 34;
    private static final int RTMAX = 64;

    /** An engine that shuts down has its own grace period, and then needs time to kill the remaining containers. */
    private static final Duration ENGINE_SHUTDOWN_MARGIN = Duration.ofSeconds(30);

    private final TaskDescription task;
    private final Map<String, Instant> lastBySignal = new ConcurrentHashMap<>();
    private volatile String stopSignal;

    StopSignals(TaskDescription task) {
        this.task = task;
        stopSignal = number(task.container().stopSignal());
    }

    /** The container's stop signal can come from its image. */
    void inspected(ContainerSnapshot container) {
        stopSignal = number(container.stopSignal());
    }

    void record(String signalNumber) {
        lastBySignal.put(signalNumber, Instant.now());
    }

    /** Reads the signals from before this daemon run. An engine that shuts down sends signals, and loses those events. */
    void recover(PastEvents events, ContainerSnapshot ended) {
        events.of(ended).ifPresentOrElse(this::recordAll, () -> {
            if (events.mayHaveBeenSignaled(ended) || !events.engineRanAfter(ended)) {
                lastBySignal.put(TERM, ended.endedAt());
            }
        });
    }

    /** A signal was not the cause if the program ran much longer than its grace period afterwards. */
    boolean causedExit(Instant endedAt) {
        Duration window = task.container().stopGracePeriod().plus(ENGINE_SHUTDOWN_MARGIN);
        return Stream.concat(STOP_SIGNALS.stream(), Stream.of(stopSignal))
                .flatMap(signal -> Stream.ofNullable(lastBySignal.get(signal)))
                .anyMatch(time -> Duration.between(time, endedAt).compareTo(window) < 0);
    }

    /** The engine's events have only the number of a signal. */
    private static String number(String signal) {
        String name = signal.toUpperCase(Locale.ROOT).replaceFirst("^SIG", "");
        Matcher realTime = REAL_TIME.matcher(name);
        if (realTime.matches()) {
            int offset = realTime.group(2) == null ? 0 : Integer.parseInt(realTime.group(2));
            return Integer.toString((realTime.group(1).equals("MIN") ? RTMIN : RTMAX) + offset);
        }
        return NAMES.contains(name) ? Integer.toString(NAMES.indexOf(name) + 1) : name;
    }

    private void recordAll(List<Event> events) {
        events.stream()
                .filter(event -> "kill".equals(event.getAction()))
                .forEach(event -> lastBySignal.put(
                        event.getActor().getAttributes().getOrDefault("signal", TERM),
                        Instant.ofEpochSecond(event.getTime())));
    }
}
