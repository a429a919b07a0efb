package org.skep.command.support.value;

import java.time.Duration;
import org.skep.protocol.value.GoDuration;
import picocli.CommandLine.ITypeConverter;

/** Accepts all Go durations, such as 0 and 1.5m. */
public final class GoDurationConverter implements ITypeConverter<Duration> {
    @Override
    public Duration convert(String text) {
        return ValueErrors.parse(GoDuration::parse, text);
    }
}
