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
import org.skep.api.ErrorCodes;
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

/** The session that commands run in. Pipes and scripts run in copies that have different streams but share state. */
public final class ShellSession implements Session {

    /** Used when the session has no terminal. */
    private static final int DEFAULT_WIDTH = 80;

    /** Limits nested {@code source} commands. A file that sources itself would otherwise overflow the stack. */
    private static final int MAX_SOURCE_DEPTH = 16;

    private final SessionIdentity identity;
    private final Audit audit;
    private final Map<String, String> environment;
    private final SharedState state;
    private final InputStream in;
    private final PrintStream out;
    private final PrintStream err;
    private final Optional<Screen> screen;

    /** False in copies with redirected streams, which must not start a pager. */
    private final boolean interactive;

    public ShellSession(
            SessionIdentity identity,
            Audit audit,
            Map<String, String> environment,
            InputStream in,
            PrintStream out,
            PrintStream err,
            Optional<Screen> screen) {
        this(
                identity,
                audit,
                Map.copyOf(environment),
                new SharedState(),
                in,
                out,
                err,
                screen,
                /* interactive= */ true);
    }

    private ShellSession(
            SessionIdentity identity,
            Audit audit,
            Map<String, String> environment,
            SharedState state,
            InputStream in,
            PrintStream out,
            PrintStream err,
            Optional<Screen> screen,
            boolean interactive) {
        this.identity = identity;
        this.audit = audit;
        this.environment = environment;
        this.state = state;
        this.in = in;
        this.out = out;
        this.err = err;
        this.screen = screen;
        this.interactive = interactive;
    }

    /** Returns a copy that prints to another stream and has no terminal. */
    public ShellSession withOutput(PrintStream other) {
        return new ShellSession(
                identity, audit, environment, state, in, other, err, Optional.empty(), /* interactive= */ false);
    }

    /** Returns a copy that prints output and errors to another stream, but keeps the terminal's size and colours. */
    public ShellSession withScreenBuffer(PrintStream other) {
        return new ShellSession(
                identity, audit, environment, state, in, other, other, screen, /* interactive= */ false);
    }

    /** Returns a copy with empty standard input. */
    public ShellSession withoutInput() {
        return new ShellSession(
                identity,
                audit,
                environment,
                state,
                InputStream.nullInputStream(),
                out,
                err,
                screen,
                /* interactive= */ false);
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

    /** Returns the terminal, if a pager can use it. */
    public Optional<Screen> pagerScreen() {
        return screen.filter(present -> interactive && !environment("TERM").equals(Optional.of("dumb")));
    }

    /** Returns the maximum width of output lines. */
    public int width() {
        return screen.map(Screen::width).orElse(DEFAULT_WIDTH);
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

    /** Ends the session after the current command. */
    public void requestExit() {
        state.exitRequested = true;
    }

    /** Called before {@code source} runs a file. Enforces the nesting limit. */
    public void beginFile(String file) {
        if (state.sourceDepth >= MAX_SOURCE_DEPTH) {
            throw SkepException.user(
                    "FILES_TOO_DEEP",
                    file + " would exceed the limit of " + MAX_SOURCE_DEPTH + " nested files",
                    "check whether the file sources itself");
        }
        state.sourceDepth++;
    }

    /** Called after {@code source} has run a file. */
    public void endFile() {
        state.sourceDepth--;
    }

    public boolean isExitRequested() {
        return state.exitRequested;
    }

    /** Sets the source for the {@code history} command. Non-interactive sessions have no history. */
    public void history(Supplier<List<String>> lines) {
        state.history = lines;
    }

    public List<String> history() {
        return state.history.get();
    }

    /** Sets the reader for prompts. Without a reader, answers are read from standard input. */
    public void setPromptReader(PromptReader reader) {
        state.promptReader = Optional.of(reader);
    }

    /** Whether a user types the answers to prompts at a terminal. */
    @Override
    public boolean typed() {
        return state.promptReader.isPresent();
    }

    @Override
    public String secret(String question) throws InterruptedException {
        String answer = typed() ? state.promptReader.get().readHidden(question) : nextLine();
        if (answer == null || answer.isBlank()) {
            throw noInputError(question);
        }
        return answer.strip();
    }

    @Override
    public String ask(String question) throws InterruptedException {
        String answer = typed() ? state.promptReader.get().readVisible(question) : askOnStdin(question);
        if (answer == null) {
            throw noInputError(question);
        }
        return answer.strip();
    }

    /** Prints the prompt even without a terminal, because a user may still type the answer, as with plain SSH. */
    private String askOnStdin(String question) throws InterruptedException {
        err.print(question);
        err.flush();
        String answer = nextLine();
        if (answer == null) {
            err.print("\n");
        }
        return answer;
    }

    private static SkepException noInputError(String question) {
        return SkepException.user(
                "NO_INPUT",
                "no input for '" + question.replaceFirst(":\\s*$", "") + "'",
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
            throw SkepException.user(
                    ErrorCodes.FILE_UNREADABLE, "cannot read " + describe(file) + ": " + IoReasons.of(e), "");
        }
    }

    @Override
    public InputStream open(String file) {
        if (file.equals("-")) {
            // Do not close standard input: the channel would treat that as a broken client and end the session.
            return new FilterInputStream(in) {
                @Override
                public void close() {}
            };
        }
        requireHostFileAccess("reading", "send the content on standard input and use '-' as the file name");
        Path path = resolve(file);
        try {
            return NamedFile.open(path);
        } catch (IOException e) {
            throw SkepException.user(ErrorCodes.FILE_UNREADABLE, "cannot read " + path + ": " + IoReasons.of(e), "");
        }
    }

    private void requireHostFileAccess(String operation, String hint) {
        if (!principal().has(Permission.HOST_FILES)) {
            throw SkepException.user(
                    "FILE_FORBIDDEN",
                    operation + " files of this host needs the role admin; you are " + roleName(role()),
                    hint);
        }
    }

    @Override
    public void write(String file, byte[] content) {
        if (file.equals("-")) {
            if (screen.isPresent()) {
                throw SkepException.user(
                        "NOT_FOR_TERMINALS",
                        "refusing to write binary data to a terminal",
                        "specify a file, or pipe the output");
            }
            out.writeBytes(content);
            out.flush();
            return;
        }
        requireHostFileAccess("writing", "use '-' as the file name to write to standard output");
        Path path = resolve(file);
        try {
            if (Files.exists(path, LinkOption.NOFOLLOW_LINKS)) {
                throw SkepException.user("FILE_EXISTS", path + " already exists", "choose another name, or remove it");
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
                    .orElseThrow(
                            () -> SkepException.user(
                                    "FILE_RELATIVE",
                                    "the file name '" + file
                                            + "' is relative, and this session has no working directory",
                                    "use an absolute path, or send the content on standard input and use '-' as the file name"));
        } catch (java.nio.file.InvalidPathException e) {
            throw SkepException.user("FILE_INVALID", "'" + file + "' is not a valid file name", "");
        }
    }

    public static String roleName(Role role) {
        return role.name().toLowerCase(java.util.Locale.ROOT);
    }

    private static String describe(String file) {
        return file.equals("-") ? "standard input" : file;
    }

    /** The state that all copies of a session share. */
    private static final class SharedState {
        private volatile boolean exitRequested;
        private int sourceDepth;
        private volatile Supplier<List<String>> history = List::of;
        private volatile Optional<PromptReader> promptReader = Optional.empty();
    }
}
