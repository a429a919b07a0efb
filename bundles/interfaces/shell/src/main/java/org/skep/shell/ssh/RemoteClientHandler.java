package org.skep.shell.ssh;

import java.io.IOException;
import java.nio.channels.ByteChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.function.BooleanSupplier;
import org.apache.sshd.server.session.ServerSession;
import org.skep.access.audit.Audit;
import org.skep.shell.frames.FrameConnection;
import org.skep.shell.frames.FrameSession;
import org.skep.shell.frames.Frames;
import org.skep.shell.run.Shell;
import org.skep.shell.session.SessionIdentity;

/** Serves {@code skep -H}, which exchanges the same frames as the local client on an SSH channel. */
record RemoteClientHandler(Shell shell, Audit audit, BooleanSupplier isManager) {

    /** Returns when the client's command has ended. */
    void serve(ByteChannel channel, ServerSession connection, SessionIdentity identity, Path historyFile)
            throws IOException {
        byte[] hello = (isManager.getAsBoolean() ? Frames.MANAGER : "").getBytes(StandardCharsets.US_ASCII);
        channel.write(Frames.of(Frames.HELLO, hello, 0, hello.length));
        boolean allowsTerminal = SshAuthenticator.allowsTerminal(connection);
        new FrameConnection(
                        channel,
                        Frames.MAX_SIZE,
                        (request, sender, in) -> new FrameSession(
                                        shell,
                                        audit,
                                        historyFile,
                                        identity,
                                        allowsTerminal ? request : request.withoutTerminal(),
                                        sender,
                                        in)
                                .asRemote(address -> PermittedForwarding.permit(connection, address)))
                .run();
    }
}
