package org.skep.shell.ssh;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.regex.Pattern;
import org.apache.sshd.server.ExitCallback;
import org.apache.sshd.server.channel.ChannelSession;
import org.skep.http.Connection;

/**
 * A Docker API connection over an SSH channel. With {@code DOCKER_HOST=ssh://...}, clients run {@code docker system
 * dial-stdio} and speak HTTP on its input and output.
 */
record DialStdio(InputStream in, OutputStream out, ChannelSession channel, ExitCallback exit) implements Connection {

    /** If {@code DOCKER_HOST} contains a socket path, the client adds {@code --host}. The path is ignored. */
    private static final Pattern COMMAND =
            Pattern.compile("docker( (--host|-H)[= ]?\\S+)? system dial-stdio", Pattern.CASE_INSENSITIVE);

    static boolean matches(String line) {
        return COMMAND.matcher(line.replaceAll("['\"]", "").strip()).matches();
    }

    @Override
    public int read(byte[] buffer, int offset, int length) throws IOException {
        return in.read(buffer, offset, length);
    }

    @Override
    public void write(byte[] buffer, int offset, int length) throws IOException {
        out.write(buffer, offset, length);
        out.flush();
    }

    @Override
    public void endOutput() throws IOException {
        if (channel instanceof ExitStatusChannelFactory.StatusFirstChannel sshChannel) {
            sshChannel.endOutput();
        }
    }

    /** Always exits with status 0. Any other status makes the Docker client report a problem with the host. */
    @Override
    public void close() {
        exit.onExit(0);
    }
}
