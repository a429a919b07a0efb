package org.skep.command.support.value;

import picocli.CommandLine.ITypeConverter;

/** Parses the value of {@code --user}. */
public final class UserConverter implements ITypeConverter<String> {
    @Override
    public String convert(String text) {
        return ContainerUserParser.parse(text);
    }
}
