package org.skep.api.command;

/**
 * A command of the Skep shell.
 *
 * <p>Register an implementation as a prototype-scoped Declarative Services component, and annotate the class with
 * picocli's {@code @Command}, {@link CommandName} and {@link Requires}. For each invocation, the shell sets the picocli
 * fields of an instance and calls {@link #run}. {@code @Command} describes only the last word of the
 * {@link CommandName}. Help, completion and validation are derived from the picocli annotations; {@link Validatable} adds further
 * checks.
 *
 * <p>An instance runs one invocation at a time, but may be reused for another user on another thread. Keep the state of
 * an invocation only in picocli fields, which are reset to the initial values. Inject the component's references
 * through the constructor.
 */
public interface ShellCommand {

    /**
     * Runs the command.
     *
     * @return the result to print, which also determines the exit status
     * @throws org.skep.api.SkepException to fail with a one-line message for the user
     * @throws InterruptedException if the user presses Ctrl-C or disconnects
     */
    Outcome run(Session session) throws InterruptedException;
}
