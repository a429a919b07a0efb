package org.skep.builds;

import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import org.skep.api.runtime.ImageBuild;
import org.skep.api.runtime.NodeImages;
import org.skep.command.support.stack.ProjectEngine;

/**
 * One build, which all services with the same definition share.
 *
 * @param dependencies the services whose images the build reads
 * @param baseImages the other images that the build reads
 * @param pull whether to pull the base images before the build
 */
record BuildStep(
        List<String> services, ImageBuild build, List<String> dependencies, Set<String> baseImages, boolean pull) {

    /** Builds refer to each other by their tags, so a concurrent build must not move those tags. */
    static NodeImages.TagLock lockTags(List<BuildStep> steps, ProjectEngine engine) throws InterruptedException {
        Set<String> tags = steps.stream()
                .flatMap(step -> step.build().tags().stream())
                .map(BuildPlanner::normalize)
                .collect(Collectors.toSet());
        return engine.images().lockTags(tags, () -> engine.print("Waiting for another build of the same images"));
    }

    /** Pulls the base images, if the step requires that. */
    void pullBaseImages(ProjectEngine engine) throws InterruptedException {
        for (String image : pull ? baseImages : Set.<String>of()) {
            engine.print("Pulling " + image);
            engine.pull(image);
        }
    }

    void run(ProjectEngine engine) throws InterruptedException {
        engine.print("Building " + String.join(", ", services));
        engine.build(build);
    }
}
