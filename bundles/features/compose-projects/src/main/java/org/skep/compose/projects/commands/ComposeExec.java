package org.skep.compose.projects.commands;

import java.util.ArrayList;
import java.util.List;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ServiceScope;
import org.skep.api.command.CommandName;
import org.skep.api.command.OptionsFirst;
import org.skep.api.command.Outcome;
import org.skep.api.command.Recorded;
import org.skep.api.command.RunsProgram;
import org.skep.api.command.Session;
import org.skep.api.command.ShellCommand;
import org.skep.command.support.task.TaskExecRunner;
import org.skep.command.support.value.EnvConverter;
import org.skep.command.support.value.EnvVar;
import org.skep.command.support.value.UserConverter;
import org.skep.compose.projects.ProjectServices;
import org.skep.control.Control;
import org.skep.control.access.Needs;
import org.skep.control.access.Permission;
import org.skep.protocol.Service;
import org.skep.protocol.reach.ExecStart;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code compose exec}: runs a command in a service's container, with a TTY if the session has a terminal. */
@Component(service = ShellCommand.class, scope = ServiceScope.PROTOTYPE)
@CommandName("compose exec")
@Needs(Permission.EXEC)
@OptionsFirst
@RunsProgram
@Command(name = "exec", description = "Execute a command in a running container of a service")
public final class ComposeExec implements ShellCommand {

    @Mixin
    private ComposeProjectOptions project = new ComposeProjectOptions();

    @Recorded
    @Option(
            names = "--index",
            paramLabel = "N",
            description = "Index of the container if the service has several replicas (default 1)")
    private int index = 1;

    @Option(
            names = {"-T", "--no-tty"},
            description = "Do not allocate a pseudo-TTY")
    private boolean noTty;

    @Option(
            names = {"-i", "--interactive", "-t", "--tty"},
            hidden = true,
            description = "Ignored; this is the default if the session has a terminal")
    void interactive(boolean ignored) {
        // Accepted for compatibility with Docker Compose.
    }

    @Option(
            names = {"-e", "--env"},
            paramLabel = "KEY=VALUE",
            description = "Set environment variables",
            converter = EnvConverter.class)
    private List<EnvVar> env = new ArrayList<>();

    @Recorded
    @Option(
            names = {"-u", "--user"},
            paramLabel = "USER",
            description = "User name or UID, optionally with :GROUP or :GID (default: the container's user)",
            converter = UserConverter.class)
    private String user = "";

    @Recorded
    @Option(
            names = {"-w", "--workdir"},
            paramLabel = "DIR",
            description = "Working directory inside the container (default: the container's)")
    private String workdir = "";

    @Recorded
    @Parameters(index = "0", paramLabel = "SERVICE", description = "Service name from the Compose files")
    private String service;

    @Parameters(index = "1..*", arity = "1..*", paramLabel = "COMMAND", description = "The command and its arguments")
    private List<String> command;

    private final Control control;

    @Activate
    public ComposeExec(@Reference Control control) {
        this.control = control;
    }

    @Override
    public Outcome run(Session session) throws InterruptedException {
        Service found = new ProjectServices(control, project.name(session))
                .find(List.of(service))
                .get(0);
        boolean terminal = !noTty && session.screen().isPresent();
        boolean inputIsPiped = session.screen().isEmpty();
        return new TaskExecRunner(control, session)
                .run(ExecStart.newBuilder()
                        .setTaskId(found.getSpec().getAnnotations().getName() + "." + index)
                        .addAllCommand(command)
                        .addAllEnv(env.stream()
                                .map(variable -> variable.resolve(session::environment))
                                .toList())
                        .setUser(user)
                        .setWorkdir(workdir)
                        .setInput(terminal || inputIsPiped)
                        .setTerminal(terminal));
    }
}
