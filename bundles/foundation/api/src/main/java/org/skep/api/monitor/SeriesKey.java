package org.skep.api.monitor;

import java.util.Objects;

/**
 * Identifies a series of the {@link History}.
 *
 * @param kind the kind of the subject: {@link #SERVICE}, {@link #NODE}, {@code route}, or a plug-in's own kind
 * @param subject the name of a service, the ID of a node, or the host name and path of a route
 * @param measure a lower-case name, such as {@code cpu}
 */
public record SeriesKey(String kind, String subject, String measure, Unit unit) {

    public static final String SERVICE = "service";
    public static final String NODE = "node";

    private static final int MAX_LENGTH = 1_200;

    public SeriesKey {
        if (kind.length() + subject.length() + measure.length() > MAX_LENGTH) {
            throw new IllegalArgumentException("the key of a series has more than " + MAX_LENGTH + " characters");
        }
        Objects.requireNonNull(unit);
    }
}
