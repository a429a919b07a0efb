package org.skep.http.client;

import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.net.ProtocolException;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.apache.hc.core5.http.Header;
import org.apache.hc.core5.http.HttpException;
import org.apache.hc.core5.http.HttpResponse;
import org.apache.hc.core5.http.MessageConstraintException;
import org.apache.hc.core5.http.impl.io.DefaultHttpResponseParser;
import org.skep.http.io.StrictInputBuffer;

/**
 * The response head: the status and headers of an HTTP response.
 *
 * @param headers keyed by name, ignoring case
 */
public record AnswerHead(int status, Map<String, String> headers) {

    /** Switching Protocols: the server hijacks the connection. */
    public static final int SWITCHING = 101;

    private static final int NO_CONTENT = 204;
    private static final int NOT_MODIFIED = 304;

    /** @throws IOException if the head is malformed or the connection ends before it is complete */
    static AnswerHead read(StrictInputBuffer buffer, InputStream in) throws IOException {
        try {
            buffer.startHead();
            HttpResponse response = new DefaultHttpResponseParser().parse(buffer, in);
            // The limit does not apply to the lines between chunks.
            buffer.setLineCheck(line -> {});
            Map<String, String> headers = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);
            for (Header header : response.getHeaders()) {
                headers.merge(header.getName(), header.getValue(), (first, second) -> first + ", " + second);
            }
            return new AnswerHead(response.getCode(), headers);
        } catch (EOFException e) {
            throw new IOException("it closed the connection", e);
        } catch (HttpException | ProtocolException | MessageConstraintException e) {
            throw new IOException("the response is not valid HTTP", e);
        }
    }

    public Optional<String> header(String name) {
        return Optional.ofNullable(headers.get(name));
    }

    public boolean chunked() {
        return header("transfer-encoding").filter("chunked"::equalsIgnoreCase).isPresent();
    }

    /** Returns the length of the body, or a negative number if it is unknown. */
    public long length() throws IOException {
        if (status < 200 || status == NO_CONTENT || status == NOT_MODIFIED) {
            return 0;
        }
        try {
            return header("content-length").map(Long::parseLong).orElse(-1L);
        } catch (NumberFormatException e) {
            throw new IOException("the response is not valid HTTP", e);
        }
    }
}
