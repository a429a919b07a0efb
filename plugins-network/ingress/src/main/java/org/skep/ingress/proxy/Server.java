package org.skep.ingress.proxy;

import org.skep.ingress.text.Texts;

/**
 * A task as a server of HAProxy.
 *
 * @param source the local address for connections to the task; empty for any address
 */
record Server(String taskId, String address, int port, String source, boolean h2c, int weight) {

    Server(String taskId, String address, int port, String source, boolean h2c) {
        this(taskId, address, port, source, h2c, 1);
    }

    Server withWeight(int newWeight) {
        return new Server(taskId, address, port, source, h2c, newWeight);
    }

    /**
     * Returns a name that changes with the task's address and protocol, so an existing server needs no change. Clients
     * of sticky routes see the name, so the address is a digest.
     */
    String name() {
        return taskId + "-" + Texts.digest(address + " " + port + " " + h2c).substring(0, 8);
    }

    /**
     * Returns the arguments for a {@code server} line and for {@code add server}. The pool's settings are explicit,
     * because HAProxy 2.6.12 otherwise reuses no connection to a server that was added at the socket.
     */
    String arguments() {
        return address + ":" + port
                + " weight " + weight + " check inter 2s fastinter 500ms downinter 500ms fall 2 rise 1"
                + " pool-max-conn 1000 pool-purge-delay 5s"
                + (source.isEmpty() ? "" : " source " + source)
                + (h2c ? " proto h2" : "");
    }

    static String taskIdOf(String name) {
        return name.substring(0, Math.max(0, name.lastIndexOf('-')));
    }
}
