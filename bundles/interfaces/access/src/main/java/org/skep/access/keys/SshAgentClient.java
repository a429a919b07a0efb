package org.skep.access.keys;

import java.io.EOFException;
import java.io.IOException;
import java.net.UnixDomainSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.ByteChannel;
import java.nio.channels.SocketChannel;
import java.nio.file.Path;
import java.security.PublicKey;
import java.util.List;
import java.util.Map;
import org.apache.sshd.agent.SshAgent;
import org.apache.sshd.agent.SshAgentFactory;
import org.apache.sshd.agent.SshAgentServer;
import org.apache.sshd.agent.common.AbstractAgentProxy;
import org.apache.sshd.common.FactoryManager;
import org.apache.sshd.common.channel.ChannelFactory;
import org.apache.sshd.common.config.keys.OpenSshCertificate;
import org.apache.sshd.common.session.ConnectionService;
import org.apache.sshd.common.session.Session;
import org.apache.sshd.common.session.SessionContext;
import org.apache.sshd.common.util.buffer.Buffer;
import org.apache.sshd.common.util.buffer.ByteArrayBuffer;

/**
 * A client for the user's SSH agent. It replaces the agent client of Apache MINA SSHD, which requires native libraries.
 */
public final class SshAgentClient extends AbstractAgentProxy {

    private static final int MAX_RESPONSE_SIZE = 256 << 10;

    private final ByteChannel socket;

    /** @param socket a Unix socket, or a named pipe of Windows */
    public SshAgentClient(ByteChannel socket) {
        super(null);
        this.socket = socket;
    }

    public SshAgentClient(Path path) throws IOException {
        this(SocketChannel.open(UnixDomainSocketAddress.of(path)));
    }

    /** Returns whether an agent listens on the socket and has at least one key. */
    public static boolean hasKeys(Path path) {
        try (SshAgentClient agent = new SshAgentClient(path)) {
            return agent.getIdentities().iterator().hasNext();
        } catch (IOException e) {
            return false;
        }
    }

    public static SshAgentFactory factory(Path path) {
        return new SshAgentFactory() {
            @Override
            public List<ChannelFactory> getChannelForwardingFactories(FactoryManager manager) {
                return List.of();
            }

            @Override
            public SshAgent createClient(Session session, FactoryManager manager) throws IOException {
                return new SshAgentClient(path);
            }

            @Override
            public SshAgentServer createServer(ConnectionService service) {
                throw new UnsupportedOperationException("agent forwarding is not supported");
            }
        };
    }

    /** An agent names the plain key's algorithm in a signature, but MINA requires the certificate's algorithm. */
    @Override
    public Map.Entry<String, byte[]> sign(SessionContext session, PublicKey key, String algorithm, byte[] data)
            throws IOException {
        Map.Entry<String, byte[]> signature = super.sign(session, key, algorithm, data);
        return key instanceof OpenSshCertificate ? Map.entry(algorithm, signature.getValue()) : signature;
    }

    @Override
    protected synchronized Buffer request(Buffer message) throws IOException {
        ByteBuffer out = ByteBuffer.wrap(message.array(), message.rpos(), message.available());
        while (out.hasRemaining()) {
            socket.write(out);
        }
        int length = read(Integer.BYTES).getInt();
        if (length < 0 || length > MAX_RESPONSE_SIZE) {
            throw new IOException("invalid SSH agent response: its length is " + length + " bytes");
        }
        return new ByteArrayBuffer(read(length).array());
    }

    private ByteBuffer read(int length) throws IOException {
        ByteBuffer in = ByteBuffer.allocate(length);
        while (in.hasRemaining()) {
            if (socket.read(in) < 0) {
                throw new EOFException("the SSH agent closed the connection");
            }
        }
        return in.flip();
    }

    @Override
    public boolean isOpen() {
        return socket.isOpen();
    }

    @Override
    public void close() throws IOException {
        socket.close();
    }
}
