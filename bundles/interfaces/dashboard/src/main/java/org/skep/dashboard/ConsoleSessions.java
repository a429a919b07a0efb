package org.skep.dashboard;

import java.io.FilterOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.skep.api.SkepException;
import org.skep.http.Exchange;
import org.skep.shell.visit.Lines;
import org.skep.shell.visit.Visitor;

/**
 * Runs {@code task exec} for terminals in the dashboard. The output is one streaming response. Input arrives in
 * separate requests that carry the console's ID.
 */
final class ConsoleSessions {

    /** The response header that carries the console's ID. */
    private static final String CONSOLE_ID_HEADER = "Skep-Console";

    private static final long CLOSE_TIMEOUT_MILLIS = 1_000;

    /**
     * A browser allows six connections per server across all tabs. Each console holds a connection, and two must stay
     * free for input and commands.
     */
    private static final int MAX_CONSOLES_PER_BROWSER = 4;

    private final Lines commandRunner;
    private final Map<String, OpenConsole> open = new ConcurrentHashMap<>();

    /** @param sessionId identifies the browser's login session */
    private record OpenConsole(String user, String sessionId, WebTerminal terminal) {}

    ConsoleSessions(Lines commandRunner) {
        this.commandRunner = commandRunner;
    }

    /** Runs a command in a task until it exits, the browser disconnects or the user loses permission. */
    void open(Exchange exchange, DashboardUser user, String sessionId, String command, BooleanSupplier allowed)
            throws IOException {
        List<String> arguments = new ArrayList<>(List.of("task", "exec", "-it", queryParameter(exchange, "task")));
        arguments.addAll(Lines.split(command));
        WebTerminal terminal = new WebTerminal(dimension(exchange, "columns"), dimension(exchange, "rows"));
        String consoleId = UUID.randomUUID().toString();
        Map<String, String> headers = new HashMap<>(DashboardHandler.SECURITY_HEADERS);
        headers.put("Content-Type", "application/octet-stream");
        headers.put(CONSOLE_ID_HEADER, consoleId);
        register(consoleId, new OpenConsole(user.name(), sessionId, terminal));
        try (OutputStream out = exchange.stream(200, headers)) {
            // The shell runs the command as this user, with the browser's terminal as its input and output.
            Visitor caller = new Visitor(
                    user.name(),
                    user.role(),
                    user.origin(),
                    terminal.input(),
                    out,
                    new CrLfOutputStream(out),
                    Optional.of(terminal),
                    user.keyIds());
            CommandThread.run(
                    "skep-dashboard-console-" + user.name(),
                    exchange,
                    allowed,
                    () -> commandRunner.run(arguments, caller));
        } finally {
            unregister(consoleId);
        }
    }

    /** Waits briefly if the limit is reached, because a console that was just closed may still be registered. */
    private synchronized void register(String consoleId, OpenConsole console) {
        long deadline = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(CLOSE_TIMEOUT_MILLIS);
        while (open.values().stream()
                        .filter(other -> other.sessionId().equals(console.sessionId()))
                        .count()
                >= MAX_CONSOLES_PER_BROWSER) {
            long remainingMillis = TimeUnit.NANOSECONDS.toMillis(deadline - System.nanoTime());
            if (remainingMillis <= 0 || !tryWait(remainingMillis)) {
                throw SkepException.state(
                        "TOO_MANY_CONSOLES",
                        "cannot open another console: this browser has " + MAX_CONSOLES_PER_BROWSER
                                + " consoles open, which is the limit",
                        "close one of the open consoles");
            }
        }
        open.put(consoleId, console);
    }

    private synchronized boolean tryWait(long millis) {
        try {
            wait(millis);
            return true;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return false;
        }
    }

    private synchronized void unregister(String consoleId) {
        open.remove(consoleId);
        notifyAll();
    }

    void sendInput(String consoleId, DashboardUser user, String keys) {
        find(consoleId, user).sendInput(keys.getBytes(StandardCharsets.UTF_8));
    }

    void resize(String consoleId, DashboardUser user, Exchange exchange) {
        find(consoleId, user).resize(dimension(exchange, "columns"), dimension(exchange, "rows"));
    }

    private WebTerminal find(String consoleId, DashboardUser user) {
        return Optional.ofNullable(open.get(consoleId))
                .filter(console -> console.user().equals(user.name()))
                .map(OpenConsole::terminal)
                .orElseThrow(() -> SkepException.user("NOT_FOUND", "this console is closed", ""));
    }

    private static String queryParameter(Exchange exchange, String name) {
        return exchange.query().getOrDefault(name, List.of("")).get(0);
    }

    private static int dimension(Exchange exchange, String name) {
        String text = queryParameter(exchange, name);
        if (!text.matches("[1-9][0-9]{0,3}")) {
            throw SkepException.user(
                    "INVALID_ARGUMENT",
                    name + " '" + text + "' is not a valid terminal size",
                    "use a number from 1 to 9999");
        }
        return Integer.parseInt(text);
    }

    /** Converts LF to CRLF in the shell's own messages, because the terminal is in raw mode. */
    private static final class CrLfOutputStream extends FilterOutputStream {

        CrLfOutputStream(OutputStream out) {
            super(out);
        }

        @Override
        public void write(int b) throws IOException {
            if (b == '\n') {
                out.write('\r');
            }
            out.write(b);
        }
    }
}
