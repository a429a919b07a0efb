package org.skep.api.check;

import java.io.IOException;
import java.util.List;

/** The methods that a {@link HostCheck} and a {@link SwarmCheck} share. */
public interface Check {

    /** Returns a unique name of lower-case words with hyphens, such as {@code restic}. */
    String name();

    /**
     * Returns the current problems, and changes nothing. May be called concurrently. An exception is reported as a
     * finding. A check that is interrupted after its timeout has a second to return its own finding.
     */
    List<Finding> run() throws IOException, InterruptedException;
}
