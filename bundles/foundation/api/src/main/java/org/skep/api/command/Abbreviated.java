package org.skep.api.command;

/** The value of a {@link Column} that is short in pipes and templates, and complete on a terminal, which wraps it. */
public record Abbreviated(String brief, String complete) {

    @Override
    public String toString() {
        return brief;
    }
}
