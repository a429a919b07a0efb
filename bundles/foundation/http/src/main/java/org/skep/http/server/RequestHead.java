package org.skep.http.server;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Map.Entry;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The request line and headers. Ambiguous requests are rejected, because the engine could interpret a forwarded request
 * differently.
 *
 * @param http11 true for HTTP/1.1, false for HTTP/1.0
 * @param length the length of the body, or {@link #CHUNKED}
 */
record RequestHead(
        String method, RequestTarget target, boolean http11, List<Entry<String, String>> headers, long length) {

    /** The maximum size of the request line and headers, in bytes. */
    static final int MAX_SIZE = 64 * 1024;

    static final long CHUNKED = -1;

    private static final int MAX_HEADERS = 256;
    private static final int MAX_QUOTED_LENGTH = 64;
    private static final Pattern REQUEST_LINE = Pattern.compile("([A-Z]{1,20}) (\\S+) HTTP/1\\.([01])");
    private static final String TOKEN_SYMBOLS = "!#$%&'*+.^_`|~-";
    private static final Pattern LENGTH = Pattern.compile("[0-9]{1,18}");

    RequestHead {
        headers = List.copyOf(headers);
    }

    static RequestHead read(ConnectionInput input) throws IOException {
        String requestLine = input.readLine(MAX_SIZE);
        Matcher matcher = REQUEST_LINE.matcher(requestLine);
        if (!matcher.matches()) {
            throw new BadRequestException("'" + abbreviate(requestLine) + "' is not of the form METHOD /PATH HTTP/1.1");
        }
        boolean http11 = matcher.group(3).equals("1");
        List<Entry<String, String>> headers = headers(input, MAX_SIZE - requestLine.length());
        int hostHeaderCount = values(headers, "Host").size();
        if (hostHeaderCount > 1 || http11 && hostHeaderCount == 0) {
            throw new BadRequestException("the request must have exactly one Host header");
        }
        return new RequestHead(
                matcher.group(1), RequestTarget.parse(matcher.group(2)), http11, headers, length(headers, http11));
    }

    private static List<Entry<String, String>> headers(ConnectionInput input, int maxBytes) throws IOException {
        List<Entry<String, String>> headers = new ArrayList<>();
        int remaining = maxBytes;
        for (String line = input.readLine(remaining); !line.isEmpty(); line = input.readLine(remaining)) {
            remaining -= line.length();
            if (headers.size() == MAX_HEADERS) {
                throw new BadRequestException(431, "there are more than " + MAX_HEADERS + " headers");
            }
            headers.add(parseHeader(line));
        }
        return headers;
    }

    /**
     * Parses a header line. A folded (continuation) line is rejected, because its name would start with white space.
     */
    private static Entry<String, String> parseHeader(String line) throws BadRequestException {
        int colon = line.indexOf(':');
        String name = colon < 0 ? line : line.substring(0, colon);
        if (colon < 0 || !isToken(name)) {
            throw new BadRequestException(
                    "'" + abbreviate(name) + "' is not a valid header name: expected NAME: VALUE");
        }
        return Map.entry(name, line.substring(colon + 1).strip());
    }

    private static boolean isToken(String text) {
        for (int i = 0; i < text.length(); i++) {
            char c = text.charAt(i);
            boolean alphanumeric = c >= 'a' && c <= 'z' || c >= 'A' && c <= 'Z' || c >= '0' && c <= '9';
            if (!alphanumeric && TOKEN_SYMBOLS.indexOf(c) < 0) {
                return false;
            }
        }
        return !text.isEmpty();
    }

    private static long length(List<Entry<String, String>> headers, boolean http11) throws BadRequestException {
        List<String> lengths = values(headers, "Content-Length");
        List<String> codings = values(headers, "Transfer-Encoding");
        if (!codings.isEmpty()) {
            if (!http11
                    || !lengths.isEmpty()
                    || codings.size() > 1
                    || !codings.get(0).equalsIgnoreCase("chunked")) {
                throw new BadRequestException(
                        "Transfer-Encoding must be 'chunked', once, in HTTP/1.1 and without Content-Length");
            }
            return CHUNKED;
        }
        if (lengths.isEmpty()) {
            return 0;
        }
        if (lengths.size() > 1 || !LENGTH.matcher(lengths.get(0)).matches()) {
            throw new BadRequestException(
                    "Content-Length must be one number, not '" + abbreviate(String.join("', '", lengths)) + "'");
        }
        return Long.parseLong(lengths.get(0));
    }

    private static String abbreviate(String text) {
        return text.length() <= MAX_QUOTED_LENGTH ? text : text.substring(0, MAX_QUOTED_LENGTH) + "...";
    }

    private static List<String> values(List<Entry<String, String>> headers, String name) {
        List<String> values = new ArrayList<>();
        for (Entry<String, String> header : headers) {
            if (header.getKey().equalsIgnoreCase(name)) {
                values.add(header.getValue());
            }
        }
        return values;
    }

    Optional<String> header(String name) {
        List<String> values = values(headers, name);
        return values.isEmpty() ? Optional.empty() : Optional.of(values.get(0));
    }

    /** Returns whether the client allows another request on the connection. */
    boolean keepAlive() {
        String options = String.join(",", values(headers, "Connection"));
        return http11
                && (options.isEmpty()
                        || Stream.of(options.split(","))
                                .noneMatch(option -> option.strip().equalsIgnoreCase("close")));
    }

    boolean expectsContinue() {
        return http11
                && header("Expect").filter("100-continue"::equalsIgnoreCase).isPresent();
    }
}
