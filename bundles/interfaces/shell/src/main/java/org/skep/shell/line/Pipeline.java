package org.skep.shell.line;

import java.util.List;

/**
 * Commands connected by pipes.
 *
 * @param condition when to run the pipeline, depending on the exit status of the previous one
 * @param stages the words of each command; neither list is empty
 */
public record Pipeline(Condition condition, List<List<ShellWord>> stages) {

    public Pipeline {
        stages = List.copyOf(stages);
    }

    /** The operator before a pipeline. */
    public enum Condition {
        /** {@code ;} or nothing. */
        ALWAYS,
        /** {@code &&} */
        AFTER_SUCCESS,
        /** {@code ||} */
        AFTER_FAILURE
    }

    public int start() {
        return stages.get(0).get(0).start();
    }

    public int end() {
        List<ShellWord> last = stages.get(stages.size() - 1);
        return last.get(last.size() - 1).end();
    }
}
