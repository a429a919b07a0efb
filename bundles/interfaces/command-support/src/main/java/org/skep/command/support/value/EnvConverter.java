package org.skep.command.support.value;

import picocli.CommandLine.ITypeConverter;

/** Parses the value of {@code --env}. */
public final class EnvConverter implements ITypeConverter<EnvVar> {
    @Override
    public EnvVar convert(String text) {
        return EnvVar.parse(text);
    }
}
