package org.skep.daemon;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;

/**
 * Manages this node's copies of the plug-in bundles that the swarm installs on every node. This service is always
 * available. Calls may block while bundles start.
 */
public interface SwarmBundles {

    /** A file in the data area of a plug-in that the daemon has yet to start. */
    String START_PENDING = "skep-start-pending";

    /**
     * Reads a jar's description, and checks that the jar would run on this node.
     *
     * @param file the file name to use in messages
     * @throws org.skep.api.SkepException if the jar is not a bundle, has a missing dependency, or would replace a
     *     bundle that the swarm did not install
     */
    Description check(String file, byte[] jar);

    /** Checks jars that may depend on each other, by file name. The descriptions have the order of the map. */
    default List<Description> check(Map<String, byte[]> jars) {
        return jars.entrySet().stream()
                .map(jar -> check(jar.getKey(), jar.getValue()))
                .toList();
    }

    /** Lists the installed plug-in bundles and their status, by symbolic name. */
    Map<String, State> present();

    /**
     * Installs or updates a bundle, and starts it. The bundle stays installed across restarts.
     *
     * @param digest the digest of the jar, which {@link #present} then reports for the bundle
     * @throws org.skep.api.SkepException for the same reasons as {@link #check}, or if the bundle does not start
     */
    void install(String digest, byte[] jar) throws InterruptedException;

    /**
     * Like {@link #install(String, byte[])}, with a time limit for the start of the bundle's components.
     *
     * @param cancelled whether the swarm no longer needs this version; if so, the start is interrupted and undone
     */
    default void install(String digest, byte[] jar, Duration startTimeout, BooleanSupplier cancelled)
            throws InterruptedException {
        install(digest, jar);
    }

    /**
     * Installs or updates several bundles, by digest. Skep's implementation changes all of them or none.
     *
     * @param isDesired whether the swarm still needs the jar with a digest; the change waits for no other jar's start
     */
    default void install(Map<String, byte[]> jars, Duration startTimeout, Predicate<String> isDesired)
            throws InterruptedException {
        for (Map.Entry<String, byte[]> jar : jars.entrySet()) {
            install(jar.getKey(), jar.getValue(), startTimeout, () -> !isDesired.test(jar.getKey()));
        }
    }

    /** Permits another attempt with a version that has failed with a different start timeout. */
    default void allowRetry(String name, Duration startTimeout) {}

    /**
     * Uninstalls a bundle.
     *
     * @throws org.skep.api.SkepException if other bundles depend on it
     */
    void remove(String name) throws InterruptedException;

    /** Returns the symbolic names of the bundles on this node that cannot be resolved without this bundle. */
    default Set<String> dependents(String name) {
        return Set.of();
    }

    /**
     * Stops these plug-ins, and keeps them stopped after a restart, an installation or an update.
     *
     * @param names the names of the plug-ins, by symbolic name
     * @return the errors, by symbolic name
     */
    Map<String, String> disable(Map<String, String> names) throws InterruptedException;

    /**
     * Starts the disabled plug-ins, except for those with these symbolic names.
     *
     * @return the errors of the plug-ins that stay disabled, by symbolic name
     */
    Map<String, String> enableExcept(Set<String> bundles) throws InterruptedException;

    /** The description in a jar's manifest. */
    record Description(String name, String version, String summary) {}

    /**
     * The status of an installed bundle.
     *
     * @param digest the digest of the bundle's jar; empty if the installation did not complete
     * @param problem the error message that explains why the bundle is not active; empty if the bundle is active
     * @param waiting one line for each component that waits for a service, or for a role that this node does not have
     * @param drivers the drivers that the bundle declares
     */
    record State(String digest, String problem, List<String> waiting, Drivers drivers) {

        public State {
            waiting = List.copyOf(waiting);
        }

        public State(String digest, String problem) {
            this(digest, problem, List.of(), new Drivers(List.of(), List.of()));
        }
    }

    /** The names of a bundle's drivers. */
    record Drivers(List<String> volume, List<String> network) {

        public Drivers {
            volume = List.copyOf(volume);
            network = List.copyOf(network);
        }
    }
}
