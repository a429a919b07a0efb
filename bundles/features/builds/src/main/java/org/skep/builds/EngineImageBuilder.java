package org.skep.builds;

import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ReferencePolicyOption;
import org.skep.api.SkepException;
import org.skep.api.command.Session;
import org.skep.api.command.StackScope;
import org.skep.api.runtime.ImagePusher;
import org.skep.api.runtime.NodeImages;
import org.skep.api.runtime.ResolvedImage;
import org.skep.command.support.feature.BuildOverrides;
import org.skep.command.support.feature.ImageBuilder;
import org.skep.command.support.feature.SwarmBuilds;
import org.skep.command.support.stack.ProjectEngine;
import org.skep.compose.ExtractedProject;
import org.skep.compose.Project;
import org.skep.compose.Service;
import org.skep.control.Control;
import org.skep.shell.remote.RemoteClient;

/** Builds the images of Compose projects and stacks in this node's Docker Engine. */
@Component
public final class EngineImageBuilder implements ImageBuilder {

    private final Control control;
    private final List<NodeImages> engines;
    private final List<ImagePusher> pushers;
    private final List<SwarmBuilds> builds;

    @Activate
    public EngineImageBuilder(
            @Reference Control control,
            @Reference(policyOption = ReferencePolicyOption.GREEDY) List<NodeImages> engines,
            @Reference(policyOption = ReferencePolicyOption.GREEDY) List<ImagePusher> pushers,
            @Reference(policyOption = ReferencePolicyOption.GREEDY) List<SwarmBuilds> builds) {
        this.control = control;
        this.engines = engines;
        this.pushers = pushers;
        this.builds = builds;
    }

    @Override
    public void buildLocally(
            Map<String, Service> services, Collection<String> selected, BuildOverrides overrides, Session session)
            throws InterruptedException {
        ProjectEngine engine = ProjectEngine.of(engines, control, session);
        BuildHost host = new ComposeBuildHost(services, control.hostAccess());
        try (ExtractedProject archive = ExtractedProject.inMemory()) {
            BuildContexts files = contexts(
                    services,
                    archive,
                    session,
                    "run \"skep compose build\" in the project's directory, or set \"image\"");
            try {
                run(new BuildPlanner(services, host, files, engine.images(), overrides).plan(selected), engine);
            } catch (SkepException e) {
                throw files.withProjectPaths(e);
            }
        }
    }

    private static void run(List<BuildStep> steps, ProjectEngine engine) throws InterruptedException {
        try (NodeImages.TagLock _ = BuildStep.lockTags(steps, engine)) {
            for (BuildStep step : steps) {
                if (!step.build().pull()) {
                    step.pullBaseImages(engine);
                }
                step.run(engine);
            }
        }
    }

    /** Downloads the contexts of a remote client into the archive. */
    private static BuildContexts contexts(
            Map<String, Service> services, ExtractedProject archive, Session session, String hint) {
        RemoteClient.of(session)
                .ifPresent(client -> new ContextDownloader(client).download(services.values(), archive));
        return new BuildContexts(archive, session, hint);
    }

    @Override
    public Map<String, ResolvedImage> buildAndStore(
            Project project, ExtractedProject archive, BuildOverrides overrides, Session session)
            throws InterruptedException {
        if (engines.isEmpty() || pushers.isEmpty()) {
            throw SkepException.state("NO_ENGINE", "cannot build images: this host has no Docker Engine", "");
        }
        // Fail before the build if this node is not a manager, or the swarm has no leader.
        control.clusters().get();
        if (builds.isEmpty()) {
            throw SkepException.state(
                    "NO_IMAGE_STORE",
                    "cannot build images: this manager's image store is not running",
                    "run \"plugin enable images\", or see \"bundle diag\"");
        }
        ProjectEngine engine = new ProjectEngine(engines.get(0), Optional.of(control.images()), session);
        StoredImages images = new StoredImages(control.images(), pushers.get(0), engine);
        EarlierBuilds earlierBuilds =
                new EarlierBuilds(project.name(), control.nodes().get("self").getId(), builds.get(0), images, engine);
        StackBuildHost host = new StackBuildHost(project);
        StackScope scope = control.scope();
        String hint = "send the whole project with \"tar c .\"";
        try (ExtractedProject downloaded = ExtractedProject.inMemory()) {
            BuildContexts files = archive.isExtracted()
                    ? new BuildContexts(archive, session, hint)
                    : contexts(project.services(), downloaded, session, hint);
            return new StackImageBuilder(project, files, engine, earlierBuilds, images, builds.get(0))
                    .buildAll(
                            scope.isLimited() ? new LimitedBuildHost(host, control.hostAccess(), scope) : host,
                            overrides);
        }
    }
}
