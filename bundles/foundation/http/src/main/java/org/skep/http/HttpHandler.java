package org.skep.http;

import java.io.IOException;

/**
 * Handles HTTP requests. A service with the property {@link #PATH} receives the requests under that path from all
 * listeners. The handler with the longest matching path wins. Handlers may be registered and unregistered at any time.
 */
public interface HttpHandler {

    /** A path such as {@code /metrics}. The path {@code /} receives all requests that match no other handler. */
    String PATH = "skep.http.path";

    /**
     * Sends exactly one response. If the handler throws before responding, the server sends an error, with a status
     * that matches the kind of a {@code SkepException}. Runs in the connection's thread, which is interrupted when the
     * server stops.
     */
    void handle(Exchange exchange) throws IOException;
}
