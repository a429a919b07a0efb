package org.skep.command.support.value;

import com.google.protobuf.Duration;
import org.skep.protocol.Times;
import org.skep.protocol.value.GoDuration;
import picocli.CommandLine.ITypeConverter;

/** Converts a Go-style duration flag to a protobuf duration. */
public final class DurationConverter implements ITypeConverter<Duration> {

    @Override
    public Duration convert(String text) {
        return Times.duration(ValueErrors.parse(GoDuration::parse, text));
    }
}
