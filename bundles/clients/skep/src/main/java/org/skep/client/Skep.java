package org.skep.client;

import java.io.FileInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import org.skep.client.remote.RemoteCommand;
import org.skep.client.ssh.SshConfig;
import org.skep.client.ssh.UserAccount;
import org.skep.client.terminal.UserTerminal;
import org.skep.shell.line.ShellLine;

/** The entry point of {@code skep}, the client for the daemon on this host or on another host. */
public final class Skep {

    private final String version;
    private final Supplier<Path> configuredStateDir;

    private Skep(String version, Supplier<Path> configuredStateDir) {
        this.version = version;
        this.configuredStateDir = configuredStateDir;
    }

    /**
     * Runs the client, and exits with its status.
     *
     * @param configuredStateDir returns the state directory that the daemon uses without {@code --state-dir}, or throws
     *     {@link IllegalArgumentException} if the daemon's settings are invalid
     */
    public static void run(String[] args, String version, Supplier<Path> configuredStateDir) {
        int status;
        try {
            status = new Skep(version, configuredStateDir).run(ClientArguments.parse(args));
        } catch (ClientException e) {
            // End the line with CR LF on a terminal, because the terminal may still be in raw mode.
            String newline = LocalTerminal.detect().isPresent() ? "\r\n" : "\n";
            System.err.print("skep: " + e.getMessage() + newline);
            status = e.exitStatus();
        }
        System.out.flush();
        // Halt, because a thread may still be blocked reading standard input.
        Runtime.getRuntime().halt(status);
    }

    private int run(ClientArguments arguments) {
        if (arguments.help()) {
            System.out.println(ClientArguments.USAGE);
            return 0;
        }
        if (arguments.version()) {
            System.out.println("skep " + version);
            return 0;
        }
        Optional<LocalTerminal> terminal = LocalTerminal.detect();
        if (arguments.file().isEmpty()
                && (terminal.isPresent() || !arguments.words().isEmpty())) {
            arguments.requireNoBatchFlags();
        }
        Optional<String> hosts = arguments.remoteHosts(System.getenv());
        if (hosts.isPresent()) {
            return runRemotely(hosts.get(), arguments, terminal.isPresent());
        }
        if (UserAccount.current().isWindows()) {
            throw ClientException.usage("skepd does not run on Windows: select a node with -H or SKEP_HOST");
        }
        DaemonConnection connection = new DaemonConnection(stateDir(arguments), this::defaultStateDir);
        if (arguments.file().isPresent()) {
            return connection.run(
                    arguments.batchCommand(), open(arguments.file().get()), Optional.empty());
        }
        if (!arguments.words().isEmpty()) {
            String command = checkLength(arguments.command());
            // SSH cannot run an empty command.
            return command.isEmpty() ? 0 : connection.run(command, input(terminal), terminal);
        }
        return terminal.isPresent()
                ? connection.runShell(input(terminal), terminal.get())
                : connection.run(arguments.batchCommand(), System.in, Optional.empty());
    }

    private static int runRemotely(String hosts, ClientArguments arguments, boolean hasScreen) {
        Optional<Path> sshConfig = arguments
                .sshConfig()
                .or(() -> Optional.ofNullable(System.getenv("SKEP_SSH_CONFIG"))
                        .filter(name -> !name.isEmpty())
                        .map(Path::of));
        UserTerminal terminal = new UserTerminal(hasScreen || Boolean.getBoolean("skep.prompts"), hasScreen);
        RemoteCommand command = new RemoteCommand(
                hosts,
                new SshConfig(UserAccount.current(), sshConfig),
                arguments.allowedPaths(),
                arguments.allowedVariables(),
                terminal);
        try {
            return arguments.file().isPresent() || arguments.words().isEmpty() && !hasScreen
                    ? command.run(
                            List.of(arguments.batchCommand()),
                            Optional.of(open(arguments.file().orElse("-"))))
                    : command.run(arguments.words(), Optional.empty());
        } catch (IllegalArgumentException e) {
            throw ClientException.usage(e.getMessage());
        } catch (IOException | InterruptedException e) {
            throw ClientException.failed(e.getMessage(), e);
        }
    }

    private static InputStream input(Optional<LocalTerminal> terminal) {
        return terminal.map(LocalTerminal::keys).orElse(System.in);
    }

    private static String checkLength(String command) {
        if (command.length() > ShellLine.MAX_LENGTH) {
            throw ClientException.usage("the command has " + command.length() + " characters: at most "
                    + ShellLine.MAX_LENGTH + " are accepted");
        }
        return command;
    }

    private Path stateDir(ClientArguments arguments) {
        if (arguments.stateDir().isPresent()) {
            return arguments.stateDir().get().toAbsolutePath().normalize();
        }
        String fromEnvironment = System.getenv("SKEP_STATE_DIR");
        if (fromEnvironment != null && !fromEnvironment.isEmpty()) {
            return Path.of(fromEnvironment).toAbsolutePath().normalize();
        }
        return defaultStateDir();
    }

    private Path defaultStateDir() {
        try {
            return configuredStateDir.get();
        } catch (IllegalArgumentException e) {
            throw ClientException.failed(e.getMessage(), e);
        }
    }

    private static InputStream open(String file) {
        if (file.equals("-")) {
            return System.in;
        }
        try {
            if (Files.isDirectory(Path.of(file))) {
                throw ClientException.failed(file + " is a directory", null);
            }
            return new FileInputStream(file);
        } catch (IOException e) {
            throw ClientException.failed("cannot read " + file + ": " + reason(Path.of(file)), e);
        }
    }

    private static String reason(Path file) {
        return Files.exists(file) ? "permission denied" : "no such file";
    }
}
