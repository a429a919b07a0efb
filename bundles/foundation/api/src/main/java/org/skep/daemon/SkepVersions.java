package org.skep.daemon;

import java.io.IOException;
import java.io.OutputStream;

/**
 * Manages the Skep versions on this host: the one that the operator installed, and those that swarm upgrades
 * downloaded. The launcher registers this service once the daemon is ready.
 */
public interface SkepVersions {

    /**
     * Unpacks a release archive, and checks that the release runs on this host. Deletes all other versions except the
     * running version and the installed version.
     *
     * @param digest the SHA-256 of the archive, in hexadecimal
     * @param signature the signature of the archive; empty if the archive is unsigned
     * @return the version in the archive
     * @throws org.skep.api.SkepException if the archive is not a Skep release, does not run on this host, or lacks a
     *     signature that this host requires
     */
    String unpack(String digest, byte[] signature, Archive archive) throws InterruptedException;

    /**
     * Whether a version is present and ready to start.
     *
     * @param digest the digest that its archive must have; empty to accept any
     */
    boolean has(String version, String digest);

    /**
     * Returns the feature level of a version on this host, or 0 if the version does not declare one. The level
     * increases when a version supports new objects or formats.
     */
    int featureLevel(String version);

    /**
     * Returns the failure reason of a version: why this host rolled back from the version, or an empty string if the
     * host did not roll back.
     */
    String trouble(String version);

    /**
     * Switches versions: restarts the daemon with the given version. Returns immediately. If the given version is
     * already running, the daemon does not restart, and only the recorded failure of another version (see
     * {@link #trouble}) is cleared.
     *
     * @throws org.skep.api.SkepException if the version rejects this host's configuration
     */
    void goOn(String version) throws InterruptedException;

    /** A source of a tar.gz archive. */
    @FunctionalInterface
    interface Archive {
        void writeTo(OutputStream out) throws IOException, InterruptedException;
    }
}
