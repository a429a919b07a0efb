package org.skep.shell.ssh;

import java.io.IOException;
import java.io.OutputStream;
import org.apache.sshd.common.channel.RequestHandler;
import org.apache.sshd.common.io.IoWriteFuture;
import org.apache.sshd.common.session.Session;
import org.apache.sshd.common.util.buffer.Buffer;
import org.apache.sshd.server.channel.ChannelSession;
import org.apache.sshd.server.channel.ChannelSessionFactory;

/**
 * Creates channels that send a command's exit status before EOF. A client without input closes the channel on EOF, so a
 * later status would be lost and the client would exit with 255.
 */
final class ExitStatusChannelFactory extends ChannelSessionFactory {

    @Override
    public StatusFirstChannel createChannel(Session session) {
        return new StatusFirstChannel();
    }

    /** A channel whose output may end before its input. */
    static final class StatusFirstChannel extends ChannelSession {

        private final UnsentPackets unsentPackets = new UnsentPackets();

        /** Makes writes to one of this channel's streams block while the client does not read from its socket. */
        OutputStream throttle(OutputStream stream) {
            return unsentPackets.throttle(stream);
        }

        @Override
        public IoWriteFuture writePacket(Buffer buffer) throws IOException {
            int bytes = buffer.array().length;
            IoWriteFuture write = super.writePacket(buffer);
            unsentPackets.add(bytes);
            write.addListener(finished -> unsentPackets.remove(bytes));
            return write;
        }

        @Override
        protected RequestHandler.Result handlePtyReq(Buffer buffer, boolean wantReply) throws IOException {
            return SshAuthenticator.allowsTerminal(getSession())
                    ? super.handlePtyReq(buffer, wantReply)
                    : RequestHandler.Result.ReplyFailure;
        }

        /** Sends exit status 0 and EOF. */
        void endOutput() throws IOException {
            if (!isClosing()) {
                sendExitStatus(0);
                sendEof();
            }
        }

        @Override
        protected void closeShell(int status, boolean immediately) throws IOException {
            if (!isClosing()) {
                sendExitStatus(status);
            }
            super.closeShell(status, immediately);
        }
    }
}
