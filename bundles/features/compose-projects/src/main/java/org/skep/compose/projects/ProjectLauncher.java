package org.skep.compose.projects;

import java.time.Duration;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.skep.api.command.Outcome;
import org.skep.command.support.progress.DataNotice;
import org.skep.command.support.progress.StackConvergence;
import org.skep.command.support.stack.StackSpecs;
import org.skep.compose.Project;
import org.skep.compose.Service;
import org.skep.control.DataChanges;
import org.skep.control.status.DeploymentTracker;
import org.skep.control.status.Goal;
import org.skep.protocol.Names;
import org.skep.protocol.stack.StackChange;
import org.skep.protocol.stack.StackSpec;

/** Deploys and starts a project on this node, for {@code compose up}. */
public record ProjectLauncher(ProjectDeployer deployer, Options options) {

    /**
     * @param pullPolicy overrides the {@code pull_policy} of the services
     * @param renewed the services whose containers are recreated with new anonymous volumes
     */
    public record Options(
            Optional<ProjectImages.PullPolicy> pullPolicy,
            boolean noBuild,
            boolean forceRecreate,
            Set<String> renewed,
            boolean removeOrphans,
            boolean startEmpty) {}

    /** Returns the changes that a deploy would make, from a dry run on the manager. Pulls and builds no images. */
    public List<StackChange> dryRun(Project project) throws InterruptedException {
        StackSpec spec = toStackSpec(deployer.prepareDryRun(project));
        return deployer.control()
                .stacks()
                .dryRun(project.name(), deployer.withDeclaredServices(spec), options.removeOrphans());
    }

    /**
     * Starts the services, and waits until they are running.
     *
     * @param requireHealthy whether the containers must also pass their health checks
     * @return the IDs of the services
     */
    public Set<String> upDetached(Project project, boolean requireHealthy, Optional<Duration> timeout)
            throws InterruptedException {
        Project prepared = prepare(project);
        DataNotice data = dataNotice(project);
        List<StackChange> changes = deploy(prepared);
        Instant deadline = timeout.map(deployer.clock().instant()::plus).orElse(Instant.MAX);
        Map<String, Goal> goals = deployer.start(changes, options.forceRecreate());
        DeploymentTracker.Options waitOptions = new DeploymentTracker.Options(requireHealthy, deadline);
        boolean quiet = false;
        return data.printAfter(() -> {
            new StackConvergence(deployer.control(), deployer.clock(), deployer.session(), waitOptions)
                    .await(project.name(), goals, quiet);
            return goals.keySet();
        });
    }

    /** Starts the services, streams their logs until the services exit, and returns the command's exit status. */
    public Outcome upAttached(Project project, AttachedProject.Options attachOptions) throws InterruptedException {
        Project prepared = prepare(project);
        DataNotice data = dataNotice(project);
        Instant startTime = deployer.clock().instant();
        List<StackChange> changes = deploy(prepared);
        return new AttachedProject(deployer, project.name(), changes, startTime, attachOptions)
                .run(options.forceRecreate(), data);
    }

    private DataNotice dataNotice(Project project) {
        return new DataNotice(deployer.session(), List.of(DataChanges.ofStack(deployer.control(), project.name())));
    }

    private Project prepare(Project project) throws InterruptedException {
        Map<String, Service> services = new LinkedHashMap<>(project.services());
        if (options.noBuild()) {
            services.replaceAll((name, service) -> service.withoutBuild());
        }
        return deployer.prepare(project.withServices(services), options.pullPolicy());
    }

    private List<StackChange> deploy(Project prepared) throws InterruptedException {
        return deployer.deploy(prepared.name(), toStackSpec(prepared), options.removeOrphans());
    }

    private StackSpec toStackSpec(Project prepared) throws InterruptedException {
        Project project = deployer.retainVolumes(prepared, options.renewed());
        ProjectOwnership stack = ProjectOwnership.of(deployer.control(), project.name());
        if (!options.removeOrphans()) {
            ProjectServices.warnAboutOrphans(
                    ProjectServices.orphans(deployer.loaded(), stack.own()), deployer.session());
        }
        return StackSpecs.of(project, StackSpecs.services(project)).toBuilder()
                .addAllKeptServices(stack.others().stream().map(Names::of).toList())
                .setStartEmpty(options.startEmpty())
                .build();
    }
}
