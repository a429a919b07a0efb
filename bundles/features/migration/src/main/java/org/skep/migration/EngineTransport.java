package org.skep.migration;

import org.skep.http.client.EngineCall;

/** Sends one request to this node's Docker Engine. */
@FunctionalInterface
interface EngineTransport {

    EngineCall.Response send(String method, String target, byte[] body) throws InterruptedException;
}
