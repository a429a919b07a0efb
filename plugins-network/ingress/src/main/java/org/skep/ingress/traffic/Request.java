package org.skep.ingress.traffic;

import java.util.HexFormat;
import java.util.Optional;

/**
 * A request that the proxy has finished. Text fields have only printable ASCII characters and no spaces, except that
 * the reason is a sentence. A missing text is {@link #NONE}.
 *
 * @param time when the request ended, in milliseconds since the epoch
 * @param millis the time until the end of the response
 * @param route the host name and path of the route
 * @param task the ID of the task
 * @param reason why the proxy itself responded, or why the response is incomplete; otherwise empty
 */
public record Request(
        long time,
        String client,
        String method,
        String host,
        String path,
        int status,
        long millis,
        String route,
        String task,
        String reason) {

    public static final String NONE = "-";

    /** The flag in the options of a route that has no access log. */
    public static final String LOG_OFF_FLAG = "q";

    /**
     * The fields that the client controls are last, or encoded, so that they cannot shift the other fields. A replaced
     * process may have the format of another version. New fields therefore follow the route's flags.
     */
    public static final String LOG_FORMAT = "%ci %[var(txn.client)] %ST %Ta %Tr %ts %s"
            + " %[var(txn.options),field(1,|)]/%[var(txn.grpc)]/%[date(0,ms)]"
            + " %[var(txn.address)] %[var(txn.host),bytes(0,253),url_enc] %HM %HPO";

    /** As in nginx. HAProxy reports no status, or a status that it never sent. */
    private static final int CLIENT_CLOSED = 499;

    static final String MAINTENANCE = "maintenance";
    private static final int LOG_FIELDS = 12;
    private static final int LINE_FIELDS = 10;
    private static final int MAX_TEXT_LENGTH = 512;

    /**
     * A request, with the details that are counted but not stored.
     *
     * @param latencyMillis the time until the task's response began, so that long downloads do not count as slow
     */
    record Observed(
            Request request, long latencyMillis, boolean connectionError, boolean logged, RequestResult result) {}

    /**
     * Parses a line in the {@link #LOG_FORMAT}.
     *
     * @param receivedTime the time for a line that has none
     */
    static Optional<Observed> observe(String line, long receivedTime) {
        String[] fields = line.strip().split(" ", LOG_FIELDS);
        if (fields.length < LOG_FIELDS) {
            return Optional.empty();
        }
        String state = fields[5];
        String[] details = fields[7].split("/");
        int grpcStatus = details.length > 1 ? grpcStatus(details[1]) : 0;
        long time = details.length > 2 ? Long.parseLong(details[2]) : receivedTime;
        boolean clientClosed = state.equals("CC") || state.equals("CH") || state.equals("CQ") || state.equals("CR");
        int status = Integer.parseInt(fields[2]);
        if (clientClosed || status < 100) {
            status = CLIENT_CLOSED;
        }
        long millis = Math.max(0, Long.parseLong(fields[3]));
        long responseMillis = Long.parseLong(fields[4]);
        int taskEnd = fields[6].lastIndexOf('-');
        Request request = new Request(
                time,
                fields[1].equals(NONE) ? fields[0] : fields[1],
                printable(fields[10]),
                printable(fields[9]),
                printable(fields[11]),
                status,
                millis,
                fields[8],
                taskEnd > 0 ? fields[6].substring(0, taskEnd) : NONE,
                grpcStatus == 0 ? reason(state, status) : "gRPC status " + grpcStatus);
        boolean connectionError = state.charAt(0) == 'S' || state.charAt(0) == 's';
        return Optional.of(new Observed(
                request,
                responseMillis < 0 ? millis : responseMillis,
                connectionError,
                !details[0].contains(LOG_OFF_FLAG),
                RequestResult.of(request, state, grpcStatus)));
    }

    private static int grpcStatus(String status) {
        return status.isEmpty() || status.equals(NONE) || status.length() > 2 ? 0 : Integer.parseInt(status);
    }

    /** @param state HAProxy's termination state */
    private static String reason(String state, int status) {
        // The filter for max-body ends a request in any phase.
        return switch (status == 413 && state.startsWith("P") ? "PR" : state) {
            case "--" -> "";
            case "SC", "sC", "sQ" -> "no task accepted the connection";
            case "SH" -> "the task closed the connection without a response";
            case "sH" -> "the task did not respond in time";
            case "PH" -> "the task sent an invalid response";
            case "SD", "SL", "sD", "sL" -> "the task did not complete the response";
            case "LR", "PR" -> ownReason(status, state.equals("LR"));
            default ->
                switch (state.charAt(0)) {
                    case 'C' -> "the client closed the connection";
                    case 'c' -> "the client timed out";
                    default -> "the proxy ended the request in state " + state;
                };
        };
    }

    private static String ownReason(int status, boolean returned) {
        return switch (status) {
            case 200 -> "ACME challenge";
            case 308 -> "redirect";
            case 401 -> "wrong or missing password";
            case 403 -> "client not allowed";
            case 404 -> "no route";
            case 411 -> "large body without a length";
            case 413 -> "body too large";
            case 429 -> "rate limit";
            case 503 -> returned ? MAINTENANCE : "the password cannot be checked, or the certificate is missing";
            default -> "invalid request or ambiguous path";
        };
    }

    /** HAProxy encodes control characters too, but a terminal's safety should not depend on its version. */
    private static String printable(String text) {
        StringBuilder result = new StringBuilder();
        for (int i = 0; i < text.length() && result.length() < MAX_TEXT_LENGTH; i++) {
            char c = text.charAt(i);
            if (c > ' ' && c <= '~') {
                result.append(c);
            } else {
                result.append('#').append(HexFormat.of().withUpperCase().toHexDigits((byte) c));
            }
        }
        return result.isEmpty() ? NONE : result.toString();
    }

    /** Returns the line of the access log, without a line feed. */
    String toLine() {
        return time + " " + client + " " + method + " " + host + " " + path + " " + status + " " + millis + " " + route
                + " " + task + " " + reason;
    }

    /** Returns empty for a line that a crash has damaged. */
    static Optional<Request> fromLine(String line) {
        String[] fields = line.split(" ", LINE_FIELDS);
        try {
            return fields.length < LINE_FIELDS
                    ? Optional.empty()
                    : Optional.of(new Request(
                            Long.parseLong(fields[0]),
                            fields[1],
                            fields[2],
                            fields[3],
                            fields[4],
                            Integer.parseInt(fields[5]),
                            Long.parseLong(fields[6]),
                            fields[7],
                            fields[8],
                            fields[9]));
        } catch (NumberFormatException e) {
            return Optional.empty();
        }
    }
}
