package org.skep.command.support.service;

import org.skep.api.command.DetachOption;
import org.skep.api.command.Outcome;
import org.skep.api.command.Session;
import org.skep.api.command.TimeoutOption;
import org.skep.command.support.progress.ServiceConvergence;
import org.skep.control.status.Goal;
import org.skep.protocol.Names;
import org.skep.protocol.Service;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Mixin for the flags of commands that wait for a service to converge. */
public final class WaitOptions {

    @Mixin
    private DetachOption detach = new DetachOption();

    @Mixin
    private TimeoutOption timeout = new TimeoutOption();

    @Option(
            names = {"-q", "--quiet"},
            description = "Suppress progress output")
    private boolean quiet;

    /** Waits for a change to take effect. */
    public interface WaitAction {
        void await(boolean quiet) throws InterruptedException;
    }

    public boolean detach() {
        return detach.isSet();
    }

    public boolean quiet() {
        return quiet;
    }

    public TimeoutOption timeout() {
        return timeout;
    }

    /**
     * Prints the message, then waits unless {@code --detach} is set.
     *
     * @param noun {@code service} or {@code stack}
     */
    public Outcome printAndWait(Session session, String message, String noun, String name, WaitAction action)
            throws InterruptedException {
        if (detach.isSet()) {
            return Outcome.text(message);
        }
        session.out().println(message);
        session.out().flush();
        timeout.await(noun + " " + name, noun + " ps " + name, () -> action.await(quiet));
        return Outcome.done();
    }

    /** Prints the message, then waits for the service to converge unless {@code --detach} is set. */
    public Outcome printAndWait(String message, ServiceConvergence convergence, Service service, Goal goal)
            throws InterruptedException {
        return printAndWait(
                convergence.session(),
                message,
                "service",
                Names.of(service),
                quietly -> convergence.await(service, goal, quietly));
    }
}
