package org.skep.command.support.value;

import picocli.CommandLine.ITypeConverter;

/** Converts the value of {@code --since} or {@code --until}. */
public final class TimeConverter implements ITypeConverter<TimeArgument> {

    @Override
    public TimeArgument convert(String text) {
        return TimeArgument.parse(text);
    }
}
