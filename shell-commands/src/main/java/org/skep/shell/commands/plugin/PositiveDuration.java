package org.skep.shell.commands.plugin;

import java.time.Duration;
import org.skep.api.SkepException;
import org.skep.api.text.Durations;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/** Converts the value of a timeout flag. */
public final class PositiveDuration implements ITypeConverter<Duration> {

    @Override
    public Duration convert(String text) {
        try {
            Duration duration = Durations.parse("timeout", text);
            if (duration.toMillis() > 0 && duration.toHours() < 24) {
                return duration;
            }
        } catch (SkepException e) {
            throw new TypeConversionException(e.line());
        }
        throw new TypeConversionException(
                "the timeout " + text + " is out of range (use at least 1ms and less than 24h)");
    }
}
