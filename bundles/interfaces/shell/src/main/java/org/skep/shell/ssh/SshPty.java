package org.skep.shell.ssh;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import org.apache.sshd.server.Environment;
import org.apache.sshd.server.Signal;
import org.jline.terminal.Terminal;
import org.skep.shell.channel.RemoteTerminal;

/** Opens the pseudo-terminal that an SSH client requests. */
final class SshPty {

    private SshPty() {}

    static boolean isRequested(Environment environment) {
        return !environment.getPtyModes().isEmpty() || environment.getEnv().containsKey(Environment.ENV_COLUMNS);
    }

    static RemoteTerminal open(Environment environment, InputStream in, OutputStream out) throws IOException {
        RemoteTerminal remote = RemoteTerminal.open(environment.getEnv(), in, out);
        resize(remote, environment);
        environment.addSignalListener(
                (channel, signal) -> {
                    resize(remote, environment);
                    remote.terminal().raise(Terminal.Signal.WINCH);
                },
                Signal.WINCH);
        return remote;
    }

    private static void resize(RemoteTerminal remote, Environment environment) {
        remote.resize(
                intVariable(environment, Environment.ENV_COLUMNS), intVariable(environment, Environment.ENV_LINES));
    }

    private static int intVariable(Environment environment, String name) {
        try {
            return Integer.parseInt(environment.getEnv().getOrDefault(name, "0"));
        } catch (NumberFormatException e) {
            return 0;
        }
    }
}
