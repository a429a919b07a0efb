package org.skep.itests;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** Converts the examples of a page of the manual to a shell script. */
public final class ManualCommands {

    static final String GETTING_STARTED = "docs/guides/getting-started.md";
    static final String SECOND_PART = "## Run an application with a database";

    private static final Pattern CODE_BLOCK = Pattern.compile("```(sh|console)\n(.*?)```", Pattern.DOTALL);

    private ManualCommands() {}

    /** Returns the commands from a heading up to the next {@code end}, except the blocks that build Skep. */
    public static String between(String page, String start, String end) throws IOException {
        String text = Files.readString(Distribution.sources().resolve(page));
        int position = text.indexOf(start);
        assertThat(position).as("the position of \"%s\" in %s", start, page).isNotNegative();
        return CODE_BLOCK
                .matcher(text.substring(position, text.indexOf(end, position + start.length())))
                .results()
                .filter(block -> !block.group(2).contains("./mvnw"))
                .map(block -> block.group(1).equals("sh") ? block.group(2) : commandsOf(block.group(2)))
                .collect(Collectors.joining("\n"))
                // A failure before "&&" would not end the script.
                .replace(" && ", "\n");
    }

    /** The lines at the prompt become the input of the preceding command. */
    private static String commandsOf(String transcript) {
        return transcript
                .replaceAll("(?m)^(?!\\$ |swarm> ).*\n", "")
                .replaceAll("\n((?:swarm> .*\n)+)", " <<'END'\n$1END\n")
                .replaceAll("(?m)^(\\$|swarm>) ", "");
    }
}
