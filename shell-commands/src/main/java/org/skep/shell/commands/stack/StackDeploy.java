package org.skep.shell.commands.stack;

import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ReferencePolicy;
import org.osgi.service.component.annotations.ReferencePolicyOption;
import org.osgi.service.component.annotations.ServiceScope;
import org.skep.api.ErrorCodes;
import org.skep.api.SkepException;
import org.skep.api.command.CommandName;
import org.skep.api.command.Outcome;
import org.skep.api.command.Recorded;
import org.skep.api.command.Session;
import org.skep.api.command.ShellCommand;
import org.skep.api.command.StackScoped;
import org.skep.api.command.Validatable;
import org.skep.api.stack.StackSource;
import org.skep.command.support.completion.StackNames;
import org.skep.command.support.feature.BuildOverrides;
import org.skep.command.support.feature.DeployListener;
import org.skep.command.support.feature.ImageBuilder;
import org.skep.command.support.feature.SwarmBuilds;
import org.skep.command.support.progress.DataNotice;
import org.skep.command.support.service.Requesters;
import org.skep.command.support.service.WaitOptions;
import org.skep.command.support.stack.ArchiveReader;
import org.skep.command.support.stack.ExternalResourceCheck;
import org.skep.command.support.stack.ImageOptions;
import org.skep.command.support.stack.ProjectProblems;
import org.skep.command.support.stack.StackChanges;
import org.skep.command.support.stack.StackImages;
import org.skep.command.support.stack.StackSpecs;
import org.skep.compose.ArchivedFiles;
import org.skep.compose.ExtractedProject;
import org.skep.compose.Project;
import org.skep.control.Control;
import org.skep.control.DataChanges;
import org.skep.control.access.Needs;
import org.skep.control.access.Permission;
import org.skep.control.plugin.ServiceOptions;
import org.skep.protocol.ServiceSpec;
import org.skep.protocol.stack.StackChange;
import org.skep.protocol.stack.StackSpec;
import org.skep.shell.feature.Features;
import org.skep.shell.model.DynamicFlags;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code stack deploy}: creates or updates a stack atomically from its Compose files. */
@Component(service = ShellCommand.class, scope = ServiceScope.PROTOTYPE)
@CommandName({"stack deploy", "stack up"})
@Needs(Permission.MANAGE_SERVICES)
@StackScoped
@Command(name = "deploy", description = "Deploy a new stack or update an existing stack")
public final class StackDeploy implements ShellCommand, DynamicFlags, Validatable {

    private static final String BUILD_OPERATION = "stack deploy --build";

    @Parameters(
            index = "0",
            paramLabel = "STACK",
            description = "Name of the stack",
            completionCandidates = StackNames.class)
    private String stack;

    @Recorded
    @Parameters(
            index = "1",
            arity = "0..1",
            paramLabel = "DIRECTORY|-",
            description =
                    "Project directory, or - to read a Compose file or a project archive (\"tar c .\") from standard input")
    private String directory = "";

    @Mixin
    private StackFileOptions fileOptions = new StackFileOptions();

    @Mixin
    private ImageOptions imageOptions = new ImageOptions();

    @Mixin
    private WaitOptions waitOptions = new WaitOptions();

    @Option(names = "--build", description = "Build the images of the services, and store the images in the swarm")
    private boolean build;

    @Option(names = "--no-cache", description = "With --build, repeat every build step, even if nothing has changed")
    private boolean noCache;

    @Option(names = "--pull", description = "With --build, pull the base images, and build again if one has changed")
    private boolean pull;

    @Option(names = "--prune", description = "Remove objects that are no longer in the Compose files, except volumes")
    private boolean prune;

    @Option(names = "--start-empty", description = "Let a mount with data switch to a new, empty volume or path")
    private boolean startEmpty;

    @Option(
            names = "--rollback-on-failure",
            description = "If a service or a step fails, return the whole stack to its previous revision")
    private Boolean rollbackOnFailure;

    @Option(names = "--dry-run", description = "Show the changes without applying them")
    private boolean dryRun;

    @Option(names = ShellStackDeployer.BUILD_IF_NEEDED, hidden = true)
    private boolean buildIfNeeded;

    @Reference(policy = ReferencePolicy.DYNAMIC)
    private final List<StackSource> sources = new CopyOnWriteArrayList<>();

    @Reference(policy = ReferencePolicy.DYNAMIC)
    private final List<DeployListener> listeners = new CopyOnWriteArrayList<>();

    private final SourceFlags sourceFlags = new SourceFlags();

    private final Control control;
    private final ServiceOptions serviceOptions;
    private final Features features;
    private final List<SwarmBuilds> builds;
    private final InstantSource clock;

    @Activate
    public StackDeploy(
            @Reference Control control,
            @Reference ServiceOptions serviceOptions,
            @Reference Features features,
            @Reference(policyOption = ReferencePolicyOption.GREEDY) List<SwarmBuilds> builds) {
        this(control, serviceOptions, features, builds, InstantSource.system());
    }

