package org.skep.shell.line;

import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import org.skep.shell.command.CommandIndex;

/**
 * Commands connected by pipes.
 *
 * @param condition when to run the pipeline, depending on the exit status of the previous one
 * @param stages the words of each command; neither list is empty
 * @param input the here-document that the first command reads
 */
public record Pipeline(Condition condition, List<List<ShellWord>> stages, Optional<String> input) {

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

    /** Returns the words of a stage without a prefix such as {@code docker}. */
    public static List<ShellWord> command(List<ShellWord> stage) {
        int prefix = CommandIndex.countIgnoredWords(
                stage.stream().map(ShellWord::text).toList());
        return stage.subList(prefix, stage.size());
    }

    /** Returns a command line with the same words. */
    public String quoted() {
        return stages.stream()
                .map(words ->
                        words.stream().map(word -> ShellLine.quote(word.text())).collect(Collectors.joining(" ")))
                .collect(Collectors.joining(" | "));
    }

    public int start() {
        return stages.get(0).get(0).start();
    }

    public int end() {
        List<ShellWord> last = stages.get(stages.size() - 1);
        return last.get(last.size() - 1).end();
    }
}
