package org.skep.dashboard;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BooleanSupplier;
import org.skep.api.ErrorCodes;
import org.skep.api.SkepException;
import org.skep.api.util.RequestMemory;
import org.skep.http.Exchange;
import org.skep.overview.PluginPanels;
import org.skep.shell.budget.MemoryBudget;
import org.skep.shell.visit.Lines;
import org.skep.shell.visit.Visitor;

/**
 * Runs shell commands for the dashboard, so that the shell's role checks and audit log apply. Each command runs as the
 * signed-in user, whom the shell represents as a {@link Visitor}.
 */
record DashboardCommandHandler(Lines commandRunner, PluginPanels panels, MemoryBudget budget, StoredVersion versions) {

    /** The commands that the dashboard uses. This list limits the damage from a stolen session. */
    private static final Set<String> ALLOWED_COMMANDS = Set.of(
            "service scale",
            "service update",
            "service rollback",
            "service promote",
            "service history",
            "service inspect",
            "volume data",
            "stack deploy",
            "stack history",
            "stack rollback",
            "node update",
            "node drain",
            "node promote",
            "node demote");

    private static final int MAX_BODY_SIZE = 1 << 20;

    /** The body is copied to text, and the input back to bytes. */
    private static final int BODY_COPIES = 4;

    /**
     * Runs a command, and streams its {@link CommandOutput}. The body has up to three parts, separated by NUL: the
     * command line, the command line of the preview that the user has confirmed, and the standard input of both. The
     * query has the preview's {@code digest}, the subject of the {@link StoredVersion}, and a {@code deadline} in epoch milliseconds.
     */
    void run(Exchange exchange, DashboardUser user, PluginPanels.Location location, BooleanSupplier allowed)
            throws IOException {
        requireInTime(DashboardHandler.parameter(exchange, "deadline", ""));
        try (MemoryBudget.Reservation _ = budget.open()) {
            String[] parts = readBody(exchange).split("\0", 3);
            List<String> command = parse(parts[0], location);
            Optional<List<String>> preview =
                    parts.length > 1 && !parts[1].isEmpty() ? Optional.of(parse(parts[1], location)) : Optional.empty();
            byte[] input = parts.length > 2 ? parts[2].getBytes(StandardCharsets.UTF_8) : new byte[0];
            String confirmed = DashboardHandler.parameter(exchange, "digest", "");
            Map<String, String> headers = new HashMap<>(DashboardHandler.SECURITY_HEADERS);
            headers.put("Content-Type", "application/x-ndjson");
            headers.put("Cache-Control", "no-store");
            try (OutputStream response = exchange.stream(200, headers)) {
                CommandThread.run("skep-dashboard-command-" + user.name(), exchange, allowed, () -> {
                    try {
                        if (preview.isPresent()) {
                            String digest = run(preview.get(), user, input, OutputStream.nullOutputStream(), "");
                            if (!confirmed.equals(digest + versions.of(exchange, user))) {
                                new CommandOutput(response).send(Map.of("changed", true));
                                return;
                            }
                        }
                        run(command, user, input, response, preview.isEmpty() ? versions.of(exchange, user) : "");
                    } catch (IOException e) {
                        // The browser has disconnected.
                    }
                });
            }
        }
    }

    /** Returns the digest of the output. */
    private String run(List<String> command, DashboardUser user, byte[] input, OutputStream response, String version)
            throws IOException, InterruptedException {
        if (Thread.interrupted()) {
            throw new InterruptedException("the user has canceled the command");
        }
        CommandOutput output = new CommandOutput(response);
        return output.finish(commandRunner.run(command, output.visitor(user, input)), version);
    }

    /** A stalled connection can deliver a request long after the user has canceled the action. */
    private static void requireInTime(String deadline) {
        if (deadline.matches("\\d{1,18}") && System.currentTimeMillis() > Long.parseLong(deadline)) {
            throw SkepException.state(
                    "TIMEOUT", "the command did not run, because the request was delayed", "confirm the action again");
        }
    }

    private static String readBody(Exchange exchange) throws IOException {
        byte[] body = RequestMemory.current().read(exchange.body(), MAX_BODY_SIZE + 1);
        if (body.length > MAX_BODY_SIZE) {
            throw SkepException.user(
                    "TOO_LARGE", "the command and its file have more than 1 MiB", "run the command with skep");
        }
        RequestMemory.current().reserve((long) BODY_COPIES * body.length);
        return new String(body, StandardCharsets.UTF_8);
    }

    private List<String> parse(String line, PluginPanels.Location location) {
        List<String> words = Lines.split(line);
        boolean builtIn = words.size() >= 3 && ALLOWED_COMMANDS.contains(words.get(0) + " " + words.get(1));
        if (!builtIn && !panels.offers(location, words)) {
            throw SkepException.user(ErrorCodes.FORBIDDEN, "the dashboard is not allowed to run '" + line + "'", "");
        }
        return words;
    }
}
