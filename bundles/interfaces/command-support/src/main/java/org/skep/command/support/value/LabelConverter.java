package org.skep.command.support.value;

import picocli.CommandLine.ITypeConverter;

/** Converts a {@code KEY=VALUE} flag. */
public final class LabelConverter implements ITypeConverter<KeyValue> {

    @Override
    public KeyValue convert(String text) {
        return KeyValue.parse(text);
    }
}
