package org.skep.shell.run;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.skep.shell.line.Pipeline;
import org.skep.shell.line.ShellWord;

/** Translates the commands of SwarmKit's client that differ from Docker's commands. */
final class SwarmctlCommand {

    private static final String IMAGE_FLAG = "--image";

    private SwarmctlCommand() {}

    /**
     * Returns any other command unchanged.
     *
     * @param atPrompt whether "service inspect" may list tasks; scripts can depend on its JSON
     */
    static List<ShellWord> translate(List<ShellWord> stage, boolean atPrompt) {
        List<ShellWord> command = Pipeline.command(stage);
        int prefix = stage.size() - command.size();
        if (prefix == 0 || !stage.get(prefix - 1).text().equals("swarmctl")) {
            return stage;
        }
        String text = command.stream().map(ShellWord::text).collect(Collectors.joining(" "));
        if (text.equals("cluster inspect default")) {
            return words("swarm", "join-token", "worker").toList();
        }
        if (atPrompt && command.size() == 3 && text.startsWith("service inspect ")) {
            return Stream.concat(words("service", "ps"), Stream.of(command.get(2)))
                    .toList();
        }
        return text.startsWith("service create ") ? withImageLast(command) : stage;
    }

    private static List<ShellWord> withImageLast(List<ShellWord> command) {
        List<ShellWord> words = new ArrayList<>(command);
        for (int i = 2; i < words.size(); i++) {
            String word = words.get(i).text();
            if (word.equals(IMAGE_FLAG) && i + 1 < words.size()) {
                words.remove(i);
                words.add(words.remove(i));
                break;
            }
            if (word.startsWith(IMAGE_FLAG + "=")) {
                words.remove(i);
                words(word.substring(IMAGE_FLAG.length() + 1)).forEach(words::add);
                break;
            }
            // The words after an image belong to the task's command.
            if (!word.startsWith("-") && !words.get(i - 1).text().matches("-[^=]+")) {
                break;
            }
        }
        return words;
    }

    private static Stream<ShellWord> words(String... texts) {
        return Stream.of(texts).map(text -> new ShellWord(text, 0, text.length()));
    }
}
