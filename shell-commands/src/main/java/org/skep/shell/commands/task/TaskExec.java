package org.skep.shell.commands.task;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ServiceScope;
import org.skep.api.ErrorCodes;
import org.skep.api.SkepException;
import org.skep.api.command.CommandName;
import org.skep.api.command.OptionsFirst;
import org.skep.api.command.Outcome;
import org.skep.api.command.Recorded;
import org.skep.api.command.RunsProgram;
import org.skep.api.command.Session;
import org.skep.api.command.ShellCommand;
import org.skep.api.command.StackScoped;
import org.skep.api.command.StandardInput;
import org.skep.command.support.task.TaskExecRunner;
import org.skep.command.support.value.EnvConverter;
import org.skep.command.support.value.EnvVar;
import org.skep.command.support.value.UserConverter;
import org.skep.control.Control;
import org.skep.control.access.Needs;
import org.skep.control.access.Permission;
import org.skep.protocol.Service;
import org.skep.protocol.TaskNames;
import org.skep.protocol.TaskState;
import org.skep.protocol.reach.ExecStart;
import org.skep.shell.commands.completion.RunningTasks;
import org.skep.shell.model.EnvFile;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code task exec}: runs a command in a task on any node, and returns its exit status. */
@Component(service = ShellCommand.class, scope = ServiceScope.PROTOTYPE)
@CommandName("task exec")
@Needs(Permission.EXEC)
@StackScoped
@OptionsFirst
@RunsProgram
@Command(name = "exec", description = "Execute a command in a running task")
@StandardInput(StandardInput.Kind.SCRIPT)
public final class TaskExec implements ShellCommand {

    @Option(
            names = {"-i", "--interactive"},
            description = "Send standard input to the command")
    private boolean interactive;

    @Option(
            names = {"-t", "--tty"},
            description = "Allocate a pseudo-terminal; with -i, attach it to your terminal")
    private boolean tty;

    @Option(
            names = {"-e", "--env"},
            paramLabel = "KEY=VALUE",
            description = "Set environment variables",
            converter = EnvConverter.class)
    private List<EnvVar> env = new ArrayList<>();

    @Option(names = "--env-file", paramLabel = "FILE", description = "Read in a file of environment variables")
    private List<String> envFiles = new ArrayList<>();

    @Recorded
    @Option(
            names = {"-u", "--user"},
            paramLabel = "USER",
            description = "User name or UID, optionally followed by :GROUP or :GID (default: the task's user)",
            converter = UserConverter.class)
    private String user = "";

    @Recorded
    @Option(
            names = {"-w", "--workdir"},
            paramLabel = "DIR",
            description = "Working directory (default: the task's working directory)")
    private String workdir = "";

    @Parameters(
            index = "0",
            paramLabel = "TASK",
            description = "Task name or ID, SERVICE.SLOT, or a service that has one running task",
            completionCandidates = RunningTasks.class)
    private String task;

    @Parameters(index = "1..*", arity = "1..*", paramLabel = "COMMAND", description = "The command and its arguments")
    private List<String> command;

    private final Control control;

    @Activate
    public TaskExec(@Reference Control control) {
        this.control = control;
    }

    @Override
    public Outcome run(Session session) throws InterruptedException {
        ExecStart.Builder start = ExecStart.newBuilder()
                .setTaskId(target())
                .addAllCommand(command)
                .addAllEnv(environment(session))
                .setUser(user)
                .setWorkdir(workdir)
                .setInput(interactive)
                .setTerminal(tty);
        return new TaskExecRunner(control, session).run(start);
    }

    /** Finds the service by its exact name, because a prefix of an ID stands for a task. */
    private Optional<Service> findService() {
        try {
            return Optional.of(control.services().get(task))
                    .filter(service ->
                            service.getSpec().getAnnotations().getName().equals(task));
        } catch (SkepException e) {
            if (e.code().equals(ErrorCodes.NOT_FOUND) || e.code().equals("AMBIGUOUS")) {
                return Optional.empty();
            }
            throw e;
        }
    }

    /**
     * Resolves the TASK argument. A service name resolves to the {@code SERVICE.SLOT} of the service's only running
     * task; any other reference is returned unchanged.
     */
    private String target() {
        Optional<Service> service = findService();
        if (service.isEmpty()) {
            return task;
        }
        // Include STARTING tasks, whose container may already be running while its first health check is pending.
        List<String> runningTaskNames = control.tasks().ofService(service.get().getId()).stream()
                .filter(candidate -> candidate.getDesiredState().getNumber() < TaskState.SHUTDOWN_VALUE)
                .filter(candidate -> candidate.getStatus().getState() == TaskState.RUNNING
                        || candidate.getStatus().getState() == TaskState.STARTING)
                .map(TaskNames::of)
                .distinct()
                .sorted()
                .toList();
        if (runningTaskNames.isEmpty()) {
            throw SkepException.state(
                    "TASK_NOT_RUNNING",
                    "service " + task + " has no running task",
                    "\"service ps " + task + "\" shows its tasks");
        }
        if (runningTaskNames.size() > 1) {
            throw SkepException.user(
                    "AMBIGUOUS",
                    "service " + task + " has " + runningTaskNames.size() + " running tasks",
                    "specify one task, such as " + runningTaskNames.get(0));
        }
        return runningTaskNames.get(0);
    }

    private List<String> environment(Session session) {
        List<String> variables = new ArrayList<>();
        for (String file : envFiles) {
            variables.addAll(EnvFile.parse(file, session.read(file, EnvFile.MAX_SIZE), session::environment));
        }
        env.forEach(variable -> variables.add(variable.resolve(session::environment)));
        return variables;
    }
}
