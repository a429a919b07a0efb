package org.skep.plugins.internal;

import org.osgi.framework.Bundle;
import org.osgi.framework.BundleException;

/** The version of a bundle before an update, for rollback. */
interface PreviousVersion {

    /** Used when the previous jar no longer exists. */
    PreviousVersion UNAVAILABLE = bundle -> {
        throw new BundleException("the previous version is no longer available");
    };

    /** Restores the previous version without starting the bundle. */
    void restore(Bundle bundle) throws BundleException;

    /** Restores the stored jar, so that the next start of the daemon has the previous version even if {@link #restore} fails. */
    default void restoreFile() {}
}
