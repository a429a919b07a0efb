package org.skep.compose.projects.commands;

import java.time.Duration;
import java.util.Optional;
import org.skep.api.command.Recorded;
import org.skep.api.command.SecondsConverter;
import picocli.CommandLine.Option;

/** The {@code --timeout} option of commands that stop containers. */
public final class StopTimeoutOption {

    @Recorded
    @Option(
            names = {"-t", "--timeout"},
            paramLabel = "SECONDS",
            converter = SecondsConverter.class,
            description = "Seconds to wait before killing the containers (default: the service's stop_grace_period)")
    private double seconds = -1;

    /** Returns the timeout, or empty if the option is not set. */
    Optional<Duration> timeout() {
        return seconds >= 0 ? Optional.of(Duration.ofSeconds((long) Math.ceil(seconds))) : Optional.empty();
    }
}
