package org.skep.api.testing;

import java.io.IOException;
import java.net.DatagramSocket;
import java.net.ServerSocket;
import java.util.concurrent.ThreadLocalRandom;

/** Finds a free port for a test that needs the number before it binds the port. */
public final class FreePort {

    /** The range is below Linux's ephemeral ports, so no other socket gets the port by chance. */
    private static final int MIN_PORT = 20_000;

    private static final int MAX_PORT_EXCLUSIVE = 30_000;

    private FreePort() {}

    /** @return a port that is free for TCP and UDP, and whose successor is free too */
    public static int next() {
        int port;
        do {
            port = ThreadLocalRandom.current().nextInt(MIN_PORT, MAX_PORT_EXCLUSIVE);
        } while (!isFree(port) || !isFree(port + 1));
        return port;
    }

    private static boolean isFree(int port) {
        try (ServerSocket streams = new ServerSocket(port);
                DatagramSocket datagrams = new DatagramSocket(port)) {
            return true;
        } catch (IOException taken) {
            return false;
        }
    }
}
