package org.skep.api.monitor;

import java.util.Map;

/**
 * One sample. Samples with the same name must have the same type and help text.
 *
 * @param name a Prometheus name; Skep adds the prefix {@code skep_}, and the suffix {@code _total} for a counter
 */
public record Metric(String name, Type type, String help, Map<String, String> labels, double value) {

    /** The Prometheus type. */
    public enum Type {
        GAUGE,
        COUNTER
    }

    public Metric {
        labels = Map.copyOf(labels);
    }

    public static Metric gauge(String name, String help, Map<String, String> labels, double value) {
        return new Metric(name, Type.GAUGE, help, labels, value);
    }

    public static Metric counter(String name, String help, Map<String, String> labels, double value) {
        return new Metric(name, Type.COUNTER, help, labels, value);
    }
}
