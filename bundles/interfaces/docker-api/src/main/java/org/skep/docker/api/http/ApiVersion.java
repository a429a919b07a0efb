package org.skep.docker.api.http;

import java.util.Comparator;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** A version of the Docker Engine API, such as 1.41. */
public record ApiVersion(int major, int minor) implements Comparable<ApiVersion> {

    public static final ApiVersion OLDEST = new ApiVersion(1, 24);
    public static final ApiVersion NEWEST = new ApiVersion(1, 52);

    private static final Pattern PATTERN = Pattern.compile("v(\\d{1,4})(?:\\.(\\d{1,4}))?");
    private static final Comparator<ApiVersion> ORDER =
            Comparator.comparingInt(ApiVersion::major).thenComparingInt(ApiVersion::minor);

    /** Parses a path segment such as {@code v1.41}. Returns empty if the segment is not a version. */
    public static Optional<ApiVersion> parse(String segment) {
        Matcher matcher = PATTERN.matcher(segment);
        return matcher.matches()
                ? Optional.of(new ApiVersion(
                        Integer.parseInt(matcher.group(1)),
                        matcher.group(2) == null ? 0 : Integer.parseInt(matcher.group(2))))
                : Optional.empty();
    }

    /** Returns whether this version is older than 1.{@code minor}. */
    public boolean isBefore(int minor) {
        return compareTo(new ApiVersion(1, minor)) < 0;
    }

    @Override
    public int compareTo(ApiVersion other) {
        return ORDER.compare(this, other);
    }

    @Override
    public String toString() {
        return major + "." + minor;
    }
}
