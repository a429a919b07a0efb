package org.skep.shell.session;

import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.InterruptedIOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import org.skep.api.SkepException;
import org.skep.api.command.Role;
import org.skep.api.command.Session;
import org.skep.api.file.DurableFile;
import org.skep.api.file.IoReasons;
import org.skep.api.file.NamedFile;
import org.skep.control.access.Permission;
import org.skep.control.access.Principal;
import org.skep.shell.audit.Audit;
import org.skep.shell.audit.AuditEvent;
import org.skep.shell.line.LineInput;

/** A session as commands see it; lines in pipes and scripts run in variants of it. */
public final class ShellSession implements Session {

    /** Of most terminals, when there is none to ask. */
    private static final int WIDTH = 80;

    /** Files of lines that run others; one that runs itself would go on until the stack is full. */
    private static final int DEEPEST = 16;

    private final Identity identity;
    private final Audit audit;
    private final Map<String, String> environment;
    private final State state;
    private final InputStream in;
    private final PrintStream out;
    private final PrintStream err;
    private final Optional<Screen> screen;
    private final boolean attended;

    public ShellSession(
            Identity identity,
            Audit audit,
            Map<String, String> environment,
            InputStream in,
            PrintStream out,
            PrintStream err,
            Optional<Screen> screen) {
        this(identity, audit, Map.copyOf(environment), new State(), in, out, err, screen, true);
    }

    private ShellSession(
            Identity identity,
            Audit audit,
            Map<String, String> environment,
            State state,
            InputStream in,
            PrintStream out,
            PrintStream err,
            Optional<Screen> screen,
            boolean attended) {
        this.identity = identity;
        this.audit = audit;
        this.environment = environment;
        this.state = state;
        this.in = in;
        this.out = out;
        this.err = err;
        this.screen = screen;
        this.attended = attended;
    }

    /** The same session, printing elsewhere and not on the terminal. */
    public ShellSession printingTo(PrintStream other) {
        return new ShellSession(identity, audit, environment, state, in, other, err, Optional.empty(), false);
    }

    /** The same session, printing and reporting elsewhere, as if on the terminal. */
    public ShellSession drawingOn(PrintStream other) {
        return new ShellSession(identity, audit, environment, state, in, other, other, screen, false);
    }

    /** The same session, whose standard input someone else is reading. */
    public ShellSession withoutInput() {
        return new ShellSession(
                identity, audit, environment, state, InputStream.nullInputStream(), out, err, screen, false);
    }

    @Override
    public String user() {
        return identity.user();
    }

    @Override
    public Role role() {
        return identity.role().get();
    }

    @Override
    public String origin() {
        return identity.origin();
    }

    public Principal principal() {
        return new Principal(identity.user(), identity.role());
    }

    /** Fingerprint of the key that opened the session. */
    public String key() {
        return identity.key();
    }

    @Override
    public InputStream in() {
        return in;
    }

    @Override
    public PrintStream out() {
        return out;
    }

    @Override
    public PrintStream err() {
        return err;
    }

    @Override
    public Optional<Screen> screen() {
        return screen;
    }

    /** The terminal, if what is printed stays on it until someone wants to see more. */
    public Optional<Screen> reader() {
        return screen.filter(present -> attended && !environment("TERM").equals(Optional.of("dumb")));
    }

    /** How long printed lines may be. */
    public int width() {
        return screen.map(Screen::width).orElse(WIDTH);
    }

    @Override
    public Optional<String> environment(String name) {
        return Optional.ofNullable(environment.get(name));
    }

    @Override
    public Map<String, String> environment() {
        return environment;
    }

    @Override
    public void audit(String event, Map<String, Object> details) {
        audit.record(AuditEvent.detail(event, user(), origin(), key(), details));
    }

    /** Ends the session after the present line. */
    public void leave() {
        state.leaving = true;
    }

    /** Lines of this file are to run now. */
    public void beginFile(String file) {
        if (state.depth >= DEEPEST) {
            throw SkepException.user(
                    "FILES_TOO_DEEP",
                    file + " would be the " + (DEEPEST + 1) + "th file within others",
                    "it may run itself");
        }
        state.depth++;
    }

    /** Those of the file that began last have run. */
    public void endFile() {
        state.depth--;
    }

    public boolean leaving() {
        return state.leaving;
    }

    /** Where {@code history} finds the lines typed so far; a session without a prompt has none. */
    public void history(Supplier<List<String>> lines) {
        state.history = lines;
    }

    public List<String> history() {
        return state.history.get();
    }

    /** How to ask at the terminal; without one, answers are lines of the input. */
    public void asking(HiddenInput terminal) {
        state.asking = Optional.of(terminal);
    }

