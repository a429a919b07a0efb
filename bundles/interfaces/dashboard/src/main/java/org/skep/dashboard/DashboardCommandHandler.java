package org.skep.dashboard;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.skep.api.ErrorCodes;
import org.skep.api.SkepException;
import org.skep.http.Exchange;
import org.skep.shell.visit.Lines;
import org.skep.shell.visit.Visitor;

/**
 * Runs shell commands for the dashboard, so that the shell's role checks and audit log apply. Each command runs as the
 * signed-in user, whom the shell represents as a {@link Visitor}.
 */
record DashboardCommandHandler(Lines commandRunner, PluginPanels panels) {

    /** The commands that the dashboard uses. This list limits the damage from a stolen session. */
    private static final Set<String> ALLOWED_COMMANDS = Set.of(
            "service scale",
            "service update",
            "service rollback",
            "service promote",
            "service history",
            "service inspect",
            "stack history",
            "stack rollback",
            "node update",
            "node promote",
            "node demote");

    /** @param text the command's arguments, separated by NUL characters */
    void run(Exchange exchange, DashboardUser user, PluginPanels.Location location, String text) throws IOException {
        List<String> arguments = List.of(text.split("\0", -1));
        boolean builtIn = arguments.size() >= 3 && ALLOWED_COMMANDS.contains(arguments.get(0) + " " + arguments.get(1));
        if (!builtIn && !panels.offers(location, arguments)) {
            throw SkepException.user(
                    ErrorCodes.FORBIDDEN, "the dashboard is not allowed to run '" + text.replace('\0', ' ') + "'", "");
        }
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        ByteArrayOutputStream err = new ByteArrayOutputStream();
        int exitStatus;
        try {
            exitStatus = commandRunner.run(
                    arguments,
                    new Visitor(
                            user.name(),
                            user.role(),
                            user.origin(),
                            InputStream.nullInputStream(),
                            out,
                            err,
                            Optional.empty()));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw SkepException.state(
                    ErrorCodes.INTERRUPTED, "the command was interrupted because the dashboard is shutting down", "");
        }
        Map<String, Object> response = Map.of(
                "status", exitStatus,
                "out", out.toString(StandardCharsets.UTF_8),
                "err", err.toString(StandardCharsets.UTF_8));
        DashboardHandler.respondJson(exchange, response);
    }
}
