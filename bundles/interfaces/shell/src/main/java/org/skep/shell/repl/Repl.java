package org.skep.shell.repl;

import java.io.IOError;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import org.jline.reader.Buffer;
import org.jline.reader.Candidate;
import org.jline.reader.EndOfFileException;
import org.jline.reader.LineReader;
import org.jline.reader.LineReader.Option;
import org.jline.reader.ParsedLine;
import org.jline.reader.UserInterruptException;
import org.jline.reader.Widget;
import org.jline.terminal.Terminal;
import org.jline.utils.NonBlockingReader;
import org.jline.widget.AutosuggestionWidgets;
import org.skep.api.command.StatusSource;
import org.skep.api.command.StillRunning;
import org.skep.shell.command.CommandCompleter;
import org.skep.shell.line.HereDocument;
import org.skep.shell.line.TerminalInput;
import org.skep.shell.run.Shell;
import org.skep.shell.session.ShellSession;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The interactive shell: reads and runs commands until the user exits. */
public final class Repl {

    private static final Logger LOG = LoggerFactory.getLogger(Repl.class);
    private static final String PROMPT = "swarm> ";
    private static final int HISTORY_SIZE = 1000;
    private static final int DESCRIPTION_MARGIN = 6;

    /** The line limit of a Linux terminal. */
    private static final int MAX_TYPED_LENGTH = 4096;

    private final LineRunner runner;
    private final Terminal terminal;
    private final ShellSession session;
    private final CommandCompleter completer;
    private final PromptHistory history;
    private final PromptLineReader reader;
    private final Supplier<List<StatusSource>> statusSources;
    private boolean tooLong;
    private boolean failed;

    /**
     * @param runner runs a command line in {@code shell}
     * @param historyFile the file that stores the history
     */
    public Repl(Shell shell, LineRunner runner, Terminal terminal, ShellSession session, Path historyFile) {
        this.runner = runner;
        this.terminal = terminal;
        this.session = session;
        completer = new CommandCompleter(
                () -> shell.commandIndex(session), prefix -> session.files().startingWith(prefix));
        statusSources = () -> shell.statusSources(session);
        history = new PromptHistory(line -> session.principal().get(() -> shell.recordedText(line)));
        session.history(history::lines);
        session.markPrompt();
        reader = new PromptLineReader(terminal);
        reader.setParser(new JLineParser());
        reader.setCompleter((line, parsed, candidates) -> complete(parsed, candidates));
        reader.setHistory(history);
        reader.variable(LineReader.SECONDARY_PROMPT_PATTERN, "> ")
                .variable(LineReader.HISTORY_SIZE, HISTORY_SIZE)
                .variable(LineReader.HISTORY_FILE_SIZE, HISTORY_SIZE)
                .option(Option.DISABLE_EVENT_EXPANSION, true)
                .option(Option.HISTORY_IGNORE_SPACE, true)
                .option(Option.HISTORY_TIMESTAMPED, false)
                .option(Option.AUTO_FRESH_LINE, false);
        Widget insert = reader.getBuiltinWidgets().get(LineReader.SELF_INSERT);
        reader.getWidgets().put(LineReader.SELF_INSERT, () -> insert(insert));
        if (session.screen().map(screen -> screen.colour()).orElse(false)) {
            // Without colours, a suggestion would look like typed text.
            new AutosuggestionWidgets(reader).enable();
        } else {
            reader.setVariable(LineReader.COMPLETION_STYLE_STARTING, "default");
            reader.setVariable(LineReader.COMPLETION_STYLE_DESCRIPTION, "default");
        }
        if (createHistoryFile(historyFile)) {
            reader.setVariable(LineReader.HISTORY_FILE, historyFile);
        }
    }

    /** Inserts all available input at once, because JLine redraws the whole line after every key. */
    private boolean insert(Widget selfInsert) {
        int room = room();
        if (room-- > 0) {
            selfInsert.apply();
        }
        while (isPrintable(reader.peekCharacter(1))) {
            int key = reader.readCharacter();
            if (room > 0) {
                reader.getBuffer().write(key);
            }
            room = Math.max(room - 1, -1);
        }
        tooLong |= room < 0;
        return true;
    }

    /** Returns how many characters fit before the cursor. Each line of a here-document has its own limit. */
    private int room() {
        Buffer buffer = reader.getBuffer();
        int column = 0;
        while (column < buffer.cursor() && buffer.atChar(buffer.cursor() - column - 1) != '\n') {
            column++;
        }
        return Math.min(MAX_TYPED_LENGTH - column, HereDocument.MAX_LENGTH - buffer.length());
    }

