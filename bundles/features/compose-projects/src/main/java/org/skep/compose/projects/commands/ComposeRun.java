package org.skep.compose.projects.commands;

import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ReferencePolicyOption;
import org.osgi.service.component.annotations.ServiceScope;
import org.skep.api.command.CommandName;
import org.skep.api.command.OptionsFirst;
import org.skep.api.command.Outcome;
import org.skep.api.command.Recorded;
import org.skep.api.command.RunsProgram;
import org.skep.api.command.Session;
import org.skep.api.command.ShellCommand;
import org.skep.api.runtime.NodeImages;
import org.skep.command.support.stack.ExternalResourceCheck;
import org.skep.command.support.stack.ProjectProblems;
import org.skep.command.support.value.EnvConverter;
import org.skep.command.support.value.EnvVar;
import org.skep.command.support.value.UserConverter;
import org.skep.compose.Project;
import org.skep.compose.projects.OneOffRunner;
import org.skep.compose.projects.OneOffSpec;
import org.skep.compose.projects.ServiceSelection;
import org.skep.control.Control;
import org.skep.control.access.Needs;
import org.skep.control.access.Permission;
import org.skep.control.plugin.ServiceOptions;
import org.skep.shell.feature.Features;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code compose run}: runs a one-off command in a new container with the configuration of a service. */
@Component(service = ShellCommand.class, scope = ServiceScope.PROTOTYPE)
@CommandName("compose run")
@Needs(Permission.MANAGE_SERVICES)
@OptionsFirst
@RunsProgram
@Command(name = "run", description = "Run a one-off command on a service")
public final class ComposeRun implements ShellCommand {

    @Mixin
    private ComposeProjectOptions project = new ComposeProjectOptions();

    @Recorded
    @Option(names = "--name", paramLabel = "NAME", description = "Container name (default: generated)")
    private String name = "";

    @Recorded
    @Option(
            names = {"-v", "--volume"},
            paramLabel = "SOURCE:TARGET[:ro]",
            description = "Mount a project volume or a host path; repeatable")
    private List<String> volumes = new ArrayList<>();

    @Recorded
    @Option(
            names = {"-p", "--publish"},
            paramLabel = "[ADDRESS:]PORT:PORT",
            description = "Publish a port on this host; repeatable")
    private List<String> publishedPorts = new ArrayList<>();

    @Option(names = "--no-deps", description = "Do not start the service's dependencies")
    private boolean noDeps;

    @Option(names = "--no-recreate", description = "Do not recreate dependencies whose settings have changed")
    private boolean noRecreate;

    @Option(names = "--service-ports", description = "Publish the ports of the service")
    private boolean servicePorts;

    @Option(
            names = "--entrypoint",
            paramLabel = "PROGRAM",
            description = "Override the entrypoint, optionally with arguments; \"\" for none")
    private Optional<String> entrypoint = Optional.empty();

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
            description = "User name or UID, optionally with :GROUP or :GID (default: the service's user)",
            converter = UserConverter.class)
    private String user = "";

    @Recorded
    @Option(
            names = {"-w", "--workdir"},
            paramLabel = "DIR",
            description = "Working directory inside the container (default: the service's)")
    private String workdir = "";

    @Option(
            names = {"-T", "--no-TTY"},
            description = "Do not allocate a pseudo-TTY")
    private boolean noTty;

    @Option(
            names = {"-d", "--detach"},
            description = "Run the container in the background and print its name")
    private boolean detach;

    @Option(names = "--rm", description = "Remove the container after it exits; implied without --detach")
    private boolean remove;

    @Option(
            names = {"-i", "--interactive", "-t", "--tty"},
            hidden = true,
            description = "Ignored; this is the default if the session has a terminal")
    void interactive(boolean ignored) {
        // Accepted for compatibility with Docker Compose.
    }

    @Recorded
    @Parameters(index = "0", paramLabel = "SERVICE", description = "Service name from the Compose files")
    private String service;

    @Parameters(
            index = "1..*",
            paramLabel = "COMMAND",
            description = "The command and its arguments (default: the service's)")
    private List<String> command = List.of();

    private final Control control;
    private final ServiceOptions serviceOptions;
    private final List<NodeImages> imageEngines;
    private final Features features;
    private final InstantSource clock;

    @Activate
    public ComposeRun(
            @Reference Control control,
            @Reference ServiceOptions serviceOptions,
            @Reference(policyOption = ReferencePolicyOption.GREEDY) List<NodeImages> imageEngines,
            @Reference Features features) {
        this(control, serviceOptions, imageEngines, features, InstantSource.system());
    }

    ComposeRun(
            Control control,
            ServiceOptions serviceOptions,
            List<NodeImages> imageEngines,
            Features features,
            InstantSource clock) {
        this.control = control;
        this.serviceOptions = serviceOptions;
        this.imageEngines = imageEngines;
        this.features = features;
        this.clock = clock;
    }

    @Override
    public Outcome run(Session session) throws InterruptedException {
        Project loaded = project.read(session, List.of(service), serviceOptions.all());
        Optional<Outcome> failure = ProjectProblems.report(loaded.problems(), session)
                .or(() -> ExternalResourceCheck.check(
                        new ServiceSelection(List.of(service), noDeps).applyTo(loaded), control));
        if (failure.isPresent()) {
            return failure.get();
        }
        OneOffSpec oneOff = new OneOffSpec(
                name,
                command,
                entrypoint,
                env.stream()
                        .map(variable -> variable.resolve(session::environment))
                        .toList(),
                user,
                workdir,
                volumes,
                publishedPorts,
                servicePorts,
                !noTty && session.screen().isPresent(),
                detach,
                remove);
        return new OneOffRunner(loaded, control, imageEngines, features, clock, session)
                .run(new ServiceSelection(List.of(service), noDeps).applyTo(loaded), service, oneOff, noRecreate);
    }
}
