package org.skep.api.stack;

import java.util.List;
import java.util.Map;
import java.util.Set;
import org.skep.api.command.Column;
import org.skep.api.command.ListOptions;
import org.skep.api.command.Outcome;
import org.skep.api.command.Session;
import org.skep.api.command.TimeoutOption;

/**
 * A place other than the client from which stacks are deployed, such as a Git repository. Register an implementation as
 * a service. The {@code stack} commands call the methods on the user's thread, on any manager.
 */
public interface StackSource {
    /** {@code stack restore} recreates a missing resource of this kind that has the name of the stack. */
    String RESOURCE_KIND = "source";

    /**
     * A flag of {@code stack deploy} that takes a value.
     *
     * @param name such as {@code --git}
     * @param valueName the placeholder in the help text
     */
    record Flag(String name, String valueName, String help) {}

    /**
     * A {@code stack deploy} command that has the source's first flag.
     *
     * @param values the values of the source's flags that the user has set, by flag name
     * @param deployFlags the command's other flags, for {@link StackDeployer#deploy}
     * @param timeout limits the wait for the deploy
     */
    record Request(
            String stack,
            Map<String, String> values,
            List<String> deployFlags,
            boolean detach,
            boolean quiet,
            TimeoutOption timeout) {
        public Request {
            values = Map.copyOf(values);
            deployFlags = List.copyOf(deployFlags);
        }

        /** Creates a request without a timeout. */
        public Request(
                String stack, Map<String, String> values, List<String> deployFlags, boolean detach, boolean quiet) {
            this(stack, values, deployFlags, detach, quiet, new TimeoutOption());
        }
    }

    /**
     * The source's part of {@code stack ls}.
     *
     * @param stacks the source's stacks, including those that have no services yet
     * @param columns each column receives the name of any stack
     */
    record Listing(Set<String> stacks, List<Column<String>> columns) {
        public Listing {
            stacks = Set.copyOf(stacks);
            columns = List.copyOf(columns);
        }
    }

    /** Returns the flags, which must be the same for each call. The first flag selects the source. */
    List<Flag> flags();

    /** Runs in place of {@code stack deploy}. */
    Outcome deploy(Request request, Session session) throws InterruptedException;

    Listing list(ListOptions options) throws InterruptedException;

    /** Returns the stacks whose deploys have the rights of this user of the swarm, for {@code user rm}. */
    default List<String> stacksOf(String user) throws InterruptedException {
        return List.of();
    }

    /**
     * Prints the output of the stack's last deploy, for {@code stack logs --deploy}.
     *
     * @param follow whether to print further output until the thread is interrupted
     * @return false if the stack is not from this source
     */
    boolean printDeployLog(String stack, boolean follow, Session session) throws InterruptedException;

    /**
     * Ends the deploys of a stack. Called by {@code stack rm} before the stack's objects are removed.
     *
     * @return false if the stack is not from this source
     */
    boolean remove(String stack, Session session) throws InterruptedException;
}
