package org.skep.shell.commands.log;

import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ServiceScope;
import org.skep.api.ErrorCodes;
import org.skep.api.SkepException;
import org.skep.api.command.CommandName;
import org.skep.api.command.Outcome;
import org.skep.api.command.Session;
import org.skep.api.command.ShellCommand;
import org.skep.api.command.StackScoped;
import org.skep.control.Control;
import org.skep.control.LeaderStub;
import org.skep.control.access.Needs;
import org.skep.control.access.Permission;
import org.skep.protocol.control.LogPruneResult;
import org.skep.shell.commands.completion.ServiceNames;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** {@code service prune-logs}: deletes the archived logs of a service on all nodes. */
@Component(service = ShellCommand.class, scope = ServiceScope.PROTOTYPE)
@CommandName("service prune-logs")
@Needs(Permission.MANAGE_SERVICES)
@StackScoped
@Command(name = "prune-logs", description = "Delete the archived logs of a service's removed tasks on all nodes")
public final class ServicePruneLogs implements ShellCommand {

    /** How long to wait for removed tasks. A node archives a task's log only after the task has stopped. */
    private static final Duration STOP_TIMEOUT = Duration.ofMinutes(1);

    private static final long POLL_MILLIS = 500;

    @Parameters(
            paramLabel = "SERVICE",
            description = "Service name or ID, also of a removed service",
            completionCandidates = ServiceNames.class)
    private String service;

    private final Function<String, LogPruneResult> prune;
    private final InstantSource clock;

    @Activate
    public ServicePruneLogs(@Reference Control control) {
        this(
                reference -> control.leader().call(leader -> leader.pruneLogs(LeaderStub.reference(reference))),
                InstantSource.system());
    }

    ServicePruneLogs(Function<String, LogPruneResult> prune, InstantSource clock) {
        this.prune = prune;
        this.clock = clock;
    }

    @Override
    public Outcome run(Session session) throws InterruptedException {
        Instant deadline = clock.instant().plus(STOP_TIMEOUT);
        LogPruneResult result = prune.apply(service);
        int deleted = result.getDeleted();
        while (result.getStoppingTasks() > 0 && clock.instant().isBefore(deadline)) {
            Thread.sleep(POLL_MILLIS);
            result = pruneAgain();
            deleted += result.getDeleted();
        }
        List<String> errors = new ArrayList<>(result.getErrorsList());
        if (result.getStoppingTasks() > 0) {
            errors.add("removed tasks that are still stopping: " + result.getStoppingTasks());
        }
        if (!errors.isEmpty()) {
            throw SkepException.state(
                    "LOGS_REMAIN",
                    "cannot delete all archived logs of service " + service + " (" + deleted + " deleted): "
                            + String.join("; ", errors),
                    "check \"node ls\", and run the command again");
        }
        if (result.getRemainingTasks() > 0) {
            session.err()
                    .println("warning: tasks that are not removed keep their logs: " + result.getRemainingTasks()
                            + "; \"service ps " + service + "\" lists these tasks");
        }
        return Outcome.text("Archived logs deleted: " + deleted);
    }

    /** The last task of a removed service may leave no log. */
    private LogPruneResult pruneAgain() {
        try {
            return prune.apply(service);
        } catch (SkepException e) {
            if (!e.code().equals(ErrorCodes.NOT_FOUND)) {
                throw e;
            }
            return LogPruneResult.getDefaultInstance();
        }
    }
}
