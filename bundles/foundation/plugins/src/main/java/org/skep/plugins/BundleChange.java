package org.skep.plugins;

import java.util.List;

/** A change to the bundles that has been validated but not applied. */
public interface BundleChange {

    /** Describes the change, one line per effect, including the bundles that restart or pause. */
    List<String> plan();

    /**
     * Applies the change.
     *
     * @return the results, one per line
     * @throws org.skep.api.SkepException if the change failed and was rolled back
     */
    List<String> apply() throws InterruptedException;
}
