package org.skep.runtime.docker.container;

import org.skep.api.runtime.ContainerLabels;
import org.skep.api.runtime.RuntimeVolumes;

/** The labels that identify this node's task containers, and Skep's volumes. */
public final class OwnerLabels {
    public static final String NODE = "org.skep.node";
    public static final String TASK = ContainerLabels.TASK;

    /** Marks a volume that Skep created. The engine ignores labels for a volume that exists. */
    public static final String VOLUME = RuntimeVolumes.OWNER_LABEL;

    private OwnerLabels() {}
}
