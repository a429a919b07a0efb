package org.skep.shell.line;

import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;

/** Builds a word or a here-document, and notes the references that other shells would replace. */
final class WordBuilder {

    private static final Pattern SUBSTITUTION = Pattern.compile("\\$\\([^)]{0,1024}\\)");

    private final Variables variables;
    private final StringBuilder text = new StringBuilder();
    private final List<HereDocument.Value> values = new ArrayList<>();
    private final List<Placeholder.Candidate> candidates = new ArrayList<>();

    WordBuilder(Variables variables) {
        this.variables = variables;
    }

    void append(char quoted) {
        text.append(quoted);
    }

    /** Appends the character or the variable at the position, and returns the position that follows. */
    int expand(CharSequence source, int position) {
        char first = source.charAt(position);
        int length = text.length();
        int next = variables.append(source, position, text);
        if (first == '$' && next > position + 1) {
            values.add(new HereDocument.Value(length, text.length()));
        } else if (first == '$' || first == '`') {
            // A substitution can end in a later word.
            candidates.add(new Placeholder.Candidate(
                    length,
                    SUBSTITUTION
                            .matcher(source)
                            .region(position, source.length())
                            .lookingAt()));
        }
        return next;
    }

    WordBuilder expandAll(String source) {
        int position = 0;
        while (position < source.length()) {
            position = expand(source, position);
        }
        return this;
    }

    ShellWord build(String raw, int start) {
        String word = text.toString();
        return new ShellWord(
                word,
                start,
                start + raw.length(),
                raw.equals(word),
                Placeholder.find(word, candidates),
                List.copyOf(values),
                raw.matches("-{0,2}\\$\\{\\w+}"));
    }

    HereDocument.Body buildBody(int start, int end) {
        String body = text.toString();
        return new HereDocument.Body(body, start, end, Placeholder.find(body, candidates), List.copyOf(values));
    }
}
