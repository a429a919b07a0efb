package org.skep.sandbox;

import static java.nio.charset.StandardCharsets.US_ASCII;

import java.io.BufferedInputStream;
import java.io.Closeable;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketAddress;
import java.net.StandardProtocolFamily;
import java.net.StandardSocketOptions;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.Channels;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.util.Optional;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocket;

/**
 * Listens on this machine, and carries each connection through the engine's API to an address inside a container. Opens
 * its own connections to the engine, because docker-java cannot end only the input of a program.
 */
final class EngineTunnel implements Closeable {

    private static final int BACKLOG = 1_024;
    private static final int STANDARD_OUTPUT = 1;

    /** The client sees the end of the server's output only when the program ends. socat alone would wait for input. */
    private static final String RELAY = "exec cat < <(exec socat -t 86400 FD:0!!FD:1,shut-close \"$0\" 2>/dev/null)";

    private final Engine engine;
    private final Optional<SSLContext> tls;
    private final String container;
    private final String target;
    private final ServerSocketChannel server;

    private record Connection(InputStream in, OutputStream out, Closeable output, Closeable socket)
            implements Closeable {
        @Override
        public void close() throws IOException {
            socket.close();
        }
    }

    private EngineTunnel(Engine engine, String container, String target, ServerSocketChannel server)
            throws IOException {
        this.engine = engine;
        this.tls = engine.endpoint().tls();
        this.container = container;
        this.target = target;
        this.server = server;
    }

    /** Carries a TCP port of localhost to a port of the container's localhost. */
    static EngineTunnel open(Engine engine, int port, String container, int targetPort) throws IOException {
        return open(
                engine,
                new InetSocketAddress(InetAddress.ofLiteral(AddressBlock.LOCALHOST), port),
                container,
                "TCP4:" + AddressBlock.LOCALHOST + ":" + targetPort);
    }

    /** @param target an address of socat */
    static EngineTunnel open(Engine engine, SocketAddress address, String container, String target) throws IOException {
        ServerSocketChannel server = ServerSocketChannel.open(
                address instanceof UnixDomainSocketAddress ? StandardProtocolFamily.UNIX : StandardProtocolFamily.INET);
        try {
            EngineTunnel tunnel = new EngineTunnel(engine, container, target, server.bind(address, BACKLOG));
            Thread.startVirtualThread(tunnel::accept);
            return tunnel;
        } catch (IOException e) {
            server.close();
            throw e;
        }
    }

    private void accept() {
        try {
            while (true) {
                SocketChannel client = server.accept();
                Thread.startVirtualThread(() -> serve(client));
            }
        } catch (IOException e) {
            if (server.isOpen()) {
                log(e);
            }
        }
    }

    private void serve(SocketChannel client) {
        try (client;
                Connection connection = connect()) {
            if (client.supportedOptions().contains(StandardSocketOptions.TCP_NODELAY)) {
                client.setOption(StandardSocketOptions.TCP_NODELAY, true);
            }
            DataInputStream frames = new DataInputStream(new BufferedInputStream(connection.in()));
            startRelay(connection.out(), frames);
            Thread.startVirtualThread(() -> send(client, connection));
            OutputStream toClient = Channels.newOutputStream(client);
            // A frame has the number of its stream, three unused bytes, and its length.
            for (int stream = frames.read(); stream >= 0; stream = frames.read()) {
                frames.skipNBytes(3);
                byte[] payload = frames.readNBytes(frames.readInt());
                if (stream == STANDARD_OUTPUT) {
                    toClient.write(payload);
                }
            }
        } catch (IOException e) {
            log(e);
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }

    private void send(SocketChannel client, Connection connection) {
        try (Closeable _ = connection.output()) {
            Channels.newInputStream(client).transferTo(connection.out());
        } catch (IOException _) {
            // The other direction has closed both connections, or ends after the relay's input.
        }
    }

    private void startRelay(OutputStream request, InputStream response) throws IOException, InterruptedException {
        String id = engine.call(
                "connect to " + container,
                docker -> docker.execCreateCmd(container)
                        .withCmd("bash", "-c", RELAY, target)
                        .withAttachStdin(true)
                        .withAttachStdout(true)
                        .exec()
                        .getId());
        request.write(("POST " + engine.versionPath() + "/exec/" + id + "/start HTTP/1.1\r\nHost: docker\r\n"
                        + "Connection: Upgrade\r\nUpgrade: tcp\r\n"
                        + "Content-Type: application/json\r\nContent-Length: 2\r\n\r\n{}")
                .getBytes(US_ASCII));
        StringBuilder head = new StringBuilder();
        while (head.indexOf("\r\n\r\n") < 0) {
            int next = response.read();
            if (next < 0) {
                throw new SandboxException("the engine has closed the connection");
            }
            head.append((char) next);
        }
        if (!head.toString().startsWith("HTTP/1.1 101")) {
            throw new SandboxException("the engine responds with " + head.substring(0, head.indexOf("\r")));
        }
    }

    private Connection connect() throws IOException {
        var uri = engine.endpoint().uri();
        if (engine.endpoint().isLocal()) {
            SocketChannel channel = SocketChannel.open(UnixDomainSocketAddress.of(uri.getPath()));
            return new Connection(
                    Channels.newInputStream(channel),
                    Channels.newOutputStream(channel),
                    channel::shutdownOutput,
                    channel);
        }
        Socket socket = tls.isPresent()
                ? tls.get().getSocketFactory().createSocket(uri.getHost(), uri.getPort())
                : new Socket(uri.getHost(), uri.getPort());
        socket.setTcpNoDelay(true);
        if (socket instanceof SSLSocket secure) {
            SSLParameters parameters = secure.getSSLParameters();
            parameters.setEndpointIdentificationAlgorithm("HTTPS");
            secure.setSSLParameters(parameters);
        }
        return new Connection(socket.getInputStream(), socket.getOutputStream(), socket::shutdownOutput, socket);
    }

    private void log(IOException error) {
        System.err.println("the tunnel to " + target + " in " + container + ": " + SandboxException.describe(error));
    }

    @Override
    public void close() throws IOException {
        server.close();
    }
}
