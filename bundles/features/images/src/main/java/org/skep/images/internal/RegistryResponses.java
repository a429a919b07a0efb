package org.skep.images.internal;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.TreeMap;
import org.skep.http.Connection;
import org.skep.http.Exchange;

/** Sends the responses of the OCI distribution API. */
final class RegistryResponses {

    static final String DIGEST_HEADER = "Docker-Content-Digest";

    private RegistryResponses() {}

    static void empty(Exchange exchange, int status, Map<String, String> headers) throws IOException {
        exchange.answer(status, withVersion(headers), new byte[0]);
    }

    static void json(Exchange exchange, int status, Map<String, String> headers, JsonNode body) throws IOException {
        Map<String, String> all = withVersion(headers);
        all.put("Content-Type", "application/json");
        exchange.answer(status, all, (body + "\n").getBytes(StandardCharsets.UTF_8));
    }

    static void error(Exchange exchange, int status, Map<String, String> headers, String code, String message)
            throws IOException {
        ObjectNode body = JsonNodeFactory.instance.objectNode();
        body.putArray("errors").addObject().put("code", code).put("message", message);
        json(exchange, status, headers, body);
    }

    /**
     * Sends the headers of a response with a known length, and returns a stream for the body. The server streams only
     * chunked responses, but clients need {@code Content-Length}, so this response takes over the connection.
     */
    static OutputStream content(Exchange exchange, int status, Map<String, String> headers, long length)
            throws IOException {
        Map<String, String> all = withVersion(headers);
        all.put("Content-Length", Long.toString(length));
        all.put("Connection", "close");
        Connection connection = exchange.takeOver(status, all);
        return new OutputStream() {
            @Override
            public void write(int value) throws IOException {
                write(new byte[] {(byte) value}, 0, 1);
            }

            @Override
            public void write(byte[] data, int offset, int count) throws IOException {
                connection.write(data, offset, count);
            }
        };
    }

    private static Map<String, String> withVersion(Map<String, String> headers) {
        Map<String, String> all = new TreeMap<>(headers);
        all.put("Docker-Distribution-Api-Version", "registry/2.0");
        return all;
    }
}