    @Override
    public boolean typed() {
        return state.asking.isPresent();
    }

    @Override
    public String secret(String question) throws InterruptedException {
        String answer = typed() ? state.asking.get().ask(question) : nextLine();
        if (answer == null || answer.isBlank()) {
            throw unanswered(question);
        }
        return answer.strip();
    }

    @Override
    public String ask(String question) throws InterruptedException {
        String answer = typed() ? state.asking.get().askOpenly(question) : askPlainly(question);
        if (answer == null) {
            throw unanswered(question);
        }
        return answer.strip();
    }

    /** Who reads it may still type the answer, as over SSH without a terminal. */
    private String askPlainly(String question) throws InterruptedException {
        err.print(question);
        err.flush();
        String answer = nextLine();
        if (answer == null) {
            err.print("\n");
        }
        return answer;
    }

    private static SkepException unanswered(String question) {
        return SkepException.user(
                "NO_INPUT",
                "nothing was given for '" + question.replaceFirst(":\\s*$", "") + "'",
                "type it at a terminal, or send it on standard input");
    }

    private String nextLine() throws InterruptedException {
        try {
            return new LineInput(in).next();
        } catch (InterruptedIOException e) {
            throw new InterruptedException();
        } catch (IOException e) {
            throw SkepException.external("INPUT_FAILED", "cannot read standard input: " + IoReasons.of(e), "", e);
        }
    }

    @Override
    public byte[] read(String file, int limit) {
        try (InputStream stream = open(file)) {
            byte[] content = stream.readNBytes(limit + 1);
            if (content.length > limit) {
                throw SkepException.user(
                        "FILE_TOO_LARGE", describe(file) + " is too large", "at most " + limit + " bytes are accepted");
            }
            return content;
        } catch (IOException e) {
            throw SkepException.user("FILE_UNREADABLE", "cannot read " + describe(file) + ": " + IoReasons.of(e), "");
        }
    }

    @Override
    public InputStream open(String file) {
        if (file.equals("-")) {
            // the channel would take a closed input for a broken client, and end the session
            return new FilterInputStream(in) {
                @Override
                public void close() {}
            };
        }
        checkAdmin("reading", "send the content on standard input and name it '-'");
        Path path = resolve(file);
        try {
            return NamedFile.open(path);
        } catch (IOException e) {
            throw SkepException.user("FILE_UNREADABLE", "cannot read " + path + ": " + IoReasons.of(e), "");
        }
    }

    private void checkAdmin(String what, String hint) {
        if (!principal().has(Permission.HOST_FILES)) {
            throw SkepException.user(
                    "FILE_FORBIDDEN",
                    what + " files of this host needs the role admin; you are " + roleName(role()),
                    hint);
        }
    }

    @Override
    public void write(String file, byte[] content) {
        if (file.equals("-")) {
            if (screen.isPresent()) {
                throw SkepException.user(
                        "NOT_FOR_TERMINALS", "this is no text for a terminal", "name a file, or pipe it");
            }
            out.writeBytes(content);
            out.flush();
            return;
        }
        checkAdmin("writing", "name it '-', and take it from standard output");
        Path path = resolve(file);
        try {
            if (Files.exists(path, LinkOption.NOFOLLOW_LINKS)) {
                throw SkepException.user("FILE_EXISTS", path + " exists already", "choose another name, or remove it");
            }
            DurableFile.write(path, content);
        } catch (IOException e) {
            throw SkepException.user("FILE_UNWRITABLE", "cannot write " + path + ": " + IoReasons.of(e), "");
        }
    }

    private Path resolve(String file) {
        try {
            Path path = Path.of(file);
            if (path.isAbsolute()) {
                return path;
            }
            return environment("SKEP_PWD")
                    .map(Path::of)
                    .filter(Path::isAbsolute)
                    .map(directory -> directory.resolve(path).normalize())
                    .orElseThrow(() -> SkepException.user(
                            "FILE_RELATIVE",
                            "the file name '" + file + "' is relative, and this session has no directory",
                            "name the file from /, or send it on standard input and name it '-'"));
        } catch (java.nio.file.InvalidPathException e) {
            throw SkepException.user("FILE_INVALID", "'" + file + "' is not a file name", "");
        }
    }

    public static String roleName(Role role) {
        return role.name().toLowerCase(java.util.Locale.ROOT);
    }

    private static String describe(String file) {
        return file.equals("-") ? "standard input" : file;
    }

    /** What all variants of a session share. */
    private static final class State {
        private volatile boolean leaving;
        private int depth;
        private volatile Supplier<List<String>> history = List::of;
        private volatile Optional<HiddenInput> asking = Optional.empty();
    }
}
