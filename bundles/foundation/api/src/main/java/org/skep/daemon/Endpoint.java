package org.skep.daemon;

import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.skep.api.SkepException;

/**
 * A host and a port.
 *
 * @param host a host name or an IP address, without brackets
 */
public record Endpoint(String host, int port) {

    /** The default port of managers. */
    public static final int MANAGER_PORT = 2377;

    /** Groups: 1 is a host in brackets, 2 is a plain host, 3 is the port, and 4 is an IPv6 address without brackets. */
    private static final Pattern ADDRESS_PATTERN =
            Pattern.compile("(?:\\[([^\\[\\]]+)]|([^:\\[\\]]+))(?::(\\d{1,5}))?|([^\\[\\]]*:[^\\[\\]]*:[^\\[\\]]*)");

    private static final int MAX_PORT = 65_535;

    public Endpoint {
        if (host.isEmpty() || port < 1 || port > MAX_PORT) {
            throw new IllegalArgumentException(host + ":" + port);
        }
    }

    /**
     * Parses {@code HOST}, {@code HOST:PORT}, {@code [IPV6]:PORT} or {@code IPV6}.
     *
     * @param defaultPort used if the text has no port
     * @throws SkepException {@code INVALID_ADDRESS} if the text is invalid
     */
    public static Endpoint parse(String text, int defaultPort) {
        Matcher matcher = ADDRESS_PATTERN.matcher(text);
        if (!matcher.matches()) {
            throw invalid(text);
        }
        String host = matcher.group(1) != null
                ? matcher.group(1)
                : matcher.group(2) != null ? matcher.group(2) : matcher.group(4);
        int port = matcher.group(3) == null ? defaultPort : Integer.parseInt(matcher.group(3));
        if (port < 1 || port > MAX_PORT) {
            throw invalid(text);
        }
        return new Endpoint(host, port);
    }

    private static SkepException invalid(String text) {
        return SkepException.user(
                "INVALID_ADDRESS", "invalid address '" + text + "'", "HOST or HOST:PORT, with a port from 1 to 65535");
    }

    /** Returns the Raft endpoint of the manager at this endpoint, which uses the next port. */
    public Endpoint raft() {
        return new Endpoint(host, port + 1);
    }

    @Override
    public String toString() {
        return (host.contains(":") ? "[" + host + "]" : host) + ":" + port;
    }
}