    private static boolean isPrintable(int key) {
        return key >= ' ' && key != 0x7f && key <= Character.MAX_VALUE && !Character.isSurrogate((char) key);
    }

    private static boolean createHistoryFile(Path file) {
        try {
            Files.createDirectories(file.getParent());
            if (!Files.exists(file)) {
                Files.createFile(
                        file, PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------")));
            }
            return true;
        } catch (IOException e) {
            LOG.warn("command history will not be saved: cannot write {}: {}", file, e.toString());
            return false;
        }
    }

    /** Runs until the user exits or the connection closes. Returns whether all input has run and succeeded. */
    public boolean run() {
        try (PromptStatus status = new PromptStatus(statusSources, session, reader)) {
            status.printBanner();
            readCommands(status);
        }
        return !failed;
    }

    private void readCommands(PromptStatus status) {
        while (!session.isExitRequested()) {
            try {
                tooLong = false;
                String line = status.whileShown(() -> reader.readLine(PROMPT));
                if (tooLong) {
                    // Never run a truncated command.
                    failed = true;
                    session.err()
                            .print("Error: the line is too long to type (at most " + MAX_TYPED_LENGTH
                                    + " characters; put longer ones in a file)\n");
                } else if (TerminalInput.hasPastedValue(line)) {
                    failed = true;
                    session.err()
                            .print("Error: nothing has run, because the lines after a command may be its input"
                                    + " (run the command first, and then paste the input)\n");
                } else if (PromptHistory.lacksValue(line)) {
                    failed = true;
                    session.err()
                            .print("Error: *** stands for a value that the history has omitted"
                                    + " (type the value again, or write '***' in quotes)\n");
                } else if (!line.isBlank()) {
                    run(line);
                }
            } catch (UserInterruptException e) {
                LOG.trace("input cancelled");
            } catch (EndOfFileException | IOError e) {
                failed |= reader.getBuffer().length() > 0;
                return;
            }
        }
    }

    private void run(String line) {
        Thread thread = Thread.currentThread();
        Terminal.SignalHandler savedHandler = terminal.handle(Terminal.Signal.INT, signal -> {
            // End the line of the echoed "^C" before the command prints any message.
            terminal.writer().println();
            terminal.flush();
            thread.interrupt();
        });
        try {
            int status = runner.run(line);
            failed |= status != 0;
            if (status != 0 && TerminalInput.readsTerminal(line)) {
                discardPendingInput();
            }
        } catch (InterruptedException e) {
            failed = true;
            session.err().print(StillRunning.message(e) + "\n");
        } finally {
            terminal.handle(Terminal.Signal.INT, savedHandler);
            Thread.interrupted();
            terminal.flush();
        }
    }

    /** A value that was pasted with a command that has failed must not run as a command. */
    private void discardPendingInput() {
        try {
            NonBlockingReader keys = terminal.reader();
            boolean discarded = false;
            while (keys.peek(TerminalPromptReader.PASTE_GAP_MILLIS) >= 0) {
                discarded = keys.read() >= 0;
            }
            if (discarded) {
                session.err().print("The text that followed the command was discarded.\n");
            }
        } catch (IOException e) {
            LOG.debug("cannot read the terminal", e);
        }
    }

    /** Runs a command line, and returns its exit status. */
    public interface LineRunner {
        int run(String line) throws InterruptedException;
    }

    private static String abbreviate(String text, int width) {
        return text.length() <= width ? text : text.substring(0, width - 1) + "\u2026";
    }

    private void complete(ParsedLine parsed, List<Candidate> candidates) {
        try {
            JLineParser.Parsed typed = (JLineParser.Parsed) parsed;
            Map<String, String> words =
                    session.principal().get(() -> completer.candidates(typed.partialCommand(), session.role()));
            // JLine omits all descriptions if one description does not fit.
            int room = terminal.getWidth()
                    - DESCRIPTION_MARGIN
                    - words.keySet().stream().mapToInt(String::length).max().orElse(0);
            words.forEach((word, description) -> {
                // JLine appends a space to a complete candidate, but more text must follow "=" and "/" directly.
                boolean complete = !word.endsWith("=") && !word.endsWith("/");
                String shown = description.isEmpty() || room <= 1 ? null : abbreviate(description, room);
                candidates.add(new Candidate(word, word, null, shown, null, null, complete));
            });
        } catch (RuntimeException | LinkageError e) {
            LOG.debug("completion failed", e);
        }
    }
}
