package org.skep.client.remote;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.skep.client.files.NamedCommands;
import org.skep.client.files.ServedPaths;
import org.skep.client.ssh.SshConfig;
import org.skep.client.ssh.SshDialer;
import org.skep.client.ssh.SshHost;
import org.skep.client.terminal.UserInput;
import org.skep.client.terminal.UserTerminal;
import org.skep.shell.frames.ClientRequest;
import org.skep.shell.frames.Frames;
import org.skep.shell.remote.ClientPaths;

/**
 * Runs a command, a batch or the prompt on another machine.
 *
 * @param hosts the addresses, separated by commas
 * @param allowedPaths the paths that the daemon may use, besides those of the command
 * @param allowedVariables the same for variables
 */
public record RemoteCommand(
        String hosts, SshConfig config, List<Path> allowedPaths, List<String> allowedVariables, UserTerminal terminal) {

    private static final int DEFAULT_PORT = 8022;

    /**
     * @param words empty for the prompt
     * @param batchFile replaces standard input
     * @return the exit status
     * @throws IllegalArgumentException if an address is invalid
     */
    public int run(List<String> words, Optional<InputStream> batchFile) throws IOException, InterruptedException {
        List<SshHost> resolved = new ArrayList<>();
        for (String address : hosts.split(",", -1)) {
            resolved.add(config.resolve(address, DEFAULT_PORT));
        }
        UserInput input = new UserInput(terminal, batchFile);
        Path workingDirectory = Path.of("").toAbsolutePath();
        Map<String, String> environment = config.account().environment();
        ClientVariables variables = new ClientVariables(environment, input);
        variables.permitNamesIn(String.join(" ", words) + " " + String.join(" ", allowedVariables));
        NamedCommands commands = new NamedCommands(words, workingDirectory, environment);
        ServedPaths paths =
                new ServedPaths(commands, workingDirectory, config.account().home(), allowedPaths, input);
        try (SshDialer dialer = new SshDialer(config, input)) {
            NodeConnection connection = new HostSelector(dialer).connect(resolved);
            boolean hasScreen = terminal.hasScreen() && batchFile.isEmpty();
            connection.send(
                    Frames.REQUEST,
                    request(words, variables, hasScreen, batchFile.isEmpty()).encode());
            if (hasScreen) {
                terminal.onResize(() -> connection.send(Frames.WINDOW, terminal.size()));
            }
            try (CallHandler calls = new CallHandler(connection, paths, variables)) {
                return new FrameLoop(
                                connection,
                                terminal,
                                input,
                                calls,
                                variables.scanner().andThen(commands::onInput))
                        .run(words.isEmpty());
            } finally {
                terminal.setMode(UserTerminal.Mode.NORMAL);
                connection.close();
            }
        }
    }

    private ClientRequest request(List<String> words, ClientVariables variables, boolean hasScreen, boolean typed) {
        Map<String, String> sent = variables.sentWithRequest();
        boolean windows = config.account().isWindows();
        sent.put(
                "SKEP_PWD",
                new ClientPaths(windows).toDaemon(Path.of("").toAbsolutePath().toString()));
        // Send the time zone as SKEP_TZ, because TZ would override the TZ variable in a project's .env file.
        sent.put("SKEP_TZ", ZoneId.systemDefault().getId());
        if (windows) {
            sent.put(ClientRequest.WINDOWS_VARIABLE, "1");
            sent.putIfAbsent("TERM", "xterm-256color");
            sent.putIfAbsent("COMPOSE_PATH_SEPARATOR", ";");
        }
        if (hasScreen) {
            sent.put(ClientRequest.WINDOW_SIZE_VARIABLE, terminal.size());
        }
        if (typed && terminal.canPrompt() && !words.isEmpty()) {
            sent.put(ClientRequest.CAN_PROMPT_VARIABLE, "typed");
        }
        return new ClientRequest(words, sent, variables.withheld());
    }
}
