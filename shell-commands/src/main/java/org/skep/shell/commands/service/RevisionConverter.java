package org.skep.shell.commands.service;

import org.skep.command.support.value.ValueErrors;
import picocli.CommandLine.ITypeConverter;

/** Parses a revision number, which starts at 1. */
public final class RevisionConverter implements ITypeConverter<Long> {

    @Override
    public Long convert(String text) {
        if (!text.matches("[1-9]\\d{0,17}")) {
            throw ValueErrors.invalid(text, "a revision", "use a number that \"service history\" lists");
        }
        return Long.parseLong(text);
    }
}
