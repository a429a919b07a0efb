package org.skep.compose.projects.commands;

import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ReferencePolicyOption;
import org.osgi.service.component.annotations.ServiceScope;
import org.skep.api.SkepException;
import org.skep.api.command.CommandName;
import org.skep.api.command.Outcome;
import org.skep.api.command.Recorded;
import org.skep.api.command.SecondsConverter;
import org.skep.api.command.Session;
import org.skep.api.command.ShellCommand;
import org.skep.api.command.Validatable;
import org.skep.api.runtime.NodeContainers;
import org.skep.api.runtime.NodeImages;
import org.skep.command.support.service.ScaleArgument;
import org.skep.command.support.stack.ExternalResourceCheck;
import org.skep.command.support.stack.ProjectProblems;
import org.skep.command.support.stack.StackChanges;
import org.skep.compose.Project;
import org.skep.compose.projects.AttachedProject;
import org.skep.compose.projects.LocalContainers;
import org.skep.compose.projects.ProjectDeployer;
import org.skep.compose.projects.ProjectImages;
import org.skep.compose.projects.ProjectLauncher;
import org.skep.compose.projects.ProjectServices;
import org.skep.compose.projects.ServiceSelection;
import org.skep.control.Control;
import org.skep.control.access.Needs;
import org.skep.control.access.Permission;
import org.skep.control.plugin.ServiceOptions;
import org.skep.rules.OnDemandJobs;
import org.skep.shell.feature.Features;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code compose up}: runs a project on this node and, unless detached, streams its logs. */
@Component(service = ShellCommand.class, scope = ServiceScope.PROTOTYPE)
@CommandName("compose up")
@Needs(Permission.MANAGE_SERVICES)
@Command(name = "up", description = "Create and start the services of a project on this node")
public final class ComposeUp implements ShellCommand, Validatable {

    @Mixin
    private ComposeProjectOptions project = new ComposeProjectOptions();

    @Option(
            names = {"-d", "--detach"},
            description = "Run the containers in the background, and return once they are running")
    private boolean detach;

    @Option(names = "--wait", description = "Like --detach, but also wait for the containers to be healthy")
    private boolean waitForHealth;

    @Recorded
    @Option(
            names = "--wait-timeout",
            paramLabel = "SECONDS",
            converter = SecondsConverter.class,
            description = "With --detach or --wait, fail after this time; the services are not stopped")
    private double waitTimeoutSeconds;

    @Option(names = "--build", description = "Build images even if they exist")
    private boolean build;

    @Option(names = "--no-build", description = "Do not build images, even if they are missing")
    private boolean noBuild;

    @Option(
            names = "--pull",
            paramLabel = "WHEN",
            description =
                    "When to pull images: ${COMPLETION-CANDIDATES} (default: the service's pull_policy, or missing)")
    private ProjectImages.PullPolicy pull;

    @Option(names = "--force-recreate", description = "Recreate containers even if nothing has changed")
    private boolean forceRecreate;

    @Option(
            names = {"-V", "--renew-anon-volumes"},
            description = "Recreate containers with new anonymous volumes")
    private boolean renewVolumes;

    @Option(names = "--start-empty", description = "Let a mount with data switch to a new, empty volume or path")
    private boolean startEmpty;

    @Option(names = "--no-deps", description = "Do not start the services' dependencies")
    private boolean noDeps;

    @Option(names = "--remove-orphans", description = "Remove services that are no longer in the Compose files")
    private boolean removeOrphans;

    @Recorded
    @Option(
            names = "--scale",
            paramLabel = "SERVICE=REPLICAS",
            description = "Set the number of replicas of a service; repeatable",
            converter = ScaleArgument.Converter.class)
    private List<ScaleArgument> scales = List.of();

    @Option(names = "--no-log-prefix", description = "Do not prefix log lines with the container name")
    private boolean noLogPrefix;

    @Option(names = "--abort-on-container-exit", description = "Stop all containers when any container exits")
    private boolean abortOnExit;

    @Recorded
    @Option(
            names = "--exit-code-from",
            paramLabel = "SERVICE",
            description = "Return the exit code of this service; implies --abort-on-container-exit")
    private String exitCodeFrom = "";

    @Option(
            names = {"-y", "--yes"},
            hidden = true,
            description = "Ignored; this command never prompts")
    void yes(boolean ignored) {
        // Accepted for compatibility with Docker Compose.
    }

    @Option(names = "--dry-run", description = "Show the changes without applying them")
    private boolean dryRun;

    @Recorded
    @Parameters(paramLabel = "SERVICE", description = "Services to start, along with their dependencies (default: all)")
    private List<String> services = List.of();

