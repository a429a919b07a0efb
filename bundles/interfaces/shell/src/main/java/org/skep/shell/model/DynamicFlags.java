package org.skep.shell.model;

/** A command whose flags depend on the running plug-ins. The shell replaces a pooled instance with outdated flags. */
public interface DynamicFlags {

    /** Whether a new instance of the command would have the same flags as this instance. */
    boolean hasCurrentFlags();
}
