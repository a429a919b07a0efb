package org.skep.shell.line;

import java.util.BitSet;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.skep.api.text.Secrecy;
import org.skep.shell.filter.PipeFilter;

/** Masks the standard input in a line that {@code source --echo} prints, because the input may be a secret. */
public final class InlineInput {

    /** Finds a value whose quote or '#' hides the pipe from the parser, and a here-string. */
    private static final Pattern UNPARSED_VALUE = Pattern.compile(
            "^(?:echo )?+(?<piped>[^\n]*?) ?(?<!\\|)\\| *+(?:(?:sudo|docker|skep) ++)*+secret |<<< *+(?<string>[^\n]*)",
            Pattern.MULTILINE);

    private InlineInput() {}

    /** Replaces here-documents, text that is piped into a command, and text that looks like either. */
    public static String mask(String text) {
        BitSet hidden = findParsed(text);
        Matcher value = UNPARSED_VALUE.matcher(text);
        while (value.find()) {
            String group = value.group("piped") != null ? "piped" : "string";
            hidden.set(value.start(group), value.end(group));
        }
        if (ShellLine.isIncomplete(text) && text.indexOf('\n') >= 0) {
            // An open quote contains the rest of the file.
            hidden.set(text.indexOf('\n') + 1, text.length());
        }
        TerminalInput.findPastedValue(text).ifPresent(start -> hidden.set(start, text.length()));
        return replace(text, hidden);
    }

    private static BitSet findParsed(String text) {
        ShellLine line = ShellLine.parseLenient(text);
        BitSet hidden = new BitSet();
        for (HereDocument.Body body : line.documents().values()) {
            int end = body.end() > body.start() && text.charAt(body.end() - 1) == '\n' ? body.end() - 1 : body.end();
            hidden.set(body.start(), end);
        }
        for (Pipeline pipeline : line.pipelines()) {
            List<ShellWord> source = Pipeline.command(pipeline.stages().get(0));
            if (pipeline.stages().size() < 2 || source.isEmpty()) {
                continue;
            }
            List<String> receivers = pipeline.stages().stream()
                    .skip(1)
                    .flatMap(stage -> Pipeline.command(stage).stream().limit(1))
                    .map(ShellWord::text)
                    .toList();
            int kept = source.get(0).text().matches("echo|printf") ? 1 : 0;
            if (kept < source.size()
                    && (kept == 1 ? !PipeFilter.NAMES.containsAll(receivers) : receivers.contains("secret"))) {
                hidden.set(source.get(kept).start(), source.getLast().end());
            }
        }
        return hidden;
    }

    private static String replace(String text, BitSet hidden) {
        StringBuilder masked = new StringBuilder();
        int copied = 0;
        for (int start = hidden.nextSetBit(0); start >= 0; start = hidden.nextSetBit(copied)) {
            masked.append(text, copied, start).append(Secrecy.STARS);
            copied = hidden.nextClearBit(start);
        }
        return masked.append(text, copied, text.length()).toString();
    }
}
