package org.skep.node.address;

import java.io.IOException;
import java.net.BindException;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.util.List;
import java.util.Locale;
import org.skep.api.SkepException;
import org.skep.api.file.IoReasons;
import org.skep.daemon.Endpoint;

/** Checks that the ports of a manager are free. */
public interface ManagerPortCheck {

    /** @throws SkepException {@code PORT_IN_USE}, naming the first port that is in use */
    void check(Endpoint listen);

    /** Checks the ports by binding to them. */
    static void probe(Endpoint listen) {
        for (Endpoint endpoint : List.of(listen, listen.raft())) {
            try (ServerSocket socket = new ServerSocket()) {
                socket.bind(new InetSocketAddress(endpoint.host(), endpoint.port()));
            } catch (BindException e) {
                throw bindError(endpoint, e);
            } catch (IOException e) {
                throw cannotListen(endpoint, e);
            }
        }
    }

    private static SkepException bindError(Endpoint endpoint, BindException e) {
        boolean portInUse =
                String.valueOf(e.getMessage()).toLowerCase(Locale.ROOT).contains("in use");
        if (!portInUse) {
            return cannotListen(endpoint, e);
        }
        return SkepException.resource(
                "PORT_IN_USE",
                "port " + endpoint.port() + " is in use on this host",
                "stop the process that uses it, or choose another port with --listen-addr ADDRESS:PORT when the node"
                        + " initializes or joins a swarm; the next port must be free too",
                e);
    }

    private static SkepException cannotListen(Endpoint endpoint, IOException e) {
        return SkepException.resource(
                "PORT_UNUSABLE", "cannot listen on " + endpoint + ": " + IoReasons.of(e), "choose another port", e);
    }
}
