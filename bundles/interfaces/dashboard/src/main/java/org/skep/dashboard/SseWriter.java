package org.skep.dashboard;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.Map;
import org.skep.template.Json;

/** Writes server-sent events, each with a name and a JSON value. */
record SseWriter(OutputStream out) {

    static final Map<String, String> HEADERS = createHeaders();

    private static Map<String, String> createHeaders() {
        Map<String, String> headers = new HashMap<>(DashboardHandler.SECURITY_HEADERS);
        headers.put("Content-Type", "text/event-stream");
        headers.put("Cache-Control", "no-store");
        return Map.copyOf(headers);
    }

    void send(String name, Object value) throws IOException {
        // Compact JSON contains no line breaks, which would end the event.
        out.write(("event: " + name + "\ndata: " + Json.compact(value) + "\n\n").getBytes(StandardCharsets.UTF_8));
        out.flush();
    }
}
