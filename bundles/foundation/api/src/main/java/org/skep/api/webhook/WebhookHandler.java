package org.skep.api.webhook;

import java.io.IOException;
import java.io.InputStream;
import java.util.Map;

/**
 * Receives {@code POST /hooks/NAME/PATH} at the dashboard's address on each manager. Register an implementation as a
 * service. A manager opens that port as soon as a handler is registered.
 *
 * <p>Skep does not authenticate these requests. The handler must verify a signature before it acts.
 */
public interface WebhookHandler {

    /**
     * A request from an unknown client.
     *
     * @param path the percent-encoded path after {@code /hooks/NAME/}
     * @param headers the headers, with lower-case names
     * @param body fails after 25 MiB
     */
    record Request(String path, Map<String, String> headers, InputStream body) {
        public Request {
            headers = Map.copyOf(headers);
        }
    }

    /** An HTTP status, and one line of plain text for the sender's log. */
    record Response(int status, String text) {}

    /** Returns the second segment of the path. */
    String name();

    /** May be called concurrently. Should only record the request, because senders wait only a few seconds. */
    Response handle(Request request) throws IOException, InterruptedException;
}
