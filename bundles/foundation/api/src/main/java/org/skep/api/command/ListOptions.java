package org.skep.api.command;

import picocli.CommandLine.Option;

/** The flags that all list commands share. Add them to a command with picocli's {@code @Mixin}. */
public final class ListOptions {

    @Recorded
    @Option(
            names = "--format",
            paramLabel = "FORMAT",
            description = "'table', 'table TEMPLATE', 'json', 'yaml', or a Go template")
    private String format = "";

    @Option(
            names = {"-q", "--quiet"},
            description = "Only display IDs")
    private boolean quiet;

    @Option(names = "--no-trunc", description = "Do not truncate output")
    private boolean noTrunc;

    /** Returns the value of {@code --format}, or an empty string for the default table. */
    public String format() {
        return format;
    }

    public boolean quiet() {
        return quiet;
    }

    public boolean noTrunc() {
        return noTrunc;
    }
}
