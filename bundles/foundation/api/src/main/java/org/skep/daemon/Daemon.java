package org.skep.daemon;

/** Controls the daemon process. The launcher registers this service. */
public interface Daemon {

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