    StackDeploy(
            Control control,
            ServiceOptions serviceOptions,
            Features features,
            List<SwarmBuilds> builds,
            InstantSource clock) {
        this.control = control;
        this.serviceOptions = serviceOptions;
        this.features = features;
        this.builds = builds;
        this.clock = clock;
    }

    @Spec
    void command(CommandSpec spec) {
        sourceFlags.declare(spec, sources, serviceOptions.disabled());
    }

    @Override
    public boolean hasCurrentFlags() {
        return sourceFlags.matches(sources, serviceOptions.disabled());
    }

    @Override
    public void validate() {
        sourceFlags.select(stack, directory, waitOptions);
    }

    @Override
    public Outcome run(Session session) throws InterruptedException {
        // A source stores the request without the leader's check of the stack.
        control.scope().require(stack);
        Optional<Outcome> delegated = sourceFlags.deploy(stack, directory, waitOptions, session);
        return delegated.isPresent() ? delegated.get() : deployFiles(session);
    }

    private void checkBuild() throws InterruptedException {
        control.hostAccess().buildImage(stack);
        features.require(ImageBuilder.class, BUILD_OPERATION);
    }

    private Outcome deployFiles(Session session) throws InterruptedException {
        if ((build || buildIfNeeded) && dryRun) {
            throw SkepException.user(
                    "INVALID_ARGUMENT", "--build cannot be combined with --dry-run", "a build stores images");
        }
        if (!build && !buildIfNeeded && (noCache || pull)) {
            throw SkepException.user("INVALID_ARGUMENT", "--no-cache and --pull require --build", "add --build");
        }
        if (build) {
            // Check before the archive is extracted, which can use much memory.
            checkBuild();
        }
        List<StackChange> changes;
        boolean rollsBack;
        DataNotice data;
        try (ExtractedProject archive = ExtractedProject.inMemory()) {
            ArchiveReader archiveReader = build || buildIfNeeded ? archive::extract : ArchivedFiles::read;
            Project loadedProject = fileOptions.read(session, stack, directory, serviceOptions.all(), archiveReader);
            Optional<Outcome> failure = ProjectProblems.report(loadedProject.problems(), session)
                    .or(() -> ExternalResourceCheck.check(loadedProject, control));
            if (failure.isPresent()) {
                return failure.get();
            }
            rollsBack = rollbackOnFailure != null ? rollbackOnFailure : loadedProject.rollbackOnFailure();
            if (buildIfNeeded
                    && !StackImages.buildable(loadedProject.services()).isEmpty()) {
                checkBuild();
                build = true;
            }
            data = DataNotice.of(session, dryRun || waitOptions.quiet(), () -> DataChanges.ofStack(control, stack));
            try (SwarmBuilds.Reservation _ = reserveImages(loadedProject)) {
                changes = deploy(
                        build
                                ? buildImages(loadedProject, archive, session)
                                : StackImages.keepBuiltImages(loadedProject, control),
                        rollsBack,
                        archive.commit().orElse(""),
                        session);
            }
        }
        if (dryRun) {
            StackChanges.printWarnings(changes, session);
            return StackChanges.diffOutcome(changes);
        }
        return data.printAfter(() -> StackChanges.printAndWait(
                stack,
                changes,
                waitOptions,
                session,
                quiet -> new ReleaseWaiter(control, clock, session, stack).await(changes, rollsBack, quiet)));
    }

    private List<StackChange> deploy(Project loaded, boolean rollsBack, String commit, Session session)
            throws InterruptedException {
        ProjectProblems.warnAboutBuilds(loaded, session);
        Project project = DefaultNetwork.omitIfUnsupported(loaded, control, session);
        List<ServiceSpec> services = imageOptions.resolveImages(StackSpecs.services(project), control, session);
        StackSpec spec =
                StackSpecs.of(project, StackImages.withSources(project.name(), services, control, builds)).toBuilder()
                        .setRollbackOnFailure(rollsBack)
                        .setStartEmpty(startEmpty)
                        .build();
        return dryRun
                ? control.stacks().dryRun(stack, spec, prune)
                : DeployListener.around(
                        listeners,
                        spec.getServicesList(),
                        session,
                        () -> control.stacks().deploy(stack, spec, prune, Requesters.of(session), commit));
    }

    private SwarmBuilds.Reservation reserveImages(Project project) throws InterruptedException {
        Set<String> repositories = StackImages.repositories(project, build);
        if (dryRun || builds.isEmpty() || repositories.isEmpty()) {
            return () -> {};
        }
        try {
            return builds.get(0).reserve(repositories);
        } catch (SkepException e) {
            if (build || !e.code().equals(ErrorCodes.CAPACITY_EXCEEDED)) {
                throw e;
            }
            // Full managers refuse the reservation, but must accept a deploy that makes room.
            return () -> {};
        }
    }

    private Project buildImages(Project project, ExtractedProject archive, Session session)
            throws InterruptedException {
        BuildOverrides overrides = new BuildOverrides(noCache, pull, Map.of());
        return StackImages.withBuiltImages(
                project,
                features.call(
                        ImageBuilder.class,
                        BUILD_OPERATION,
                        builder -> builder.buildAndStore(project, archive, overrides, session)));
    }
}
