package org.skep.builds;

import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.skep.api.SkepException;
import org.skep.api.runtime.NodeImages;
import org.skep.api.runtime.ResolvedImage;
import org.skep.api.runtime.SwarmImageName;
import org.skep.command.support.feature.BuildOverrides;
import org.skep.command.support.feature.StoredBuild;
import org.skep.command.support.feature.SwarmBuilds;
import org.skep.command.support.stack.ProjectEngine;
import org.skep.command.support.stack.StackImages;
import org.skep.compose.Project;

/** Builds the images of a stack on this node, and stores them in the swarm. */
record StackImageBuilder(
        Project project,
        BuildContexts files,
        ProjectEngine engine,
        EarlierBuilds earlierBuilds,
        StoredImages images,
        SwarmBuilds builds) {

    /** Returns the stored image of each service that has a build section. */
    Map<String, ResolvedImage> buildAll(BuildHost host, BuildOverrides overrides) throws InterruptedException {
        Map<String, ResolvedImage> stored = new LinkedHashMap<>();
        try {
            List<BuildStep> steps = new BuildPlanner(project.services(), host, files, engine.images(), overrides)
                    .plan(project.services().keySet());
            if (steps.isEmpty()) {
                engine.print("warning: --build has no effect, because no service has a build section");
            }
            try (NodeImages.TagLock _ = BuildStep.lockTags(steps, engine)) {
                for (BuildStep step : steps) {
                    stored.putAll(run(step, stored));
                }
            }
        } catch (SkepException e) {
            throw files.withProjectPaths(e);
        }
        stored.forEach(images::checkStillStored);
        return stored;
    }

    /** Returns the stored image of each service of the step. */
    private Map<String, ResolvedImage> run(BuildStep step, Map<String, ResolvedImage> earlier)
            throws InterruptedException {
        step.pullBaseImages(engine);
        NodeImages.Inputs inputs = engine.images().inputs(step.build());
        Optional<String> key = inputs.digest().map(digest -> EarlierBuilds.key(digest, step, earlier));
        Optional<StoredBuild> reused = key.isPresent() ? earlierBuilds.reuse(step, key.get()) : Optional.empty();
        if (reused.isEmpty()) {
            step.run(engine);
        }
        Map<String, String> digests =
                new HashMap<>(reused.map(StoredBuild::digests).orElse(Map.of()));
        Map<String, ResolvedImage> stored = new LinkedHashMap<>();
        for (String service : step.services()) {
            SwarmImageName name = StackImages.storedName(project, service);
            ResolvedImage image = images.store(name, Optional.ofNullable(digests.get(name.repository())));
            SwarmImageName pinned = SwarmImageName.parse(image.reference());
            builds.publish(project.name(), pinned, files.archive().commit().or(inputs::commit));
            digests.put(name.repository(), pinned.digest());
            stored.put(service, image);
        }
        // If a file changed during the build, the image may not match either state of the files.
        if (key.isPresent()
                && (reused.isPresent() || engine.images().inputs(step.build()).equals(inputs))) {
            earlierBuilds.save(step, key.get(), digests, reused);
        }
        return stored;
    }
}
