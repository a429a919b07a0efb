package org.skep.compose.projects;

import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.skep.api.ErrorCodes;
import org.skep.api.SkepException;
import org.skep.api.command.Session;
import org.skep.api.runtime.NodeImages;
import org.skep.command.support.feature.DeployListener;
import org.skep.command.support.progress.StackConvergence;
import org.skep.command.support.service.Requesters;
import org.skep.command.support.stack.DependencyGraph;
import org.skep.command.support.stack.ProjectEngine;
import org.skep.command.support.stack.ServiceStartStop;
import org.skep.command.support.stack.StackChanges;
import org.skep.compose.Declared;
import org.skep.compose.Project;
import org.skep.control.Control;
import org.skep.control.status.DeploymentTracker;
import org.skep.control.status.Goal;
import org.skep.protocol.Mount;
import org.skep.protocol.Service;
import org.skep.protocol.stack.StackChange;
import org.skep.protocol.stack.StackChange.Action;
import org.skep.protocol.stack.StackSpec;
import org.skep.shell.feature.Features;

/**
 * Deploys a project on this node.
 *
 * @param loaded the project with all services, including those that the command line does not select
 */
public record ProjectDeployer(
        Project loaded,
        Control control,
        List<NodeImages> imageEngines,
        Features features,
        InstantSource clock,
        Session session) {

    /**
     * Waits until the containers are running, without a deadline. As in Docker Compose, the containers do not have to
     * be healthy.
     */
    static final DeploymentTracker.Options UNTIL_RUNNING = new DeploymentTracker.Options(false, Instant.MAX);

    /**
     * Pulls or builds the images, and adapts the project to this node.
     *
     * @param policy overrides the {@code pull_policy} of the services
     */
    Project prepare(Project selected, Optional<ProjectImages.PullPolicy> policy) throws InterruptedException {
        check(selected);

        SingleNodeBinding node = localNode();
        ProjectImages images = new ProjectImages(ProjectEngine.of(imageEngines, control, session), features);
        images.ensurePresent(selected.services(), loaded.services(), policy);
        return node.bind(images.withImageIds(selected));
    }

    /** As {@link #prepare}, but does not pull or build images. */
    Project prepareDryRun(Project selected) throws InterruptedException {
        check(selected);
        return localNode()
                .bind(new ProjectImages(ProjectEngine.of(imageEngines, control, session), features)
                        .withImageIds(selected));
    }

    /** @param renewed the services whose containers get new anonymous volumes */
    Project retainVolumes(Project prepared, Set<String> renewed) throws InterruptedException {
        return new VolumeRetention(control, ProjectEngine.of(imageEngines, control, session))
                .applyTo(prepared, renewed);
    }

    private void check(Project selected) {
        ProjectOwnership.of(control, selected.name())
                .requireAvailable(selected.services().values().stream()
                        .map(service -> service.spec().getAnnotations().getName())
                        .toList());
        checkExternalVolumes(selected);
    }

    /**
     * Fails if a mounted external volume does not exist. Otherwise the mount would create an empty volume without the
     * expected data.
     */
    private void checkExternalVolumes(Project selected) {
        Set<String> mounted = selected.services().values().stream()
                .flatMap(service -> service.spec().getTask().getContainer().getMountsList().stream())
                .map(Mount::getSource)
                .collect(Collectors.toSet());
        List<String> externalNames = selected.volumes().values().stream()
                .filter(Declared::external)
                .map(volume -> volume.spec().getAnnotations().getName())
                .filter(name -> mounted.contains(name) && !name.contains("{{"))
                .toList();
        if (externalNames.isEmpty()) {
            return;
        }
        Set<String> existingNames = control.volumes().list().stream()
                .map(volume -> volume.getSpec().getAnnotations().getName())
                .collect(Collectors.toSet());
        externalNames.stream()
                .filter(name -> !existingNames.contains(name))
                .findFirst()
                .ifPresent(name -> {
                    throw SkepException.user(
                            ErrorCodes.NOT_FOUND,
                            "external volume " + name + " does not exist",
                            "create it with \"volume create " + name + "\"");
                });
    }

    /**
     * Returns the binding to this node. Call this before building images, so that the command fails early on a node
     * that is not in a swarm.
     */
    private SingleNodeBinding localNode() {
        return new SingleNodeBinding(control.nodes().get("self").getId());
    }

    /** The selected services may share their volumes with the project's other services. */
    StackSpec withDeclaredServices(StackSpec selected) {
        return selected.toBuilder()
                .addAllOtherDeclaredServices(loaded.services().values().stream()
                        .map(service -> service.spec().getAnnotations().getName())
                        .toList())
                .build();
    }

    List<StackChange> deploy(String name, StackSpec spec, boolean prune) throws InterruptedException {
        List<DeployListener> listeners =
                features.find(DeployListener.class).stream().toList();
        List<StackChange> changes = DeployListener.around(
                listeners,
                spec.getServicesList(),
                session,
                () -> control.stacks()
                        .deploy(
                                name,
                                withDeclaredServices(spec).toBuilder()
                                        .setKeepFailedTasks(true)
                                        .build(),
                                prune,
                                Requesters.of(session)));
        // Use standard error, because standard output is reserved for the output of a one-off command.
        StackChanges.printWarnings(changes, session);
        StackChanges.progressLines(changes).forEach(session.err()::println);
        session.err().flush();
        return changes;
    }

    /**
     * Starts the services that are stopped or have exited, for example after a reboot.
     *
     * @param forceRecreate whether to also recreate unchanged services
     * @return the goals to wait for
     */
    Map<String, Goal> start(List<StackChange> changes, boolean forceRecreate) {
        ServiceStartStop startStop = new ServiceStartStop(control, clock, session);
        List<Service> kept = changes.stream()
                .filter(change ->
                        isDeployedService(change) && change.getAction() != Action.CREATE && !change.getRestarts())
                .filter(change -> forceRecreate || change.getAction() == Action.NONE)
                .map(change -> control.services().get(change.getId()))
                .toList();
        // A dependency that has not been started again yet would still count as completed.
        new DependencyGraph(kept).dependenciesFirst().forEach(forceRecreate ? startStop::recreate : startStop::start);
        recreateDependents(changes, startStop);
        return StackConvergence.goals(changes);
    }

    /** Recreates the services that have {@code restart: true} for a dependency whose containers were replaced. */
    private void recreateDependents(List<StackChange> changes, ServiceStartStop startStop) {
        Set<String> replacedIds = changes.stream()
                .filter(change -> isDeployedService(change) && change.getRestarts())
                .map(StackChange::getId)
                .collect(Collectors.toSet());
        if (replacedIds.isEmpty()) {
            return;
        }
        List<Service> all = changes.stream()
                .filter(ProjectDeployer::isDeployedService)
                .map(change -> control.services().get(change.getId()))
                .toList();
        List<Service> restarted = all.stream()
                .filter(service -> replacedIds.contains(service.getId()))
                .toList();
        Set<String> createdIds = changes.stream()
                .filter(change -> change.getAction() == Action.CREATE)
                .map(StackChange::getId)
                .collect(Collectors.toSet());
        new DependencyGraph(all)
                .withDependents(restarted).stream()
                        .filter(service ->
                                !replacedIds.contains(service.getId()) && !createdIds.contains(service.getId()))
                        .forEach(startStop::recreate);
    }

    static boolean isDeployedService(StackChange change) {
        return change.getNoun().equals("service") && change.getAction() != Action.REMOVE;
    }
}
