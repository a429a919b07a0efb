package org.skep.api.command;

import picocli.CommandLine.Model.CommandSpec;

/**
 * A command or a picocli mixin that checks its arguments after they are parsed. The shell calls {@link #validate} before
 * {@link ShellCommand#run}, and also for the {@code --check} of a batch file.
 */
public interface Validatable {

    /**
     * Checks what the parser cannot check, such as combinations of flags. Must not use the swarm, files or input.
     *
     * @throws picocli.CommandLine.ParameterException for a usage error
     * @throws org.skep.api.SkepException for any other error
     */
    void validate();

    /** Validates a parsed command, and then its mixins. */
    static void validateAll(CommandSpec command) {
        if (command.userObject() instanceof Validatable arguments) {
            arguments.validate();
        }
        command.mixins().values().forEach(Validatable::validateAll);
    }
}
