package org.skep.command.support.service;

import org.skep.command.support.value.NumberParser;
import org.skep.command.support.value.ValueErrors;
import picocli.CommandLine.ITypeConverter;

/** A {@code SERVICE=REPLICAS} argument of {@code service scale} or {@code compose up --scale}. */
public record ScaleArgument(String service, long replicas) {

    public static final class Converter implements ITypeConverter<ScaleArgument> {

        @Override
        public ScaleArgument convert(String text) {
            int equals = text.lastIndexOf('=');
            if (equals <= 0) {
                throw ValueErrors.invalid(text, "a scale", "use SERVICE=REPLICAS, such as web=3");
            }
            return new ScaleArgument(text.substring(0, equals), NumberParser.replicas(text.substring(equals + 1)));
        }
    }
}
