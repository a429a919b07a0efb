package org.skep.http.server;

import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.Locale;

/**
 * The value of the Date header, cached for one second.
 *
 * @param second Unix time
 */
record DateHeader(long second, String text) {

    private static final DateTimeFormatter FORMAT = DateTimeFormatter.ofPattern(
                    "EEE, dd MMM yyyy HH:mm:ss 'GMT'", Locale.US)
            .withZone(ZoneOffset.UTC);

    private static volatile DateHeader last = of(0);

    static String now() {
        long second = System.currentTimeMillis() / 1000;
        DateHeader cached = last;
        if (cached.second != second) {
            cached = of(second);
            last = cached;
        }
        return cached.text;
    }

    private static DateHeader of(long second) {
        return new DateHeader(second, FORMAT.format(Instant.ofEpochSecond(second)));
    }
}
