package org.skep.shell.feature;

import java.util.Optional;

/**
 * Looks up the service of a feature bundle at the time of a call. A command that referenced the service directly would
 * disappear when the bundle stops.
 */
public interface Features {

    /** Returns the service, unless its bundle is stopped. */
    <S> Optional<S> find(Class<S> type);

    /**
     * Runs an action with the service. If the service's bundle is stopped meanwhile, the action is interrupted.
     *
     * @param operation the command or flag that requires the service, for the error message
     * @throws org.skep.api.SkepException with the code {@code BUNDLE_STOPPED}, if the bundle is stopped
     */
    <S, T> T call(Class<S> type, String operation, Action<S, T> action) throws InterruptedException;

    /** Work that requires a feature's service. */
    interface Action<S, T> {
        T run(S service) throws InterruptedException;
    }
}
