package org.skep.launcher;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.skep.api.util.ChildProcess;

/**
 * Restarts the daemon by exiting. Java cannot exec another program, so systemd starts the new process. If systemd does
 * not manage the daemon, the script {@code lib/skepd-successor} starts the new process.
 */
final class DaemonRestarter implements Runnable {

    /** A failure status (EX_TEMPFAIL), so that service managers restart the daemon. */
    static final int RESTART_EXIT_STATUS = 75;

    private final Installation installed;
    private final Path stateDir;
    private final List<String> arguments;
    private volatile boolean requested;

    DaemonRestarter(Installation installed, Path stateDir, List<String> arguments) {
        this.installed = installed;
        this.stateDir = stateDir;
        this.arguments = arguments;
    }

    /** Returns the exit status for a stop that has timed out. A service manager may restart only after status 75. */
    int statusAfterTimeout() {
        return requested ? RESTART_EXIT_STATUS : 1;
    }

    @Override
    public void run() {
        if (!isSystemdMainProcess()) {
            startRestartScript();
        }
        requested = true;
        new Thread(() -> System.exit(RESTART_EXIT_STATUS), "restart").start();
    }

    /**
     * Whether systemd restarts this process. Every process in a unit inherits systemd's environment variables, but
     * systemd restarts only the main process.
     */
    private static boolean isSystemdMainProcess() {
        String main = System.getenv("SYSTEMD_EXEC_PID");
        ProcessHandle self = ProcessHandle.current();
        return System.getenv("INVOCATION_ID") != null
                && (main == null || main.equals(Long.toString(self.pid())))
                && self.parent().filter(parent -> parent.pid() == 1).isPresent();
    }

    private void startRestartScript() {
        List<String> command = new ArrayList<>(List.of(
                installed.home().resolve("lib/skepd-successor").toString(),
                Long.toString(ProcessHandle.current().pid()),
                stateDir.toString(),
                installed.home().resolve("bin/skepd").toString()));
        command.addAll(arguments);
        ProcessBuilder script = new ProcessBuilder(command).inheritIO();
        script.environment().remove(LocalVersions.INSTALLED_HOME_VARIABLE);
        try {
            ChildProcess.start(script);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
