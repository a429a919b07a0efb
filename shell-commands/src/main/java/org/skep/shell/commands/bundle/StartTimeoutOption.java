package org.skep.shell.commands.bundle;

import java.time.Duration;
import org.skep.plugins.Plugins;
import org.skep.shell.commands.plugin.PositiveDuration;
import picocli.CommandLine.Option;

/** Mixin for {@code --timeout} of the commands that start a new version of a bundle. */
public final class StartTimeoutOption {

    @Option(
            names = "--timeout",
            paramLabel = "DURATION",
            description = "Maximum time to wait for the start, after which the change is undone (default 30s)",
            converter = PositiveDuration.class)
    private Duration timeout = Plugins.START_TIMEOUT;

    Duration value() {
        return timeout;
    }
}
