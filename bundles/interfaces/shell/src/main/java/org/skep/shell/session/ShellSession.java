package org.skep.shell.session;

import java.io.ByteArrayInputStream;
import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.InterruptedIOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.function.Supplier;
import org.skep.access.audit.Audit;
import org.skep.access.audit.AuditEvent;
import org.skep.access.users.Login;
import org.skep.access.users.LoginSession;
import org.skep.api.ErrorCodes;
import org.skep.api.SkepException;
import org.skep.api.command.Role;
import org.skep.api.file.FileContent;
import org.skep.api.file.IoReasons;
import org.skep.api.util.RequestMemory;
import org.skep.control.access.Principal;
import org.skep.shell.line.LineInput;
import org.skep.shell.remote.RemoteClient;
import org.skep.shell.remote.RemoteSession;

/** The session that commands run in. Pipes and scripts run in copies that have different streams but share state. */
public final class ShellSession implements LoginSession, RemoteSession {

    /** Used when the session has no terminal. */
    private static final int DEFAULT_WIDTH = 80;

    /** Limits nested {@code source} commands. A file that sources itself would otherwise overflow the stack. */
    private static final int MAX_SOURCE_DEPTH = 16;

    private final SessionIdentity identity;
    private final Audit audit;
    private final Map<String, String> environment;
    private final SharedState state;
    private final Input input;
    private final PrintStream out;
    private final PrintStream err;
    private final Optional<Screen> screen;

    /** False in copies with redirected streams, which must not start a pager. */
    private final boolean interactive;

    /**
     * @param redirected whether the stream replaces the client's input
     * @param inline whether the command line contains the input, which then also answers prompts
     */
    private record Input(InputStream stream, boolean redirected, boolean inline) {}

    public ShellSession(
            SessionIdentity identity,
            Audit audit,
            Map<String, String> environment,
            InputStream in,
            PrintStream out,
            PrintStream err,
            Optional<Screen> screen) {
        this.identity = identity;
        this.audit = audit;
        this.environment = Map.copyOf(environment);
        this.out = out;
        this.err = err;
        this.screen = screen;
        state = new SharedState();
        input = new Input(in, false, false);
        interactive = true;
    }

    private ShellSession(
            ShellSession original, Input input, PrintStream out, PrintStream err, Optional<Screen> screen) {
        this.input = input;
        this.out = out;
        this.err = err;
        this.screen = screen;
        identity = original.identity;
        audit = original.audit;
        environment = original.environment;
        state = original.state;
        interactive = false;
    }

    /** Returns a copy that prints to another stream and has no terminal. */
    public ShellSession withOutput(PrintStream other) {
        return new ShellSession(this, input, other, err, Optional.empty());
    }

    /** Returns a copy that prints output and errors to another stream, but keeps the terminal's size and colours. */
    public ShellSession withScreenBuffer(PrintStream other) {
        return new ShellSession(this, input, other, other, screen);
    }

    /** Returns a copy with empty standard input. */
    public ShellSession withoutInput() {
        return new ShellSession(this, new Input(InputStream.nullInputStream(), true, false), out, err, screen);
    }

    /** Returns a copy whose standard input is a here-document or the output of {@code echo}. */
    public ShellSession withInput(String text) {
        InputStream stream = new ByteArrayInputStream(text.getBytes(StandardCharsets.UTF_8));
        return new ShellSession(this, new Input(stream, true, true), out, err, screen);
    }

