package org.skep.protocol;

import org.skep.api.swarm.ResourceType;

/** The stack whose build has last stored an image in a repository. The resource has the repository's name. */
public record ImageOwner(String stack) {

    public static final ResourceType<ImageOwner> TYPE = ResourceType.of("owner", ImageOwner.class);

    /** The bundle that writes the resources. */
    public static final String BUNDLE = "org.skep.images";
}
