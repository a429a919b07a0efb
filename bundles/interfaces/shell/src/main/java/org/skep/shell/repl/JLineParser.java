package org.skep.shell.repl;

import java.util.ArrayList;
import java.util.List;
import org.jline.reader.CompletingParsedLine;
import org.jline.reader.EOFError;
import org.jline.reader.ParsedLine;
import org.jline.reader.Parser;
import org.skep.api.SkepException;
import org.skep.shell.line.ShellLine;

/** Adapts the shell's parser to JLine. */
final class JLineParser implements Parser {

    @Override
    public ParsedLine parse(String line, int cursor, ParseContext context) {
        if (context == ParseContext.ACCEPT_LINE && ShellLine.isIncomplete(line)) {
            throw new EOFError(-1, -1, "the line is incomplete");
        }
        try {
            return new Parsed(line, cursor, ShellLine.parsePartial(line.substring(0, cursor)));
        } catch (SkepException e) {
            return new Parsed(line, cursor, ShellLine.parsePartial(""));
        }
    }

    record Parsed(String line, int cursor, ShellLine.PartialCommand partialCommand) implements CompletingParsedLine {

        @Override
        public String word() {
            return partialCommand.current().text();
        }

        @Override
        public int wordCursor() {
            return word().length();
        }

        @Override
        public int wordIndex() {
            return partialCommand.before().size();
        }

        @Override
        public List<String> words() {
            List<String> words = new ArrayList<>(partialCommand.before());
            words.add(word());
            return words;
        }

        @Override
        public CharSequence escape(CharSequence candidate, boolean complete) {
            // Do not quote an empty word: JLine's completion menu erases as many characters as this method returns, and
            // would erase two too many.
            return candidate.length() == 0 ? "" : ShellLine.quote(candidate.toString());
        }

        @Override
        public int rawWordCursor() {
            return partialCommand.current().end() - partialCommand.current().start();
        }

        @Override
        public int rawWordLength() {
            return rawWordCursor();
        }
    }
}
