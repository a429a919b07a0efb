package org.skep.sandbox.node;

import java.util.Locale;
import org.skep.protocol.PortConfig;

/**
 * A port on localhost of the user's machine.
 *
 * @param port the number and the protocol, such as {@code 80/tcp}
 * @param owner the name of a service, or {@link #ROUTES}
 * @param error why the port is closed, or empty
 */
record LocalPort(String port, String owner, String error) {

    static final String ROUTES = "(routes)";

    static String format(PortConfig port) {
        return port.getPublishedPort() + "/" + port.getProtocol().name().toLowerCase(Locale.ROOT);
    }

    String describe() {
        String subject = owner.equals(ROUTES) ? "routes are" : "service " + owner + " is";
        String address = "localhost:" + port.replace("/tcp", "");
        return error.isEmpty()
                ? subject + " published at " + address
                : "warning: " + subject + " not published at " + address + ": " + error;
    }
}
