package org.skep.shell.line;

import java.util.BitSet;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.skep.api.text.Secrecy;
import org.skep.shell.filter.PipeFilter;

/** Masks the standard input that is part of a command line, because the input may be a secret. */
public final class InlineInput {

    /** Also matches if a quote or a '#' in the value has hidden the pipe from the parser. */
    private static final Pattern PIPE_INTO_SECRET =
            Pattern.compile("(?<!\\|)\\|\\s*+(?:(?:sudo|docker|skep)\\s++)*+secret\\s");

    private InlineInput() {}

    /** Replaces the here-documents, and the words before a pipe into a command other than a filter. */
    public static String mask(String text) {
        ShellLine line = ShellLine.parseLenient(text);
        BitSet hidden = new BitSet();
        line.documents()
                .values()
                .forEach(body -> hidden.set(
                        body.start(),
                        text.startsWith("\n", body.end() - 1) ? Math.max(body.start(), body.end() - 1) : body.end()));
        for (Pipeline pipeline : line.pipelines()) {
            List<ShellWord> first = pipeline.stages().get(0);
            int kept = first.get(0).text().equals("echo") ? 1 : 0;
            if (kept < first.size()
                    && pipeline.stages().stream()
                            .skip(1)
                            .anyMatch(words ->
                                    !PipeFilter.NAMES.contains(words.get(0).text()))) {
                hidden.set(first.get(kept).start(), first.get(first.size() - 1).end());
            }
        }
        Matcher pipe = PIPE_INTO_SECRET.matcher(text);
        while (pipe.find()) {
            if (!hidden.get(pipe.start())) {
                int start = text.lastIndexOf('\n', pipe.start()) + 1;
                start += text.startsWith("echo ", start) ? "echo ".length() : 0;
                int end =
                        pipe.start() > start && text.charAt(pipe.start() - 1) == ' ' ? pipe.start() - 1 : pipe.start();
                hidden.set(start, Math.max(start, end));
            }
        }
        StringBuilder masked = new StringBuilder();
        int copied = 0;
        for (int start = hidden.nextSetBit(0); start >= 0; start = hidden.nextSetBit(copied)) {
            masked.append(text, copied, start).append(Secrecy.STARS);
            copied = hidden.nextClearBit(start);
        }
        return masked.append(text, copied, text.length()).toString();
    }
}
