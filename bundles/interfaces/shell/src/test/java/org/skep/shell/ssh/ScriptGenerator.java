package org.skep.shell.ssh;

import java.util.Random;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Generates scripts in the syntax that Skep shares with a POSIX shell. The commands are "words" and "lines". */
record ScriptGenerator(Random random) {

    String script() {
        return repeat(6, this::line) + "words end\n";
    }

    private String line() {
        return switch (random.nextInt(6)) {
            case 0 -> oneOf("\n", "# it's <<EOF \\\n");
            case 1 ->
                "lines" + oneOf("<<", " << ", " <<-") + oneOf("'EOF'", "\\EOF", "E\"O\"F") + oneOf("", "; " + words())
                        + "\n" + text("'", "\"", "\\", "$a", "EOF.") + "\nEOF\n";
            case 2 -> "lines <<EOF &&\n" + text("'", "\"") + "\nEOF\n" + words() + "\n";
            case 3 -> "echo a |" + oneOf("", "\n", " # \"\n") + "lines\n";
            default -> words() + repeat(2, () -> oneOf(";", " && ", "||", " &&\n\n", " || # '\n") + words()) + "\n";
        };
    }

    private String words() {
        return "words" + repeat(3, () -> oneOf(" ", "  ", " \\\n ") + repeat(3, this::partOfWord));
    }

    private String partOfWord() {
        return switch (random.nextInt(3)) {
            case 0 -> "'" + text("\"", "\\", "$a", "`") + "'";
            case 1 -> '"' + text("'", "\\\"", "\\\\", "\\\n", "\\a") + '"';
            default -> oneOf("a", "b#", "''", "\\ c", "\\'", "\\;", "\\$", "\\\\", "d\\\ne");
        };
    }

    private String text(String... special) {
        return repeat(
                5,
                () -> random.nextBoolean()
                        ? oneOf(special)
                        : oneOf("a", " ", "\n", "\n\t", "\nwords x\n", ";", "|", "&", "#", "<<X", "{{", "}}"));
    }

    private String repeat(int max, Supplier<String> part) {
        return Stream.generate(part).limit(1 + random.nextInt(max)).collect(Collectors.joining());
    }

    private String oneOf(String... choices) {
        return choices[random.nextInt(choices.length)];
    }
}
