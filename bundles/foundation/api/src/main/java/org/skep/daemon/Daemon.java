package org.skep.daemon;

import java.nio.file.Path;

/** Controls the daemon process. The launcher registers this service. */
public interface Daemon {

    /** The default state directory of a daemon that runs as root. */
    Path ROOT_STATE_DIR = Path.of("/var/lib/skep");

    /**
     * Stops the daemon because of a fatal error. Returns immediately.
     *
     * @param line the problem and its remedy; printed on standard error and logged
     */
    void fail(String line);

    /**
     * Reports that the shell accepts connections, which completes the daemon's start. Only Skep's own shell calls this
     * method.
     *
     * @param address the SSH address for clients on this host, as {@code HOST:PORT}
     */
    default void onShellStarted(String address) {}
}
