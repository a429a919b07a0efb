package org.skep.docker.api.http;

import java.io.Closeable;
import java.io.IOException;
import java.io.InputStream;
import java.util.Map;

/**
 * A response from the node's Docker Engine.
 *
 * @param headers keyed by lower-case name
 * @param body without transfer encoding; a stream such as events yields each line as it arrives
 */
public record EngineResponse(int status, Map<String, String> headers, InputStream body) implements Closeable {

    /** A successful response without a body. */
    public static final EngineResponse EMPTY = new EngineResponse(200, Map.of(), InputStream.nullInputStream());

    /** Closes the connection, which also unblocks threads that are reading the body. */
    @Override
    public void close() throws IOException {
        body.close();
    }
}
