package org.skep.api.command;

import java.time.Duration;
import org.skep.api.text.Durations;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/** Converts the value of a timeout flag. */
public final class TimeoutConverter implements ITypeConverter<Duration> {

    private static final Duration MAX_TIMEOUT = Duration.ofDays(365);

    @Override
    public Duration convert(String text) {
        Duration duration = Durations.tryParse(text)
                .orElseThrow(() -> new TypeConversionException("use a duration such as 500ms, 90s or 1h30m"));
        if (duration.toMillis() == 0 || duration.compareTo(MAX_TIMEOUT) > 0) {
            throw new TypeConversionException("use a duration from 1ms to 365d");
        }
        return duration;
    }
}
