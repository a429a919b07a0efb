package org.skep.api.swarm;

/** A class of changes to watch. */
public enum Topic {
    SERVICES,
    TASKS,
    NODES,
    VOLUMES,
    SECRETS,
    /** The plug-in's own resources and settings. */
    RESOURCES,
    /** The revisions of stacks. */
    STACKS
}
