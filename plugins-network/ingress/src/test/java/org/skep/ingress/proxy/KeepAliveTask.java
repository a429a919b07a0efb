package org.skep.ingress.proxy;

import java.io.BufferedReader;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.List;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.atomic.AtomicInteger;
import org.skep.api.network.NetworkMap;
import org.skep.api.runtime.PublishedPort;

/**
 * A web server that ignores {@code Connection: close}. It refuses each upload and upgrade before it reads the body,
 * unless the request has the header {@code x-late}. The body of a response is the number of its connection.
 */
final class KeepAliveTask implements AutoCloseable {

    final BlockingQueue<String> heads = new LinkedBlockingQueue<>();
    final StringBuffer bodies = new StringBuffer();

    private final ServerSocket listener = new ServerSocket(0, 0, InetAddress.getLoopbackAddress());
    private final AtomicInteger connections = new AtomicInteger();

    KeepAliveTask() throws IOException {
        Thread.startVirtualThread(this::accept);
    }

    NetworkMap.Task asTaskOf(String serviceId) {
        PublishedPort port = new PublishedPort(PublishedPort.Protocol.TCP, 80, listener.getLocalPort());
        return new NetworkMap.Task("first", serviceId, "first", "first", "node", Map.of(), List.of(port), true);
    }

    private void accept() {
        try {
            while (true) {
                Socket connection = listener.accept();
                Thread.startVirtualThread(() -> serve(connection));
            }
        } catch (IOException e) {
            // The test has closed the listener.
        }
    }

    private void serve(Socket connection) {
        String page = "Content-Length: 9\r\n\r\npage %04d".formatted(connections.incrementAndGet());
        try (connection) {
            BufferedReader in = EchoTask.reader(connection);
            for (String head = EchoTask.readHead(in); !head.isEmpty(); head = EchoTask.readHead(in)) {
                heads.add(head);
                boolean early = (head.startsWith("POST") || head.contains("upgrade: ")) && !head.contains("x-late");
                if (early) {
                    EchoTask.write(connection, "HTTP/1.1 401 Unauthorized\r\n" + page);
                }
                readBody(head, in);
                if (!early) {
                    EchoTask.write(connection, "HTTP/1.1 200 OK\r\n" + page);
                }
            }
        } catch (IOException e) {
            // HAProxy resets its connections.
        }
    }

    private void readBody(String head, BufferedReader in) throws IOException {
        if (head.contains("transfer-encoding: chunked")) {
            bodies.append(EchoTask.readHead(in));
        } else if (head.contains("content-length: ")) {
            int length = Integer.parseInt(head.replaceFirst("(?s).*content-length: (\\d+).*", "$1"));
            for (int c; length > 0 && (c = in.read()) >= 0; length--) {
                bodies.append((char) c);
            }
        }
    }

    @Override
    public void close() throws IOException {
        listener.close();
    }
}
