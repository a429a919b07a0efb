package org.skep.metrics;

import java.util.HashSet;
import java.util.Locale;
import java.util.Set;
import org.skep.protocol.value.ControlCharacters;

/** Writes metrics in the OpenMetrics text format, using only features that older Prometheus parsers also accept. */
final class OpenMetricsWriter {

    private final StringBuilder text = new StringBuilder();
    private final Set<String> takenNames = new HashSet<>();
    private String family = "";

    /** Starts a gauge metric family. */
    OpenMetricsWriter gauge(String name, String help) {
        return beginFamily(name, "gauge", help);
    }

    /** Starts a counter metric family. The samples must have the suffix {@code _total}. */
    OpenMetricsWriter counter(String name, String help) {
        return beginFamily(name, "counter", help);
    }

    /** Whether a family or a sample with this name has been written. */
    boolean isTaken(String name) {
        return takenNames.contains(name);
    }

    /** Starts a histogram metric family. */
    OpenMetricsWriter histogram(String name, String help) {
        return beginFamily(name, "histogram", help);
    }

    private OpenMetricsWriter beginFamily(String name, String type, String help) {
        family = name;
        takenNames.add(name);
        text.append("# HELP ").append(name).append(' ').append(escape(help)).append('\n');
        text.append("# TYPE ").append(name).append(' ').append(type).append('\n');
        return this;
    }

    /** @param labels alternating label names and values */
    OpenMetricsWriter value(Number value, String... labels) {
        return sample("", value, labels);
    }

    /** @param suffix appended to the family name, such as {@code _bucket} */
    OpenMetricsWriter sample(String suffix, Number value, String... labels) {
        takenNames.add(family + suffix);
        text.append(family).append(suffix);
        for (int i = 0; i < labels.length; i += 2) {
            text.append(i == 0 ? '{' : ',').append(labels[i]).append("=\"");
            text.append(escape(labels[i + 1])).append('"');
        }
        text.append(labels.length == 0 ? " " : "} ").append(formatNumber(value)).append('\n');
        return this;
    }

    String finish() {
        return text + "# EOF\n";
    }

    private static String formatNumber(Number value) {
        if (value instanceof Double number && number.isInfinite()) {
            return number > 0 ? "+Inf" : "-Inf";
        }
        return value instanceof Double fraction ? String.format(Locale.ROOT, "%.6f", fraction) : value.toString();
    }

    private static String escape(String value) {
        return ControlCharacters.replace(
                value.replace("\\", "\\\\").replace("\"", "\\\"").replace("\n", "\\n"));
    }
}
