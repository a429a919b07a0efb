package org.skep.compose.projects.commands;

import java.time.Duration;
import java.util.Optional;
import org.skep.api.command.Recorded;
import picocli.CommandLine.Option;

/** The {@code --timeout} option of commands that stop containers. */
public final class StopTimeoutOption {

    @Recorded
    @Option(
            names = {"-t", "--timeout"},
            paramLabel = "SECONDS",
            description = "Seconds to wait before killing the containers (default: the service's stop_grace_period)")
    private int seconds = -1;

    /** Returns the timeout, or empty if the option is not set. */
    Optional<Duration> timeout() {
        return seconds >= 0 ? Optional.of(Duration.ofSeconds(seconds)) : Optional.empty();
    }
}
