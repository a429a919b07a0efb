package org.skep.http.client;

import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * The response head: the status and headers of an HTTP response.
 *
 * @param headers keyed by name, ignoring case
 */
public record AnswerHead(int status, Map<String, String> headers) {

    /** Switching Protocols: the server hijacks the connection. */
    public static final int SWITCHING = 101;

    private static final int MAX_HEAD_SIZE = 64 * 1024;
    private static final int NO_CONTENT = 204;
    private static final int NOT_MODIFIED = 304;

    /** @throws IOException if the head is malformed or the connection ends before it is complete */
    static AnswerHead read(InputStream in) throws IOException {
        List<String> lines = new ArrayList<>();
        int length = 0;
        for (String text = readLine(in); !text.isEmpty() || lines.isEmpty(); text = readLine(in)) {
            lines.add(text);
            length += text.length();
            if (length > MAX_HEAD_SIZE) {
                throw new IOException("the response headers are too long");
            }
        }
        Map<String, String> headers = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);
        for (String text : lines.subList(1, lines.size())) {
            int colon = text.indexOf(':');
            if (colon > 0) {
                headers.merge(
                        text.substring(0, colon),
                        text.substring(colon + 1).strip(),
                        (first, second) -> first + ", " + second);
            }
        }
        return new AnswerHead(status(lines.get(0)), headers);
    }

    /** Reads a line and strips its terminator. */
    static String readLine(InputStream in) throws IOException {
        StringBuilder text = new StringBuilder();
        for (int next = in.read(); next != '\n'; next = in.read()) {
            if (next < 0) {
                throw new IOException("it closed the connection");
            }
            text.append((char) next);
            if (text.length() > MAX_HEAD_SIZE) {
                throw new IOException("the response is not valid HTTP");
            }
        }
        int end = text.length() - 1;
        return end >= 0 && text.charAt(end) == '\r' ? text.substring(0, end) : text.toString();
    }

    private static int status(String statusLine) throws IOException {
        String[] words = statusLine.split(" ", 3);
        try {
            return Integer.parseInt(words[1]);
        } catch (ArrayIndexOutOfBoundsException | NumberFormatException e) {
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
