package org.skep.shell.ssh;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Future;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.apache.sshd.server.Environment;
import org.apache.sshd.server.ExitCallback;
import org.apache.sshd.server.Signal;
import org.apache.sshd.server.channel.ChannelSession;
import org.apache.sshd.server.command.Command;
import org.apache.sshd.server.session.ServerSession;
import org.jline.terminal.Terminal;
import org.skep.access.audit.Audit;
import org.skep.access.users.NodeUsers;
import org.skep.access.users.RoleWatcher;
import org.skep.api.command.StillRunning;
import org.skep.api.util.Threads;
import org.skep.http.Caller;
import org.skep.http.HttpServer;
import org.skep.shell.channel.ClientEnvironment;
import org.skep.shell.channel.RemoteTerminal;
import org.skep.shell.frames.StreamChannel;
import org.skep.shell.line.ShellLine;
import org.skep.shell.remote.RemoteClient;
import org.skep.shell.repl.Repl;
import org.skep.shell.repl.TerminalPromptReader;
import org.skep.shell.run.Shell;
import org.skep.shell.session.SessionIdentity;
import org.skep.shell.session.ShellSession;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Serves an SSH channel: runs one command, the interactive shell, a remote client, or Docker API requests. Each instance runs on a
 * separate thread, which ends with the channel.
 */
final class SshChannelCommand implements Command {

    private static final Logger LOG = LoggerFactory.getLogger(SshChannelCommand.class);

    private final Shell shell;
    private final NodeUsers users;
    private final Audit audit;
    private final Path historyDirectory;
    private final Optional<String> line;
    private final Supplier<Optional<HttpServer>> http;
    private final RemoteClientHandler remoteClients;
    private final Consumer<SshChannelCommand> onEnd;
    private InputStream in;
    private OutputStream out;
    private OutputStream err;
    private CoalescingOutput coalescedOutput;
    private ExitCallback exit;
    private volatile Thread thread;
    private volatile ShellSession session;
    private volatile boolean destroyed;
    private volatile boolean serverStopping;
    private volatile boolean revoked;

    /**
     * @param line the command to run; empty for the interactive shell
     * @param http serves Docker API requests
     * @param onEnd called when the thread ends
     */
    SshChannelCommand(
            Shell shell,
            NodeUsers users,
            Audit audit,
            Path historyDirectory,
            Optional<String> line,
            Supplier<Optional<HttpServer>> http,
            RemoteClientHandler remoteClients,
            Consumer<SshChannelCommand> onEnd) {
        this.shell = shell;
        this.users = users;
        this.audit = audit;
        this.historyDirectory = historyDirectory;
        this.line = line;
        this.http = http;
        this.remoteClients = remoteClients;
        this.onEnd = onEnd;
    }

    @Override
    public void setInputStream(InputStream stream) {
        in = stream;
    }

    @Override
    public void setOutputStream(OutputStream stream) {
        out = stream;
    }

    @Override
    public void setErrorStream(OutputStream stream) {
        err = stream;
    }

    @Override
    public void setExitCallback(ExitCallback callback) {
        exit = callback;
    }

    @Override
    public void start(ChannelSession channel, Environment environment) {
        ServerSession connection = channel.getServerSession();
        if (channel instanceof ExitStatusChannelFactory.StatusFirstChannel sshChannel) {
            out = sshChannel.throttle(out);
            err = sshChannel.throttle(err);
        }
        coalescedOutput = new CoalescingOutput("skep-ssh-output-" + connection.getUsername(), out, err);
        Thread worker = Threads.create("skep-ssh-" + connection.getUsername(), () -> serve(channel, environment));
        // Class and service lookups in libraries must not depend on the thread that accepted the connection.
        worker.setContextClassLoader(SshChannelCommand.class.getClassLoader());
        thread = worker;
        worker.start();
    }

