package org.skep.http.server;

import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;

/**
 * The path and query of a request as received, except that repeated slashes are merged.
 *
 * @param query without the question mark; empty if there is none
 */
record RequestTarget(String path, String query) {

    private static final Pattern SLASHES = Pattern.compile("/{2,}");

    static RequestTarget parse(String text) throws BadRequestException {
        int questionMark = text.indexOf('?');
        String path = questionMark < 0 ? text : text.substring(0, questionMark);
        String query = questionMark < 0 ? "" : text.substring(questionMark + 1);
        // Reject backslashes, because some servers treat them as slashes.
        if (!path.startsWith("/") || path.indexOf('\\') >= 0 || !isWellFormed(text)) {
            throw new BadRequestException(
                    "the request target must be an ASCII path that starts with /, with %25 for a percent sign");
        }
        String normalized = path.contains("//") ? SLASHES.matcher(path).replaceAll("/") : path;
        for (String segment : normalized.substring(1).split("/", -1)) {
            checkSegment(segment);
        }
        return new RequestTarget(normalized, query);
    }

    /** Returns whether the text is visible ASCII without a fragment, with two hex digits after each percent sign. */
    private static boolean isWellFormed(String text) {
        for (int i = 0; i < text.length(); i++) {
            char c = text.charAt(i);
            if (c <= ' ' || c > '~' || c == '#' || c == '%' && !(isHex(text, i + 1) && isHex(text, i + 2))) {
                return false;
            }
        }
        return true;
    }

    private static boolean isHex(String text, int at) {
        return at < text.length() && HexFormat.isHexDigit(text.charAt(at));
    }

    /** A segment may contain encoded slashes, as image names do, but decoding it must not allow path traversal. */
    private static void checkSegment(String segment) throws BadRequestException {
        if (segment.indexOf('%') < 0 && !segment.equals(".") && !segment.equals("..")) {
            return;
        }
        // Escape plus signs, which URLDecoder would turn into spaces.
        String decoded = decode(segment.replace("+", "%2B"));
        String[] parts = decoded.split("/", -1);
        for (String part : parts) {
            if (part.equals(".") || part.equals("..") || part.isEmpty() && parts.length > 1) {
                throw new BadRequestException("the path must not contain '.', '..' or empty segments, even if encoded");
            }
        }
        if (decoded.chars().anyMatch(Character::isISOControl)) {
            throw new BadRequestException("the path must not contain control characters, even if encoded");
        }
    }

    /** Returns the decoded query parameters. */
    Map<String, List<String>> parameters() {
        Map<String, List<String>> parameters = new LinkedHashMap<>();
        for (String pair : query.split("&")) {
            if (!pair.isEmpty()) {
                int equals = pair.indexOf('=');
                String name = decode(equals < 0 ? pair : pair.substring(0, equals));
                parameters
                        .computeIfAbsent(name, it -> new ArrayList<>())
                        .add(equals < 0 ? "" : decode(pair.substring(equals + 1)));
            }
        }
        return parameters;
    }

    private static String decode(String text) {
        return URLDecoder.decode(text, StandardCharsets.UTF_8);
    }
}