    private final Control control;
    private final ServiceOptions serviceOptions;
    private final List<NodeImages> imageEngines;
    private final Features features;
    private final List<NodeContainers> containerEngines;
    private final InstantSource clock;

    @Activate
    public ComposeUp(
            @Reference Control control,
            @Reference ServiceOptions serviceOptions,
            @Reference(policyOption = ReferencePolicyOption.GREEDY) List<NodeImages> imageEngines,
            @Reference Features features,
            @Reference(policyOption = ReferencePolicyOption.GREEDY) List<NodeContainers> containerEngines) {
        this(control, serviceOptions, imageEngines, features, containerEngines, InstantSource.system());
    }

    ComposeUp(
            Control control,
            ServiceOptions serviceOptions,
            List<NodeImages> imageEngines,
            Features features,
            List<NodeContainers> containerEngines,
            InstantSource clock) {
        this.control = control;
        this.serviceOptions = serviceOptions;
        this.imageEngines = imageEngines;
        this.features = features;
        this.containerEngines = containerEngines;
        this.clock = clock;
    }

    @Override
    public void validate() {
        if (removeOrphans && !services.isEmpty()) {
            throw SkepException.user(
                    "ARGUMENTS_INVALID",
                    "--remove-orphans cannot be combined with service names",
                    "leave out the service names");
        }
        if (build && noBuild) {
            throw SkepException.user(
                    "ARGUMENTS_INVALID", "--build and --no-build cannot be combined", "use only one of them");
        }
        if ((detach || waitForHealth) && (abortOnExit || !exitCodeFrom.isEmpty())) {
            throw SkepException.user(
                    "ARGUMENTS_INVALID",
                    "--detach and --wait cannot be combined with --abort-on-container-exit or --exit-code-from",
                    "leave out --detach and --wait to get the exit code");
        }
    }

    @Override
    public Outcome run(Session session) throws InterruptedException {
        Project loaded = project.read(session, services, serviceOptions.all());
        Optional<Outcome> failure = ProjectProblems.report(loaded.problems(), session)
                .or(() -> ExternalResourceCheck.check(new ServiceSelection(services, noDeps).applyTo(loaded), control));
        if (failure.isPresent()) {
            return failure.get();
        }
        if (!exitCodeFrom.isEmpty() && !loaded.services().containsKey(exitCodeFrom)) {
            throw ServiceSelection.unknownService(exitCodeFrom, loaded);
        }
        Project selected = ServiceSelection.scale(new ServiceSelection(services, noDeps).applyTo(loaded), scales);
        rejectOnDemandJobs(selected);
        if (!exitCodeFrom.isEmpty() && !selected.services().containsKey(exitCodeFrom)) {
            throw SkepException.user(
                    "ARGUMENTS_INVALID",
                    "--exit-code-from names " + exitCodeFrom + ", which this command does not start",
                    "add " + exitCodeFrom + " to the services on the command line");
        }
        // As in Docker Compose, the dependencies of named services keep their anonymous volumes.
        Set<String> named = services.isEmpty() ? selected.services().keySet() : Set.copyOf(services);
        ProjectLauncher launcher = new ProjectLauncher(
                new ProjectDeployer(loaded, control, imageEngines, features, clock, session),
                new ProjectLauncher.Options(
                        Optional.ofNullable(build ? ProjectImages.PullPolicy.BUILD : pull),
                        noBuild,
                        forceRecreate,
                        renewVolumes ? named : Set.of(),
                        removeOrphans,
                        startEmpty));
        if (dryRun) {
            return StackChanges.diffOutcome(launcher.dryRun(selected));
        }
        if (!detach && !waitForHealth) {
            return launcher.upAttached(selected, new AttachedProject.Options(!noLogPrefix, abortOnExit, exitCodeFrom));
        }
        Set<String> serviceIds = launcher.upDetached(
                selected,
                waitForHealth,
                waitTimeoutSeconds > 0
                        ? Optional.of(Duration.ofMillis(Math.round(waitTimeoutSeconds * 1000)))
                        : Optional.empty());
        if (waitForHealth) {
            new LocalContainers(new ProjectServices(control, loaded.name()), containerEngines)
                    .requireHealthy(serviceIds);
        }
        return Outcome.done();
    }

    /** A project has only replicated services, so a scheduled job would run at once instead of at its due times. */
    private static void rejectOnDemandJobs(Project selected) {
        selected.services().forEach((name, service) -> {
            if (OnDemandJobs.isOnDemand(service.spec())) {
                throw SkepException.user(
                        "ARGUMENTS_INVALID",
                        "service " + name + " is a scheduled or on-demand job, which compose up cannot start",
                        "use \"stack deploy\", or give the service a profile and use \"compose run " + name + "\"");
            }
        });
    }
}
