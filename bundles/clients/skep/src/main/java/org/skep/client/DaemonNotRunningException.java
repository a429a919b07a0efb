package org.skep.client;

import com.sun.security.auth.module.UnixSystem;
import java.lang.ProcessHandle.Info;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.skep.daemon.Daemon;

/** No daemon is running for a state directory. */
final class DaemonNotRunningException extends ClientException {

    private static final Duration MAX_STARTUP_TIME = Duration.ofSeconds(30);

    private static final String CONNECT = "eval \"$(skep-sandbox env)\"";
    private static final Pattern STATE_DIR_FLAG = Pattern.compile("--state-dir[=\n](.+)");

    private final Path stateDir;

    DaemonNotRunningException(Path stateDir, Throwable cause) {
        super(1, "no skepd is running on the state directory " + stateDir + hint(stateDir), cause);
        this.stateDir = stateDir;
    }

    private static String hint(Path stateDir) {
        if (Files.isRegularFile(stateDir.resolveSibling("sandbox"))) {
            return " (start the node with: skep-sandbox restart " + stateDir.getFileName() + ", or use another node: "
                    + CONNECT + ")";
        }
        if (Files.isRegularFile(sandboxDirectory().resolve("sandbox"))) {
            return startHint(stateDir) + "; to use the sandbox in " + sandboxDirectory() + ", run: " + CONNECT;
        }
        return startHint(stateDir);
    }

    private static String startHint(Path stateDir) {
        boolean rootHasState = Files.notExists(stateDir)
                && Files.exists(Daemon.ROOT_STATE_DIR)
                && !"root".equals(System.getProperty("user.name"));
        return rootHasState
                ? " (root's state is in " + Daemon.ROOT_STATE_DIR + ": use sudo, or ssh with your own key)"
                : " (start one with: skepd --state-dir " + stateDir + ")";
    }

    private static Path sandboxDirectory() {
        return variable("SKEP_SANDBOX_DIR")
                .map(Path::of)
                .orElseGet(
                        () -> Path.of(variable("TMPDIR").orElse("/tmp"), "skep-sandbox-" + new UnixSystem().getUid()));
    }

    private static Optional<String> variable(String name) {
        return Optional.ofNullable(System.getenv(name)).filter(value -> !value.isEmpty());
    }

    /** Returns whether this user has just started a daemon, which may not have created its state directory yet. */
    boolean isStarting(Supplier<Path> defaultStateDir) {
        Instant earliestStart = Instant.now().minus(MAX_STARTUP_TIME);
        Info self = ProcessHandle.current().info();
        return ProcessHandle.allProcesses()
                .map(ProcessHandle::info)
                .filter(info ->
                        info.startInstant().filter(earliestStart::isBefore).isPresent())
                .filter(info -> info.user().equals(self.user()))
                .flatMap(info -> info.arguments().stream())
                .map(List::of)
                .anyMatch(arguments -> isDaemon(arguments) && usesStateDir(arguments, defaultStateDir));
    }

    /**
     * Whether the arguments are those of the start script, or of the JVM that replaces the script. A process that
     * merely mentions skepd inside an argument does not match.
     */
    private static boolean isDaemon(List<String> arguments) {
        return arguments.contains("org.skep.launcher.Skepd")
                || !arguments.isEmpty() && arguments.get(0).endsWith("bin/skepd");
    }

    private boolean usesStateDir(List<String> arguments, Supplier<Path> defaultStateDir) {
        Matcher matcher = STATE_DIR_FLAG.matcher(String.join("\n", arguments));
        // Compare only the end of the path, because the flag's value may be relative to the daemon's working directory.
        return matcher.find()
                ? stateDir.endsWith(Path.of(matcher.group(1)).normalize())
                : stateDir.equals(defaultStateDir.get());
    }
}
