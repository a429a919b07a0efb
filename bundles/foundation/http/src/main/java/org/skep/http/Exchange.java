package org.skep.http;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** An HTTP request and its response. */
public interface Exchange {

    /** Returns the method in upper case, such as {@code GET}. */
    String method();

    /**
     * Returns the percent-encoded path without the query. It never contains {@code //}, {@code .} or {@code ..}
     * segments.
     */
    String path();

    /** Returns the encoded query without the question mark, or an empty string. */
    String rawQuery();

    /** Returns the decoded query parameters. */
    Map<String, List<String>> query();

    /** Returns the value of a header, ignoring the case of its name. */
    Optional<String> header(String name);

    /** Returns all headers in the order received. */
    List<Map.Entry<String, String>> headers();

    Caller caller();

    /**
     * Returns the request body without transfer encoding. The server discards an unread remainder, or closes the
     * connection.
     */
    InputStream body();

    /** Sends a response with a body of known length. */
    void answer(int status, Map<String, String> headers, byte[] body) throws IOException;

    /**
     * Sends the response headers and returns a stream for the body. Each flush sends a chunk, and closing the stream
     * ends the response.
     */
    OutputStream stream(int status, Map<String, String> headers) throws IOException;

    /**
     * Hijacks the connection: sends the response headers without a length and returns the raw connection. Reads start
     * with any data that is already buffered. The server closes the connection when the handler returns.
     */
    Connection takeOver(int status, Map<String, String> headers) throws IOException;

    /**
     * Returns whether the client has disconnected. Handlers poll this method during responses that can be idle for a
     * long time. The first call only starts the check. Returns false while part of the request body is unread.
     */
    boolean abandoned();
}
