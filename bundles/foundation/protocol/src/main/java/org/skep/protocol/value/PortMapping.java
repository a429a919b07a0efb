package org.skep.protocol.value;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.skep.api.util.RequestMemory;
import org.skep.protocol.PortConfig;

/** Published ports in their short form: {@code [PUBLISHED:]TARGET[/PROTOCOL]}, where both ports may be ranges. */
public final class PortMapping {

    /** The expected format, for error messages. */
    public static final String FORM = "use 8080:80, or published=8080,target=80";

    private static final Pattern MAPPING =
            Pattern.compile("(?:(\\d{1,6}(?:-\\d{1,6})?):)?(\\d{1,6}(?:-\\d{1,6})?)(?:/(\\w+))?");
    private static final int MAX_PORT = 65535;

    /** A few characters expand to thousands of ports. Includes the copies and the output that callers create. */
    private static final long BYTES_PER_PORT = 512;

    private PortMapping() {}

    /** Parses a mapping. Returns several ports if the text has a range. */
    public static List<PortConfig> parse(String text) {
        if (text.indexOf(':') != text.lastIndexOf(':')) {
            throw invalid(text, "a host address cannot be given: " + FORM);
        }
        Matcher mapping = MAPPING.matcher(text);
        if (!mapping.matches()) {
            throw invalid(text, FORM);
        }
        PortConfig template = PortConfig.newBuilder()
                .setProtocol(protocol(mapping.group(3) == null ? "tcp" : mapping.group(3), text))
                .build();
        return pairs(mapping.group(2), Optional.ofNullable(mapping.group(1)), template, text);
    }

    /**
     * Maps two ranges port by port, or a whole published range to one target port, as Docker does.
     *
     * @param published empty for any free port
     * @param template the settings that all resulting ports share
     * @param text the complete input, for error messages
     */
    public static List<PortConfig> pairs(String target, Optional<String> published, PortConfig template, String text) {
        Range targetRange = Range.of(target, text);
        Optional<Range> publishedRange = published.map(range -> Range.of(range, text));
        int size = publishedRange.orElse(targetRange).size();
        if (targetRange.size() != size && targetRange.size() != 1) {
            throw invalid(text, "both ranges must have the same length");
        }
        RequestMemory.current().reserve(size * BYTES_PER_PORT);
        List<PortConfig> ports = new ArrayList<>();
        for (int i = 0; i < size; i++) {
            int offset = i;
            ports.add(template.toBuilder()
                    .setTargetPort(targetRange.first + (targetRange.size() == 1 ? 0 : i))
                    .setPublishedPort(
                            publishedRange.map(range -> range.first + offset).orElse(0))
                    .build());
        }
        return ports;
    }

    /**
     * Parses a protocol name.
     *
     * @param text the complete input, for error messages
     */
    public static PortConfig.Protocol protocol(String value, String text) {
        return switch (value.toLowerCase(Locale.ROOT)) {
            case "tcp" -> PortConfig.Protocol.TCP;
            case "udp" -> PortConfig.Protocol.UDP;
            case "sctp" -> PortConfig.Protocol.SCTP;
            default -> throw invalid(text, "protocol is tcp, udp or sctp, not '" + ValueException.shown(value) + "'");
        };
    }

    /**
     * Parses a port number.
     *
     * @param text the complete input, for error messages
     */
    public static int number(String value, String text) {
        if (!value.matches("\\d{1,6}")) {
            throw invalid(text, "'" + ValueException.shown(value) + "' is not a number from 1 to " + MAX_PORT);
        }
        int number = Integer.parseInt(value);
        if (number < 1 || number > MAX_PORT) {
            throw invalid(text, number + " is not within 1 to " + MAX_PORT);
        }
        return number;
    }

    private static ValueException invalid(String text, String hint) {
        return new ValueException(text, "a port", hint);
    }

    private record Range(int first, int last) {

        static Range of(String range, String text) {
            int dash = range.indexOf('-');
            int first = number(dash < 0 ? range : range.substring(0, dash), text);
            int last = dash < 0 ? first : number(range.substring(dash + 1), text);
            if (last < first) {
                throw invalid(text, range + " runs backwards");
            }
            return new Range(first, last);
        }

        int size() {
            return last - first + 1;
        }
    }
}
