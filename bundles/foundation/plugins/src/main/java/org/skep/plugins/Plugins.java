package org.skep.plugins;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.skep.daemon.SwarmBundles.Drivers;

/**
 * Manages the bundles of this node. Methods return a plan; nothing changes until {@link BundleChange#apply} is called.
 * A bundle is identified by its ID or symbolic name.
 *
 * <p>All methods report errors as {@link org.skep.api.SkepException}.
 */
public interface Plugins {

    /** The default time limit for the start of a bundle's components. */
    Duration START_TIMEOUT = Duration.ofSeconds(30);

    record Identity(String name, String version) {}

    List<BundleInfo> bundles();

    /**
     * Plans the installation of a bundle, which persists across restarts.
     *
     * @param file the name to use in messages
     * @param timeout the time limit for the start of the bundle's components
     */
    BundleChange install(String file, byte[] jar, Duration timeout);

    /** Returns the symbolic name and the version of a jar. */
    Identity identify(String file, byte[] jar);

    /** Plans an update, including its effect on dependent bundles. */
    BundleChange update(String bundle, String file, byte[] jar, Duration timeout);

    /** Returns the drivers that a started bundle declares. */
    Drivers drivers(String bundle);

    BundleChange start(String bundle, Duration timeout);

    BundleChange stop(String bundle, Duration timeout);

    BundleChange uninstall(String bundle);

    /**
     * Explains why bundles or their components are not active.
     *
     * @param bundle one bundle, or empty for all
     * @return one line per problem
     */
    List<String> diagnose(Optional<String> bundle);
}
