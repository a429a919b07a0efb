package org.skep.api.command;

import org.skep.api.text.Durations;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/** Converts the value of a flag that takes a number of seconds, and also accepts a duration. */
public final class SecondsConverter implements ITypeConverter<Double> {

    @Override
    public Double convert(String text) {
        try {
            return Durations.tryParse(text)
                    .map(duration -> duration.toMillis() / 1000.0)
                    .orElseGet(() -> Double.valueOf(text));
        } catch (NumberFormatException e) {
            throw new TypeConversionException("use a number of seconds, or a duration such as 1m30s");
        }
    }
}
