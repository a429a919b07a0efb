package org.skep.shell.command;

import java.util.List;
import java.util.function.Function;
import org.skep.api.SkepException;
import org.skep.api.command.Role;
import picocli.CommandLine.Command;

/** A command that the shell can run, either provided by a bundle or built in. */
public interface CommandEntry {

    /** The command's name, followed by its aliases. */
    List<String> names();

    Role role();

    /** Whether users who are limited to stacks may run the command. */
    boolean stackScoped();

    /** Leases an instance for one invocation. */
    Lease open();

    default String name() {
        return names().get(0);
    }

    /** Returns the first line of the description. Further lines appear only in the command's own help. */
    default String summary() {
        try (Lease lease = open()) {
            Command annotation = lease.command().getClass().getAnnotation(Command.class);
            return annotation == null || annotation.description().length == 0
                    ? ""
                    : annotation.description()[0];
        } catch (SkepException e) {
            return "(not available)";
        }
    }

    /** Applies a function to the picocli model of the command. */
    default <T> T withModel(Function<CommandModel, T> action) {
        try (Lease lease = open()) {
            return action.apply(lease.model());
        }
    }

    /** A leased command instance. Closing the lease releases the instance. */
    record Lease(CommandModel model, Runnable release) implements AutoCloseable {

        /** The object that has the picocli annotations. */
        public Object command() {
            return model.command();
        }

        @Override
        public void close() {
            release.run();
        }
    }
}
