package org.skep.shell.frames;

import java.io.IOException;
import java.io.InputStream;
import java.io.PrintStream;
import java.net.InetSocketAddress;
import java.net.ProtocolException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.ZoneId;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import org.jline.terminal.Terminal;
import org.skep.access.audit.Audit;
import org.skep.api.command.StillRunning;
import org.skep.shell.channel.ClientEnvironment;
import org.skep.shell.channel.RemoteTerminal;
import org.skep.shell.line.ShellLine;
import org.skep.shell.remote.CallChannel;
import org.skep.shell.remote.ClientPaths;
import org.skep.shell.remote.RemoteClient;
import org.skep.shell.repl.Repl;
import org.skep.shell.repl.TerminalPromptReader;
import org.skep.shell.run.Shell;
import org.skep.shell.session.RemoteEnvironment;
import org.skep.shell.session.SessionIdentity;
import org.skep.shell.session.ShellSession;

/** Runs a command or the interactive shell for the {@code skep} client, and forwards the client's signals and window size. */
public final class FrameSession {

    private final Shell shell;
    private final Audit audit;
    private final Path historyFile;
    private final SessionIdentity identity;
    private final ClientRequest request;
    private final Map<String, String> variables;
    private final FrameSender sender;
    private final OnDemandStdin in;
    private final PrintStream out;
    private final PrintStream err;
    private final CallChannel calls;
    private Optional<RemoteEnvironment> remote = Optional.empty();

    /** Handles Ctrl-C. Set when a single command starts. */
    private volatile Runnable interrupt = () -> {};

    private volatile Consumer<ClientRequest.WindowSize> resize = window -> {};
    private volatile Optional<ShellSession> session = Optional.empty();

    public FrameSession(
            Shell shell,
            Audit audit,
            Path historyFile,
            SessionIdentity identity,
            ClientRequest request,
            FrameSender sender,
            OnDemandStdin in) {
        this.shell = shell;
        this.audit = audit;
        this.historyFile = historyFile;
        this.identity = identity;
        this.request = request;
        this.sender = sender;
        this.in = in;
        calls = new CallChannel(call -> sender.send(Frames.CALL, call));
        variables = ClientEnvironment.of(request.variables());
        // A remote client always sends its time zone.
        variables.putIfAbsent("SKEP_TZ", ZoneId.systemDefault().getId());
        out = new PrintStream(sender.stream(Frames.OUTPUT), true, StandardCharsets.UTF_8);
        err = new PrintStream(sender.stream(Frames.ERRORS), true, StandardCharsets.UTF_8);
    }

    /**
     * Makes file arguments name the client's files, instead of the files of this host.
     *
     * @param permitForwarding lets the client's SSH connection reach an address
     */
    public FrameSession asRemote(Consumer<InetSocketAddress> permitForwarding) {
        RemoteClient client = new RemoteClient(
                calls,
                new ClientPaths(variables.containsKey(ClientRequest.WINDOWS_VARIABLE)),
                variables.getOrDefault("SKEP_PWD", "/"),
                permitForwarding);
        remote = Optional.of(new RemoteEnvironment(client, request.withheld()));
        return this;
    }

    void onReply(byte[] reply) throws ProtocolException {
        calls.onReply(reply);
    }

    void onVariable(String assignment) {
        String[] parts = assignment.split("=", 2);
        if (parts.length == 2) {
            remote.ifPresent(environment ->
                    ClientEnvironment.of(Map.of(parts[0], parts[1])).forEach(environment::add));
        }
    }

    void interrupt() {
        interrupt.run();
    }

    void resize(ClientRequest.WindowSize window) {
        resize.accept(window);
    }

    /** Ends the session, so that no further command runs. */
    void disconnect() {
        calls.close();
        session.ifPresent(ShellSession::requestExit);
    }

    /** @return the exit status */
    int run() throws IOException {
        return request.words().isEmpty() ? runInteractive() : runCommand(ShellLine.of(request.words()));
    }

    private int runCommand(String text) {
        Optional<FrameScreen> screen =
                request.window().map(window -> new FrameScreen(sender, in, RemoteTerminal.colour(variables), window));
        ShellSession shellSession =
                setCurrentSession(new ShellSession(identity, audit, variables, in, out, err, screen.map(it -> it)));
        if (request.canPrompt()) {
            shellSession.setPromptReader(new FramePromptReader(sender, in, err));
        }
        screen.ifPresent(it -> resize = it::resize);
        Thread worker = Thread.currentThread();
        interrupt = () -> {
            // Start a new line after the "^C" that the terminal echoes.
            if (request.canPrompt()) {
                sender.send(Frames.ERRORS, "\n");
            }
            worker.interrupt();
        };
        try {
            return text.isEmpty() ? 0 : shell.run(text, shellSession);
        } catch (InterruptedException e) {
            err.print(StillRunning.message(e) + "\n");
            return Shell.FAILED;
        }
    }

    private int runInteractive() throws IOException {
        sender.send(Frames.TERMINAL, "raw");
        try (RemoteTerminal client = RemoteTerminal.open(variables, in, sender.stream(Frames.OUTPUT))) {
            Terminal terminal = client.terminal();
            resize = window -> {
                client.resize(window.columns(), window.rows());
                terminal.raise(Terminal.Signal.WINCH);
            };
            request.window().ifPresent(window -> client.resize(window.columns(), window.rows()));
            PrintStream screen = new PrintStream(terminal.output(), true, StandardCharsets.UTF_8);
            ShellSession shellSession = setCurrentSession(new ShellSession(
                    identity, audit, variables, InputStream.nullInputStream(), screen, screen, Optional.of(client)));
            shellSession.setPromptReader(new TerminalPromptReader(terminal));
            new Repl(shell, text -> runWithBusyStatus(text, shellSession), terminal, shellSession, historyFile).run();
            return 0;
        }
    }

    private ShellSession setCurrentSession(ShellSession opened) {
        remote.ifPresent(opened::setRemote);
        session = Optional.of(opened);
        return opened;
    }

    private int runWithBusyStatus(String text, ShellSession shellSession) throws InterruptedException {
        sender.send(Frames.BUSY, "1");
        try {
            return shell.run(text, shellSession);
        } finally {
            sender.send(Frames.BUSY, "0");
        }
    }
}
