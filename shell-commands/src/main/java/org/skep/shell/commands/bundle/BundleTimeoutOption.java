package org.skep.shell.commands.bundle;

import java.time.Duration;
import org.skep.api.command.Recorded;
import org.skep.api.command.TimeoutConverter;
import org.skep.plugins.Plugins;
import picocli.CommandLine.Option;

/** Mixin for {@code --timeout} of the commands that start or stop a bundle. */
public final class BundleTimeoutOption {

    @Recorded
    @Option(
            names = "--timeout",
            paramLabel = "DURATION",
            description = "Interrupt the bundle's code after this time, and fail (default 30s)",
            converter = TimeoutConverter.class)
    private Duration timeout = Plugins.START_TIMEOUT;

    Duration value() {
        return timeout;
    }
}
