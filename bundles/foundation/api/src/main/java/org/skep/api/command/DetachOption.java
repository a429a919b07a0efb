package org.skep.api.command;

import picocli.CommandLine.Option;

/** The flags {@code --detach} and {@code --wait} of commands that wait by default. Add them with picocli's {@code @Mixin}. */
public final class DetachOption {

    @Option(
            names = {"-d", "--detach"},
            description = "Exit immediately instead of waiting for the result")
    private boolean detach;

    /** Lets a script pass the same flag to all commands, including those that do not wait by default. */
    @Option(names = "--wait", description = "Wait for the result (default)")
    private boolean wait;

    /** Whether the command must not wait. {@code --wait} overrides {@code --detach}. */
    public boolean isSet() {
        return detach && !wait;
    }
}
