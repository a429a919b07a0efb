package org.skep.api.testing;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import org.skep.api.runtime.HealthCheck;

/**
 * The behavior of a test task, which both a shell and a fake can perform. The task prints {@code stdout}, then
 * {@code stderr}, then copies its input if it is {@code echoing}. It then exits with {@code exit}, or runs until it is
 * stopped.
 *
 * @param stdout lines, in which {@code $NAME} is replaced from the environment
 * @param stderr lines, like {@code stdout}
 * @param exit the exit code; empty for a task that runs until it is stopped
 * @param ignoresStop whether the task ignores its stop signal
 * @param health the result of its health check; empty for no check
 */
public record Workload(
        List<String> stdout,
        List<String> stderr,
        boolean echoing,
        OptionalInt exit,
        boolean ignoresStop,
        Optional<Boolean> health) {

    /** The stop grace period in the contract tests. */
    public static final Duration GRACE = Duration.ofSeconds(1);

    public Workload {
        stdout = List.copyOf(stdout);
        stderr = List.copyOf(stderr);
    }

    public static Workload running() {
        return new Workload(List.of(), List.of(), false, OptionalInt.empty(), false, Optional.empty());
    }

    public static Workload exiting(int code) {
        return new Workload(List.of(), List.of(), false, OptionalInt.of(code), false, Optional.empty());
    }

    public Workload printing(String... lines) {
        return new Workload(List.of(lines), stderr, echoing, exit, ignoresStop, health);
    }

    public Workload printingToStderr(String... lines) {
        return new Workload(stdout, List.of(lines), echoing, exit, ignoresStop, health);
    }

    public Workload echoingInput() {
        return new Workload(stdout, stderr, true, exit, ignoresStop, health);
    }

    public Workload ignoringStop() {
        return new Workload(stdout, stderr, echoing, exit, true, health);
    }

    public Workload healthy(boolean value) {
        return new Workload(stdout, stderr, echoing, exit, ignoresStop, Optional.of(value));
    }

    /** Returns the matching health check, with short intervals. */
    public Optional<HealthCheck> healthCheck() {
        return health.map(healthy -> new HealthCheck(
                List.of("CMD-SHELL", healthy ? "exit 0" : "exit 1"),
                Duration.ofMillis(100),
                Duration.ofSeconds(30),
                2,
                Duration.ZERO,
                Duration.ZERO));
    }

    /** Returns the workload as a POSIX shell script. */
    public String script() {
        StringBuilder script = new StringBuilder();
        if (ignoresStop) {
            script.append("trap '' TERM INT\n");
        } else {
            script.append("trap 'exit 143' TERM\n");
        }
        stdout.forEach(line -> script.append("echo \"").append(line).append("\"\n"));
        stderr.forEach(line -> script.append("echo \"").append(line).append("\" >&2\n"));
        if (echoing) {
            script.append("cat\n");
        }
        exit.ifPresentOrElse(
                code -> script.append("exit ").append(code).append('\n'),
                // Sleep briefly, because a shell runs its trap only between commands.
                () -> script.append("while :; do sleep 0.1; done\n"));
        return script.toString();
    }
}