    /** Returns the user's name and role. */
    public String describeUser() {
        return user() + " (" + roleName(role()) + ")";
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

    @Override
    public Optional<Login> login() {
        return identity.login();
    }

    public Principal principal() {
        return new Principal(identity.user(), identity.role(), identity.keyIds());
    }

    /** Fingerprint of the key that opened the session. */
    public String key() {
        return identity.key();
    }

    @Override
    public InputStream in() {
        return input.stream();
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
        return Optional.ofNullable(environment.get(name)).or(() -> state.remote.flatMap(remote -> remote.get(name)));
    }

    @Override
    public Map<String, String> environment() {
        return environment;
    }

    /** Makes the session use the files and the variables of a remote client. */
    public void setRemote(RemoteEnvironment remote) {
        state.remote = Optional.of(remote);
    }

    @Override
    public Optional<RemoteClient> remoteClient() {
        return state.remote.map(RemoteEnvironment::client);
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

    /** Notes that this session is the {@code swarm>} prompt. */
    public void markPrompt() {
        state.prompt = true;
    }

    @Override
    public boolean atPrompt() {
        return state.prompt && state.sourceDepth == 0 && typed();
    }

    /** Sets the reader for prompts. Without a reader, answers are read from standard input. */
    public void setPromptReader(PromptReader reader) {
        state.promptReader = Optional.of(reader);
    }

    /** Whether a user types the answers to prompts at a terminal. */
    @Override
    public boolean typed() {
        return state.promptReader.isPresent() && !input.inline();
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
            return new LineInput(in()).next();
        } catch (InterruptedIOException e) {
            throw new InterruptedException();
        } catch (IOException e) {
            throw SkepException.external("INPUT_FAILED", "cannot read standard input: " + IoReasons.of(e), "", e);
        }
    }

    @Override
    public byte[] read(String file, int limit) {
        return read(file, limit, /* hidden= */ false);
    }

    @Override
    public byte[] readHidden(String file, int limit) {
        return read(file, limit, /* hidden= */ true);
    }

    private byte[] read(String file, int limit, boolean hidden) {
        String name = file.equals("-") ? "standard input" : file;
        try (InputStream stream = open(file, hidden)) {
            byte[] content = RequestMemory.current().read(stream, limit + 1);
            if (content.length > limit) {
                throw SkepException.user(
                        "FILE_TOO_LARGE", name + " is too large", "at most " + limit + " bytes are accepted");
            }
            return content;
        } catch (IOException e) {
            throw SkepException.user(ErrorCodes.FILE_UNREADABLE, "cannot read " + name + ": " + IoReasons.of(e), "");
        }
    }

    @Override
    public InputStream open(String file) {
        return open(file, /* hidden= */ false);
    }

    private InputStream open(String file, boolean hidden) {
        if (!file.equals("-")) {
            return files().open(file);
        }
        if (typed() && !input.redirected()) {
            try {
                return state.promptReader.get().readInput(hidden);
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                throw SkepException.user(ErrorCodes.INTERRUPTED, "Interrupted", "");
            }
        }
        // Do not close standard input: the channel would treat that as a broken client and end the session.
        return new FilterInputStream(in()) {
            @Override
            public void close() {}
        };
    }

    @Override
    public void write(String file, byte[] content) {
        write(file, stream -> stream.write(content));
    }

    @Override
    public void write(String file, FileContent content) {
        if (!file.equals("-")) {
            files().write(file, content).ifPresent(state.writtenFiles::add);
            return;
        }
        if (screen.isPresent()) {
            throw SkepException.user(
                    "NOT_FOR_TERMINALS",
                    "refusing to write binary data to a terminal",
                    "specify a file, or pipe the output");
        }
        try {
            content.writeTo(out);
        } catch (IOException e) {
            throw SkepException.external("OUTPUT_FAILED", "cannot write standard output: " + IoReasons.of(e), "", e);
        }
        out.flush();
    }

    /** Returns the files that commands have created since the last call. */
    public List<Path> takeWrittenFiles() {
        List<Path> files = new ArrayList<>();
        state.writtenFiles.drainTo(files);
        return files;
    }

    public SessionFiles files() {
        return remoteClient()
                .<SessionFiles>map(RemoteFiles::new)
                .orElseGet(() -> new HostFiles(role(), environment("SKEP_PWD")));
    }

    public static String roleName(Role role) {
        return role.name().toLowerCase(Locale.ROOT);
    }

    /** The state that all copies of a session share. */
    private static final class SharedState {
        private final BlockingQueue<Path> writtenFiles = new LinkedBlockingQueue<>();
        private volatile boolean exitRequested;
        private volatile boolean prompt;
        private int sourceDepth;
        private volatile Optional<RemoteEnvironment> remote = Optional.empty();
        private volatile Supplier<List<String>> history = List::of;
        private volatile Optional<PromptReader> promptReader = Optional.empty();
    }
}
