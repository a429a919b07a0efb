package org.skep.shell.filter;

import java.util.Set;
import java.util.function.Consumer;

/**
 * A pipe stage that transforms lines. Lines are pushed to the filter, so a pipe needs no thread and streams such as
 * {@code service logs -f} appear without delay.
 */
public interface PipeFilter {

    Set<String> NAMES = Set.of("grep", "head", "sort", "tail", "wc");

    /** Called after the options are parsed, before the first line. */
    void start(Consumer<String> next);

    /** @return false if the filter needs no more input */
    boolean accept(String line);

    /**
     * Called at the end of input.
     *
     * @return the exit status
     */
    int end();
}