    /**
     * Ends an interactive shell while its connection can still carry a message.
     *
     * @return whether this channel has an interactive shell
     */
    boolean endPrompt() {
        ShellSession current = session;
        if (line.isPresent() || current == null || current.screen().isEmpty()) {
            return false;
        }
        serverStopping = true;
        destroy(null);
        return true;
    }

    /** Waits for the interrupted command to end. */
    void awaitEnd(Duration timeout) throws InterruptedException {
        Thread worker = thread;
        // Do not wait if this channel's command is the caller, as when that command stops the shell bundle.
        if (worker != null && worker != Thread.currentThread()) {
            worker.join(timeout.toMillis());
        }
    }

    @Override
    public void destroy(ChannelSession channel) {
        destroyed = true;
        interrupt();
    }

    private void interrupt() {
        ShellSession current = session;
        if (current != null) {
            current.requestExit();
        }
        Thread worker = thread;
        if (worker == null) {
            onEnd.accept(this);
        } else {
            worker.interrupt();
        }
    }

    private void serve(ChannelSession channel, Environment environment) {
        ServerSession connection = channel.getServerSession();
        SessionIdentity identity = SshAuthenticator.identity(connection, users);
        Future<?> watcher = RoleWatcher.start(
                identity.role(),
                connection.getFactoryManager().getScheduledExecutorService(),
                () -> revoke(connection));
        try {
            if (line.filter(DialStdio::matches).isPresent()) {
                serveDockerApi(identity, channel, connection);
            } else if (line.equals(Optional.of(RemoteClient.COMMAND))) {
                serveRemoteClient(identity, connection);
            } else {
                run(identity, connection, environment);
            }
        } finally {
            watcher.cancel(false);
        }
    }

    /** Interrupts the command, so that the client gets a message. Disconnects if the command still runs afterwards. */
    private void revoke(ServerSession connection) {
        if (revoked) {
            connection.close(true);
        }
        revoked = true;
        interrupt();
    }

    private void run(SessionIdentity identity, ServerSession connection, Environment environment) {
        int status = Shell.FAILED;
        try {
            Map<String, String> variables = ClientEnvironment.of(environment.getEnv());
            status = SshPty.isRequested(environment)
                    ? runWithTerminal(identity, variables, environment, connection)
                    : runWithoutTerminal(identity, variables, environment, connection);
        } catch (IOException | RuntimeException | LinkageError e) {
            LOG.error("an SSH channel of {} failed", connection.getUsername(), e);
        } finally {
            onEnd.accept(this);
            if (!destroyed) {
                Thread.interrupted();
            }
            if (revoked) {
                status = Shell.FAILED;
                toPrintStream(coalescedOutput.err())
                        .print(revocationMessage(identity) + (SshPty.isRequested(environment) ? "\r\n" : "\n"));
            }
            flush();
            if (!destroyed) {
                exit.onExit(status);
            }
        }
    }

    private static String revocationMessage(SessionIdentity identity) {
        return "Error: the session of user '" + identity.user()
                + "' has ended, because the user or the key was removed," + " or the role was lowered (log in again)";
    }

    private void serveRemoteClient(SessionIdentity identity, ServerSession connection) {
        SshIdleTimeout.suspend(connection);
        try (StreamChannel channel = new StreamChannel(in, out, () -> {
            if (revoked) {
                toPrintStream(err).println(revocationMessage(identity));
            }
            exit.onExit(0);
        })) {
            remoteClients.serve(channel, connection, identity, historyFile(identity));
        } catch (IOException e) {
            LOG.debug("the client disconnected", e);
        } finally {
            SshIdleTimeout.resume(connection);
            onEnd.accept(this);
        }
    }

    private Path historyFile(SessionIdentity identity) {
        return historyDirectory.resolve(users.historyName(identity.user(), identity.key()));
    }

