package org.skep.docker.api.http;

import java.io.IOException;

/** Handles the requests of one route. */
@FunctionalInterface
public interface RouteHandler {
    void handle(ApiCall call) throws IOException, InterruptedException;
}
