package org.skep.shell.repl;

import java.io.IOError;
import org.jline.keymap.KeyMap;
import org.jline.reader.EndOfFileException;
import org.jline.reader.LineReader;
import org.jline.reader.LineReaderBuilder;
import org.jline.reader.UserInterruptException;
import org.jline.reader.Widget;
import org.jline.terminal.Attributes;
import org.jline.terminal.Attributes.LocalFlag;
import org.jline.terminal.Terminal;
import org.skep.shell.session.PromptReader;

/** Reads answers to prompts from a JLine terminal, with or without echo. Answers are not added to the history. */
public record TerminalPromptReader(Terminal terminal) implements PromptReader {

    private static final char NO_ECHO = 0;

    @Override
    public String readHidden(String question) throws InterruptedException {
        return read(question, NO_ECHO);
    }

    @Override
    public String readVisible(String question) throws InterruptedException {
        return read(question, null);
    }

    private String read(String question, Character mask) throws InterruptedException {
        LineReader reader = LineReaderBuilder.builder()
                .terminal(terminal)
                .variable(LineReader.DISABLE_HISTORY, true)
                .variable(LineReader.DISABLE_COMPLETION, true)
                .option(LineReader.Option.DISABLE_EVENT_EXPANSION, true)
                .option(LineReader.Option.BRACKETED_PASTE, false)
                .build();
        Widget abort = () -> {
            throw new UserInterruptException("");
        };
        reader.getKeyMaps().get(LineReader.MAIN).bind(abort, KeyMap.ctrl('C'));
        Attributes savedAttributes = terminal.getAttributes();
        Attributes withoutSignals = new Attributes(savedAttributes);
        // Read Ctrl-C as a key. As a signal, Ctrl-C would be handled before keys that were typed earlier, and those
        // keys would then become the next command.
        withoutSignals.setLocalFlag(LocalFlag.ISIG, false);
        terminal.setAttributes(withoutSignals);
        try {
            return reader.readLine(question, mask);
        } catch (UserInterruptException e) {
            throw new InterruptedException();
        } catch (EndOfFileException | IOError e) {
            return null;
        } finally {
            terminal.setAttributes(savedAttributes);
        }
    }
}
