package org.skep.daemon;

import java.util.List;
import java.util.Set;

/** Describes the plug-ins in this node's framework. */
public interface PluginCatalog {

    /**
     * A bundle of the distribution that has the manifest header {@code Skep-Plugin}.
     *
     * @param drivers empty while the bundle is stopped
     */
    record BuiltIn(String name, String bundle, String description, boolean required, SwarmBundles.Drivers drivers) {}

    List<BuiltIn> builtIn();

    /** Returns whether the bundle is started, and none of its components has failed. */
    boolean isRunning(String bundle);

    /**
     * Returns the symbolic names of the bundles that cannot work while this bundle is stopped: those that need a package or
     * a service that only this bundle provides. {@link SwarmBundles#dependents} concerns a removal.
     */
    Set<String> dependents(String bundle);
}
