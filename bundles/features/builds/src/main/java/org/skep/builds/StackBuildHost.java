package org.skep.builds;

import java.util.List;
import org.skep.api.runtime.SwarmImageName;
import org.skep.command.support.stack.StackImages;
import org.skep.compose.Build;
import org.skep.compose.Project;

/** Builds a stack under names in the swarm's registry. */
record StackBuildHost(Project project) implements BuildHost {

    /** The Dockerfile of another service may start from the name that the image has in Compose. */
    @Override
    public List<String> imageNames(String service) {
        SwarmImageName stored = StackImages.storedName(project, service);
        return List.of(
                stored.toString(),
                project.services().get(service).imageNamed()
                        ? StackImages.image(project.services().get(service).spec())
                        : stored.repository());
    }

    /** Every user who may deploy the stack may build it. */
    @Override
    public void check(String service, Build build) {}
}
