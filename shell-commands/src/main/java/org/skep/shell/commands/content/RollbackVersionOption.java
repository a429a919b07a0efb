package org.skep.shell.commands.content;

import java.util.List;
import java.util.OptionalLong;
import org.skep.api.command.Recorded;
import org.skep.command.support.value.ValueErrors;
import org.skep.control.Contents;
import org.skep.protocol.control.Content;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.Option;

/** Mixin for {@code --to}, the version of a secret or config to roll back to. */
public final class RollbackVersionOption {

    @Recorded
    @Option(
            names = "--to",
            paramLabel = "VERSION",
            description = "Version to roll back to, as listed by \"history\" (default: the previous version)",
            converter = Converter.class)
    private Long number;

    /**
     * Returns the version to roll back to, or empty if there is no earlier version. Resolves the default to a number,
     * so that a retry rolls back to the same version.
     */
    public OptionalLong resolve(Contents<?, ?> versions, String reference) {
        if (number != null) {
            return OptionalLong.of(number);
        }
        List<Content> newestFirst = versions.history(reference);
        return newestFirst.size() < 2
                ? OptionalLong.empty()
                : OptionalLong.of(newestFirst.get(1).getNumber());
    }

    static final class Converter implements ITypeConverter<Long> {

        @Override
        public Long convert(String text) {
            if (!text.matches("[1-9]\\d{0,17}")) {
                throw ValueErrors.invalid(text, "a version", "use a number that \"history\" lists");
            }
            return Long.parseLong(text);
        }
    }
}
