package org.skep.http.server;

import java.io.IOException;
import java.io.InputStream;
import java.net.ProtocolException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Map.Entry;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.apache.hc.core5.http.Header;
import org.apache.hc.core5.http.HttpException;
import org.apache.hc.core5.http.MessageConstraintException;
import org.apache.hc.core5.http.impl.io.AbstractMessageParser;
import org.apache.hc.core5.http.message.LazyLineParser;
import org.apache.hc.core5.util.CharArrayBuffer;
import org.skep.http.io.StrictInputBuffer;

/**
 * The request line and headers. Ambiguous requests are rejected, because the engine could interpret a forwarded request
 * differently.
 *
 * @param http11 true for HTTP/1.1, false for HTTP/1.0
 * @param length the length of the body, or {@link #CHUNKED}
 */
record RequestHead(
        String method, RequestTarget target, boolean http11, List<Entry<String, String>> headers, long length) {

    static final long CHUNKED = -1;

    private static final int MAX_HEADERS = 256;
    private static final int MAX_QUOTED_LENGTH = 64;
    private static final Pattern REQUEST_LINE = Pattern.compile("([A-Z]{1,20}) (\\S+) HTTP/1\\.([01])");
    static final Pattern HEADER_NAME = Pattern.compile("[\\w!#$%&'*+.^`|~-]+");
    private static final Pattern LENGTH = Pattern.compile("[0-9]{1,18}");

    RequestHead {
        headers = List.copyOf(headers);
    }

    static RequestHead read(ConnectionInput input) throws IOException {
        try {
            return parse(input.buffer(), input.source());
        } catch (MessageConstraintException e) {
            throw new BadRequestException(
                    431,
                    "the request headers exceed the limit of " + MAX_HEADERS + " headers or "
                            + StrictInputBuffer.MAX_HEAD_SIZE / 1024 + " KiB");
        } catch (ProtocolException e) {
            throw new BadRequestException(e.getMessage());
        } catch (HttpException e) {
            // The exception quotes the line, which may hold credentials.
            throw new BadRequestException("a header is not of the form NAME: VALUE");
        }
    }

    private static RequestHead parse(StrictInputBuffer buffer, InputStream in) throws IOException, HttpException {
        buffer.startHead();
        // HttpCore's request parser would accept any method and version, and would normalize the target.
        CharArrayBuffer firstLine = new CharArrayBuffer(128);
        buffer.readLine(firstLine, in);
        String requestLine = firstLine.toString();
        Matcher matcher = REQUEST_LINE.matcher(requestLine);
        if (!matcher.matches()) {
            throw new BadRequestException("'" + abbreviate(requestLine) + "' is not of the form METHOD /PATH HTTP/1.1");
        }
        boolean http11 = matcher.group(3).equals("1");
        List<Entry<String, String>> headers = new ArrayList<>();
        for (Header header :
                AbstractMessageParser.parseHeaders(buffer, in, MAX_HEADERS + 1, -1, LazyLineParser.INSTANCE)) {
            if (!HEADER_NAME.matcher(header.getName()).matches()) {
                throw new BadRequestException("'" + abbreviate(header.getName()) + "' is not a valid header name");
            }
            headers.add(Map.entry(header.getName(), header.getValue()));
        }
        int hostHeaderCount = values(headers, "Host").size();
        if (hostHeaderCount > 1 || http11 && hostHeaderCount == 0) {
            throw new BadRequestException("the request must have exactly one Host header");
        }
        return new RequestHead(
                matcher.group(1), RequestTarget.parse(matcher.group(2)), http11, headers, length(headers, http11));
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
