package org.skep.client.remote;

import java.io.EOFException;
import java.io.IOException;
import java.net.ProtocolException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import org.apache.sshd.client.channel.ChannelExec;
import org.apache.sshd.client.session.ClientSession;
import org.apache.sshd.common.util.net.SshdSocketAddress;
import org.skep.shell.feature.NodeKindSource;
import org.skep.shell.frames.Frames;
import org.skep.shell.frames.StreamChannel;
import org.skep.shell.remote.RemoteClient;

/** Exchanges frames with a daemon, on an SSH channel. */
final class NodeConnection {

    private static final Duration OPEN_TIMEOUT = Duration.ofSeconds(10);

    private final ClientSession session;
    private final ChannelExec channel;
    private final StreamChannel frames;
    private final String kind;

    NodeConnection(ClientSession session) throws IOException {
        this.session = session;
        channel = session.createExecChannel(RemoteClient.COMMAND);
        channel.open().verify(OPEN_TIMEOUT);
        frames = new StreamChannel(channel.getInvertedOut(), channel.getInvertedIn(), channel);
        try {
            Frames.Frame hello = read();
            if (hello.kind() != Frames.HELLO) {
                throw new ProtocolException();
            }
            kind = new String(hello.content(), StandardCharsets.US_ASCII);
        } catch (EOFException | ProtocolException e) {
            throw new IOException(
                    "the SSH server does not support this client (use the port of skepd, which is 8022 by default,"
                            + " and upgrade the node to this client's version)",
                    e);
        }
    }

    boolean is(NodeKindSource.Kind expected) {
        return kind.equals(expected.name());
    }

    Frames.Frame read() throws IOException {
        return Frames.read(frames, Frames.MAX_SIZE);
    }

    /** Ignores a failure, because the next read reports that the connection is lost. */
    synchronized void send(char kind, byte[] content) {
        try {
            frames.write(Frames.of(kind, content, 0, content.length));
        } catch (IOException e) {
            channel.close(true);
        }
    }

    void send(char kind, String text) {
        send(kind, text.getBytes(StandardCharsets.UTF_8));
    }

    /** Returns what the daemon has reported before closing the channel. */
    byte[] lastError() throws IOException {
        return channel.getInvertedErr()
                .readNBytes(Math.max(0, channel.getInvertedErr().available()));
    }

    /** Returns a new loopback port that leads to an address of the node. */
    int forward(String host, int port) throws IOException {
        return session.startLocalPortForwarding(
                        new SshdSocketAddress(SshdSocketAddress.LOCALHOST_IPV4, 0), new SshdSocketAddress(host, port))
                .getPort();
    }

    void onClose(Runnable action) {
        session.addCloseFutureListener(_ -> action.run());
    }

    void close() {
        session.close(false);
    }
}
