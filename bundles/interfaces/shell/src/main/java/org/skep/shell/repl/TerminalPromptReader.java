package org.skep.shell.repl;

import java.io.ByteArrayInputStream;
import java.io.IOError;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.jline.keymap.KeyMap;
import org.jline.reader.EndOfFileException;
import org.jline.reader.LineReader;
import org.jline.reader.LineReaderBuilder;
import org.jline.reader.UserInterruptException;
import org.jline.reader.Widget;
import org.jline.reader.impl.DefaultParser;
import org.jline.terminal.Attributes;
import org.jline.terminal.Attributes.LocalFlag;
import org.jline.terminal.Terminal;
import org.jline.utils.NonBlockingReader;
import org.skep.api.SkepException;
import org.skep.shell.session.PromptReader;

/** Reads answers to prompts from a JLine terminal, with or without echo. Answers are not added to the history. */
public record TerminalPromptReader(Terminal terminal) implements PromptReader {

    private static final char NO_ECHO = 0;
    private static final char CTRL_D = 4;
    private static final int MAX_INPUT_LENGTH = 8 << 20;

    /** A line that follows within this time is part of a pasted block, if the terminal does not mark pastes. */
    static final int PASTE_GAP_MILLIS = 200;

    @Override
    public String readHidden(String question) throws InterruptedException {
        return read(reader -> readLine(reader, question, NO_ECHO));
    }

    @Override
    public String readVisible(String question) throws InterruptedException {
        return read(reader -> readLine(reader, question, null));
    }

    @Override
    public InputStream readInput(boolean hidden) throws InterruptedException {
        String text = read(hidden ? this::readHiddenBlock : this::readUntilEnd);
        return new ByteArrayInputStream(text.getBytes(StandardCharsets.UTF_8));
    }

    /** One line has no line break at its end, because such a value is usually a password. */
    private String readHiddenBlock(LineReader reader) {
        reader.setOpt(LineReader.Option.BRACKETED_PASTE);
        StringBuilder text = new StringBuilder();
        String line = readLine(reader, "Type or paste the value, and press Enter: ", NO_ECHO);
        while (line != null) {
            append(text, line);
            line = readPastedLine(reader);
        }
        List<String> lines = text.toString().lines().collect(Collectors.toCollection(ArrayList::new));
        while (!lines.isEmpty() && lines.getLast().isEmpty()) {
            lines.removeLast();
        }
        if (lines.size() <= 1) {
            return String.join("", lines);
        }
        terminal.writer().println("Read " + lines.size() + " lines.");
        terminal.flush();
        return String.join("\n", lines) + "\n";
    }

    /** Returns null at the end of the paste. If the connection ends first, the value may be incomplete, so the input fails. */
    private String readPastedLine(LineReader reader) {
        int next;
        try {
            next = terminal.reader().peek(PASTE_GAP_MILLIS);
        } catch (IOException e) {
            throw new UserInterruptException("");
        }
        if (next == NonBlockingReader.READ_EXPIRED) {
            return null;
        }
        String line = next == NonBlockingReader.EOF ? null : readLine(reader, "", NO_ECHO);
        if (line == null && next != CTRL_D) {
            throw new UserInterruptException("");
        }
        return line;
    }

    private String readUntilEnd(LineReader reader) {
        terminal.writer().println("Type or paste the input, and end it with Ctrl-D.");
        // The key also ends a last line without a line break. A lost connection must not look like the key.
        AtomicBoolean ended = new AtomicBoolean();
        Widget end = () -> {
            ended.set(true);
            reader.callWidget(LineReader.ACCEPT_LINE);
            return true;
        };
        reader.getKeyMaps().get(LineReader.MAIN).bind(end, KeyMap.ctrl('D'));
        Attributes attributes = terminal.getAttributes();
        attributes.setControlChar(Attributes.ControlChar.VEOF, 0);
        terminal.setAttributes(attributes);
        StringBuilder text = new StringBuilder();
        while (!ended.get()) {
            String line = readLine(reader, "", null);
            if (line == null) {
                throw new UserInterruptException("");
            }
            if (!ended.get() || !line.isEmpty()) {
                append(text, line);
            }
        }
        if (text.length() > MAX_INPUT_LENGTH) {
            throw SkepException.user(
                    "FILE_TOO_LARGE", "the input is too large for a terminal", "send it on standard input");
        }
        return text.toString();
    }

    /** Discards the lines beyond the limit. They are still read, so that they do not run as commands. */
    private static void append(StringBuilder text, String line) {
        if (text.length() <= MAX_INPUT_LENGTH) {
            text.append(line).append('\n');
        }
    }

    private static String readLine(LineReader reader, String question, Character mask) {
        try {
            return reader.readLine(question, mask);
        } catch (EndOfFileException | IOError e) {
            return null;
        }
    }

    private String read(Function<LineReader, String> action) throws InterruptedException {
        LineReader reader = LineReaderBuilder.builder()
                .terminal(terminal)
                .parser(new DefaultParser().escapeChars(null).quoteChars(new char[0]))
                .variable(LineReader.DISABLE_HISTORY, true)
                .variable(LineReader.DISABLE_COMPLETION, true)
                .variable(LineReader.BLINK_MATCHING_PAREN, 0)
                .option(LineReader.Option.DISABLE_EVENT_EXPANSION, true)
                .option(LineReader.Option.BRACKETED_PASTE, false)
                .build();
        Widget abort = () -> {
            throw new UserInterruptException("");
        };
        reader.getKeyMaps().get(LineReader.MAIN).bind(abort, KeyMap.ctrl('C'));
        // JLine drops a tab at the start of a line.
        Widget tab = () -> {
            reader.getBuffer().write('\t');
            return true;
        };
        reader.getKeyMaps().get(LineReader.MAIN).bind(tab, "\t");
        Attributes savedAttributes = terminal.getAttributes();
        Attributes attributes = new Attributes(savedAttributes);
        // Read Ctrl-C as a key. As a signal, Ctrl-C would be handled before keys that were typed earlier, and those
        // keys would then become the next command.
        attributes.setLocalFlag(LocalFlag.ISIG, false);
        // Pasted text also arrives between two lines.
        attributes.setLocalFlag(LocalFlag.ECHO, false);
        terminal.setAttributes(attributes);
        try {
            return action.apply(reader);
        } catch (UserInterruptException e) {
            throw new InterruptedException();
        } finally {
            terminal.setAttributes(savedAttributes);
        }
    }
}
