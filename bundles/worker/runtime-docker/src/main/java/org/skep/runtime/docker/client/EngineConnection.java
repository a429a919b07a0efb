package org.skep.runtime.docker.client;

import com.github.dockerjava.api.exception.DockerException;
import java.io.Closeable;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.skep.api.node.EngineAddress;
import org.skep.http.SocketConnection;
import org.skep.http.client.AnswerHead;
import org.skep.http.client.HttpCall;

/**
 * One request on a dedicated connection: a hijacked connection that can be half-closed, or the request for the API
 * version that precedes all others. An interrupt aborts the request.
 *
 * @param head the status and headers of the response
 */
public record EngineConnection(HttpCall call, AnswerHead head, InputStream responseBody) implements Closeable {

    private static final int MAX_BODY_BYTES = 16 << 20;
    private static final int FIRST_ERROR_STATUS = 300;

    /**
     * Sends a request, and reads the response headers.
     *
     * @param requestBody JSON; empty for none
     * @throws DockerException if the engine rejects the request
     */
    public static EngineConnection open(
            EngineAddress address, String method, String path, Map<String, String> headers, String requestBody)
            throws IOException {
        List<Map.Entry<String, String>> allHeaders = new ArrayList<>(headers.entrySet());
        allHeaders.add(Map.entry("Connection", "close"));
        allHeaders.add(Map.entry("Content-Type", "application/json"));
        HttpCall call = new HttpCall(new SocketConnection(address.connect()), () -> {});
        try {
            call.send(method, path, allHeaders, requestBody.getBytes(StandardCharsets.UTF_8));
            AnswerHead head = call.head();
            EngineConnection connection = new EngineConnection(call, head, call.body(head));
            if (head.status() >= FIRST_ERROR_STATUS) {
                throw EngineErrors.toException(head.status(), connection.body());
            }
            return connection;
        } catch (IOException | RuntimeException e) {
            call.close();
            throw e;
        }
    }

    /** Reads the whole response body. */
    public String body() throws IOException {
        return read(responseBody);
    }

    static String read(InputStream responseBody) throws IOException {
        byte[] body = responseBody.readNBytes(MAX_BODY_BYTES + 1);
        if (body.length > MAX_BODY_BYTES) {
            throw new IOException("the response is too large");
        }
        return new String(body, StandardCharsets.UTF_8);
    }

    @Override
    public void close() throws IOException {
        call.close();
    }
}
