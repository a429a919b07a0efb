package org.skep.shell.line;

import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Commands connected by pipes.
 *
 * @param condition when to run the pipeline, depending on the exit status of the previous one
 * @param stages the words of each command; neither list is empty
 * @param document the here-document that the first command reads
 */
public record Pipeline(Condition condition, List<List<ShellWord>> stages, Optional<HereDocument.Body> document) {

    /** Program names that users type from habit, and prompts that are pasted along with a command. */
    private static final Set<String> IGNORED_PREFIXES = Set.of("docker", "skep", "swarmctl", "sudo", "$", "swarm>");

    public Pipeline {
        stages = List.copyOf(stages);
    }

    /** The operator before a pipeline. */
    public enum Condition {
        /** {@code ;} or nothing. */
        ALWAYS,
        /** A line break. After a failure, no further line runs. */
        NEXT_LINE,
        /** {@code &&} */
        AFTER_SUCCESS,
        /** {@code ||} */
        AFTER_FAILURE
    }

    /** Counts the leading words to skip, such as {@code docker} or {@code sudo}. */
    public static int countIgnoredWords(List<String> words) {
        int count = 0;
        while (count < words.size() && IGNORED_PREFIXES.contains(words.get(count))) {
            count++;
        }
        return count;
    }

    /** Returns the words of a stage without a prefix such as {@code docker}. */
    public static List<ShellWord> command(List<ShellWord> stage) {
        int prefix = countIgnoredWords(stage.stream().map(ShellWord::text).toList());
        return stage.subList(prefix, stage.size());
    }

    /** Returns a command line with the same words. */
    public String quoted() {
        return stages.stream()
                .map(words ->
                        words.stream().map(word -> ShellLine.quote(word.text())).collect(Collectors.joining(" ")))
                .collect(Collectors.joining(" | "));
    }

    public Optional<String> input() {
        return document.map(HereDocument.Body::text);
    }

    public int start() {
        return stages.get(0).get(0).start();
    }

    public int end() {
        List<ShellWord> last = stages.getLast();
        return last.getLast().end();
    }
}
