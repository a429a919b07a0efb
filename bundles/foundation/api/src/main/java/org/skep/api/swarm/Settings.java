package org.skep.api.swarm;

import java.util.List;

/** Declares a plug-in's settings. Register an implementation as a service. */
public interface Settings {

    /** Returns the settings. Skep calls this method once, when the service is registered. */
    List<Setting> settings();

    /**
     * Checks a new value. The message of an error must not contain a secret value.
     *
     * @throws org.skep.api.SkepException to reject the value
     */
    default void validate(Setting setting, String value) {}
}
