package org.skep.http;

/** Serves HTTP on connections that a listener has accepted. Listeners must allow for this service being restarted. */
public interface HttpServer {

    /**
     * Serves all requests on a connection with the registered handlers, then closes the connection. Blocks until then.
     */
    void serve(Connection connection, Caller caller);

    /** Serves all requests on a connection with the given handler. */
    void serve(Connection connection, Caller caller, HttpHandler handler);
}
