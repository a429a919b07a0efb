package org.skep.shell.command;

import java.util.List;
import java.util.concurrent.BlockingDeque;
import java.util.concurrent.LinkedBlockingDeque;
import java.util.function.Function;
import org.osgi.service.component.ComponentServiceObjects;
import org.skep.api.SkepException;
import org.skep.api.command.Role;
import org.skep.api.command.ShellCommand;
import org.skep.shell.model.DynamicFlags;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A command provided by a bundle. Instances are pooled, because building a picocli model takes ten times as long as
 * parsing a command line.
 */
final class PooledCommand implements CommandEntry, AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(PooledCommand.class);

    /**
     * The maximum number of pooled instances, which is enough for scripts that run in parallel. Further instances are
     * discarded after use.
     */
    private static final int MAX_IDLE = 16;

    private final List<String> names;
    private final Role role;
    private final boolean stackScoped;
    private final ComponentServiceObjects<ShellCommand> serviceObjects;
    private final Function<Class<?>, List<String>> candidates;
    private final BlockingDeque<CommandModel> idle = new LinkedBlockingDeque<>(MAX_IDLE);
    private volatile boolean closed;

    PooledCommand(
            List<String> names,
            Role role,
            boolean stackScoped,
            ComponentServiceObjects<ShellCommand> serviceObjects,
            Function<Class<?>, List<String>> candidates) {
        this.names = List.copyOf(names);
        this.role = role;
        this.stackScoped = stackScoped;
        this.serviceObjects = serviceObjects;
        this.candidates = candidates;
    }

    @Override
    public List<String> names() {
        return names;
    }

    @Override
    public Role role() {
        return role;
    }

    @Override
    public boolean stackScoped() {
        return stackScoped;
    }

    @Override
    public Lease open() {
        CommandModel model = idle.pollFirst();
        while (model != null && model.command() instanceof DynamicFlags command && !command.hasCurrentFlags()) {
            release(model.command());
            model = idle.pollFirst();
        }
        CommandModel leased = model == null ? createModel() : model;
        return new Lease(leased, () -> returnToPool(leased));
    }

    /** Releases idle instances when the service is unregistered. Running invocations continue; see {@link BundleCall}. */
    @Override
    public void close() {
        closed = true;
        for (CommandModel model = idle.pollFirst(); model != null; model = idle.pollFirst()) {
            release(model.command());
        }
    }

    private CommandModel createModel() {
        ShellCommand command = getService();
        try {
            return new CommandModel(name(), command, candidates);
        } catch (RuntimeException | Error e) {
            release(command);
            throw e;
        }
    }

    private void returnToPool(CommandModel model) {
        if (!model.isReusable() || !idle.offerFirst(model)) {
            release(model.command());
        }
        // If the service was unregistered meanwhile, release the instance that was just pooled.
        if (closed) {
            close();
        }
    }

    private ShellCommand getService() {
        ShellCommand command = null;
        try {
            command = serviceObjects.getService();
        } catch (IllegalStateException e) {
            LOG.debug("{} was unregistered", name(), e);
        }
        if (command == null) {
            throw unavailable(name());
        }
        return command;
    }

    static SkepException unavailable(String name) {
        return SkepException.state(
                "COMMAND_UNAVAILABLE",
                "the command '" + name + "' is not available at the moment",
                "its bundle is being updated or has a missing dependency: see 'bundle diag'");
    }

    private void release(Object command) {
        try {
            serviceObjects.ungetService((ShellCommand) command);
        } catch (IllegalStateException | IllegalArgumentException e) {
            LOG.debug("{} was unregistered while it was running", name(), e);
        }
    }
}