    private void serveDockerApi(SessionIdentity identity, ChannelSession channel, ServerSession connection) {
        SshIdleTimeout.suspend(connection);
        try {
            Optional<HttpServer> server = http.get();
            if (server.isPresent()) {
                Caller caller = new Caller(identity.user(), identity.role(), identity.origin(), identity.keyIds());
                server.get().serve(new DialStdio(in, out, channel, exit), caller);
            } else {
                toPrintStream(err)
                        .println("Error: the Docker API is not available on this node at the moment: try again later");
                exit.onExit(Shell.FAILED);
            }
        } finally {
            SshIdleTimeout.resume(connection);
            onEnd.accept(this);
        }
    }

    private int runWithoutTerminal(
            SessionIdentity identity,
            Map<String, String> variables,
            Environment environment,
            ServerSession connection) {
        session = new ShellSession(
                identity,
                audit,
                variables,
                in,
                toPrintStream(coalescedOutput.out()),
                toPrintStream(coalescedOutput.err()),
                Optional.empty());
        Thread worker = Thread.currentThread();
        environment.addSignalListener((channel, signal) -> worker.interrupt(), Signal.INT, Signal.TERM);
        // With "ssh -T HOST" or "ssh HOST < FILE", standard input is run as a script.
        return runCommand(line.orElse("source -"), connection);
    }

    private int runWithTerminal(
            SessionIdentity identity, Map<String, String> variables, Environment environment, ServerSession connection)
            throws IOException {
        try (ScriptDetector input = new ScriptDetector(in);
                RemoteTerminal terminal =
                        SshPty.open(environment, line.isPresent() ? in : input, coalescedOutput.out())) {
            int status = runOnTerminal(terminal, identity, variables, connection);
            if (input.file().isEmpty() || destroyed || revoked) {
                return line.isPresent() || input.isScripted() ? status : 0;
            }
            in = new ByteArrayInputStream(input.file().get());
        }
        return runWithoutTerminal(identity, variables, environment, connection);
    }

    private int runOnTerminal(
            RemoteTerminal remote, SessionIdentity identity, Map<String, String> variables, ServerSession connection) {
        Terminal terminal = remote.terminal();
        PrintStream output = toPrintStream(terminal.output());
        InputStream input = line.isPresent() ? terminal.input() : InputStream.nullInputStream();
        session = new ShellSession(identity, audit, variables, input, output, output, Optional.of(remote));
        session.setPromptReader(new TerminalPromptReader(terminal));
        if (line.isPresent()) {
            Thread worker = Thread.currentThread();
            terminal.handle(Terminal.Signal.INT, signal -> {
                terminal.writer().println();
                terminal.flush();
                worker.interrupt();
            });
            return runCommand(line.get(), connection);
        }
        Path history = historyFile(identity);
        boolean succeeded =
                new Repl(shell, text -> runWithoutIdleTimeout(text, connection), terminal, session, history).run();
        if (serverStopping) {
            output.print("\nskepd or its shell is stopping. Tasks keep running.\n");
        }
        return succeeded ? 0 : Shell.FAILED;
    }

    private int runCommand(String text, ServerSession connection) {
        try {
            return runWithoutIdleTimeout(text, connection);
        } catch (InterruptedException e) {
            session.err().print(StillRunning.message(e) + "\n");
            session.err().flush();
            return Shell.FAILED;
        }
    }

    private int runWithoutIdleTimeout(String text, ServerSession connection) throws InterruptedException {
        SshIdleTimeout.suspend(connection);
        try {
            // "plink -m FILE" sends a file as the command.
            return shell.run(ShellLine.withLineFeeds(text), session);
        } finally {
            SshIdleTimeout.resume(connection);
        }
    }

    private void flush() {
        try {
            if (session != null) {
                session.out().flush();
                session.err().flush();
            }
            coalescedOutput.close();
        } catch (IOException e) {
            LOG.debug("the client disconnected", e);
        }
    }

    private static PrintStream toPrintStream(OutputStream stream) {
        return new PrintStream(stream, true, StandardCharsets.UTF_8);
    }
}
