package org.skep.ingress.command;

import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import org.skep.ingress.traffic.Request;

/** A request as {@code route logs} prints it, with the names of its node and its task. */
record RequestLine(Request request, String node, String task) {

    private static final DateTimeFormatter TIME =
            DateTimeFormatter.ofPattern("uuuu-MM-dd'T'HH:mm:ss.SSS'Z'").withZone(ZoneOffset.UTC);

    String text() {
        String line = String.join(
                " ",
                time(),
                node,
                request.client(),
                request.method(),
                request.host(),
                request.path(),
                Integer.toString(request.status()),
                request.millis() + "ms",
                task);
        return request.reason().isEmpty() ? line : line + " (" + request.reason() + ")";
    }

    String json() {
        return "{"
                + String.join(
                        ",",
                        field("Time", time()),
                        field("Node", node),
                        field("Client", request.client()),
                        field("Method", request.method()),
                        field("Host", request.host()),
                        field("Path", request.path()),
                        "\"Status\":" + request.status(),
                        "\"Millis\":" + request.millis(),
                        field("Route", request.route()),
                        field("Task", task),
                        field("Reason", request.reason()))
                + "}";
    }

    private String time() {
        return TIME.format(Instant.ofEpochMilli(request.time()));
    }

    private static String field(String name, String value) {
        return "\"" + name + "\":\"" + value.replaceAll("[\"\\\\]", "\\\\$0").replaceAll("\\p{Cntrl}", " ") + "\"";
    }
}
