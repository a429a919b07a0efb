package org.skep.shell.commands.volume;

import org.skep.protocol.value.ValueException;
import org.skep.protocol.volume.RelocatePolicy;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/** Parses the value of {@code --relocate}. */
final class RelocateConverter implements ITypeConverter<RelocatePolicy> {
    static final String DESCRIPTION =
            "What happens if the volume's node cannot run its task: copy, wait, restore or empty";

    @Override
    public RelocatePolicy convert(String text) {
        return switch (text) {
            case "copy" -> RelocatePolicy.COPY;
            case "wait" -> RelocatePolicy.WAIT;
            case "restore" -> RelocatePolicy.RESTORE;
            case "empty" -> RelocatePolicy.EMPTY;
            default ->
                throw new TypeConversionException(ValueException.shown(text) + " is not copy, wait, restore or empty");
        };
    }
}
