package org.skep.api.swarm;

import java.util.List;

/**
 * An OSGi service that reports the objects that need a plug-in. {@code plugin disable} refuses such a plug-in. Skep
 * itself finds the users of service options and drivers.
 */
public interface PluginUsage {

    /**
     * @param bundle the symbolic name of the plug-in that is needed
     * @param user the kind and the name of the object, such as {@code stack shop}
     */
    record Use(String bundle, String user) {}

    /** Called on the leader. Must return within two seconds. */
    List<Use> uses();
}
