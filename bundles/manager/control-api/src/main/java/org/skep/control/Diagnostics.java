package org.skep.control;

import java.util.SortedMap;

/** The checks of {@code doctor}. An OSGi service while that bundle is active. */
public interface Diagnostics {

    /** Checks all nodes and the swarm. The key of an error names its check and its node, and has no changing details. */
    SortedMap<String, String> errors() throws InterruptedException;
}
