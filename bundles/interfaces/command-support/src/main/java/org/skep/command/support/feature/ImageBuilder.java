package org.skep.command.support.feature;

import java.util.Collection;
import java.util.Map;
import org.skep.api.command.Session;
import org.skep.api.runtime.ResolvedImage;
import org.skep.compose.ExtractedProject;
import org.skep.compose.Project;
import org.skep.compose.Service;

/** Builds the images of a project in this node's engine. */
public interface ImageBuilder {

    /**
     * Builds the images of the selected services, and the project's images that those builds need.
     *
     * @param services all services of the project, by key
     */
    void buildLocally(
            Map<String, Service> services, Collection<String> selected, BuildOverrides overrides, Session session)
            throws InterruptedException;

    /**
     * Builds the images of a stack, and stores them in the swarm.
     *
     * @param archive holds the project's files, if the project came as an archive
     * @return the stored image of each service that has a build section
     */
    Map<String, ResolvedImage> buildAndStore(
            Project project, ExtractedProject archive, BuildOverrides overrides, Session session)
            throws InterruptedException;
}
