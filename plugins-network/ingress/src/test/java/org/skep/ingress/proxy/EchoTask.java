package org.skep.ingress.proxy;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.Writer;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.skep.api.network.NetworkMap;
import org.skep.api.runtime.PublishedPort;
import org.skep.api.testing.Eventually;

/**
 * A web server on loopback that responds with its name and the request, and echoes the lines of a WebSocket. The
 * response repeats the request's {@code X-Echo-*} headers.
 */
final class EchoTask implements AutoCloseable {

    private final String name;
    private final ServerSocket listener;
    private final Queue<String> heads = new ConcurrentLinkedQueue<>();

    EchoTask(String name) throws IOException {
        this.name = name;
        listener = new ServerSocket(0, 0, InetAddress.getLoopbackAddress());
        startThread(this::accept);
    }

    /** Returns the task as a node with the process runtime reports it. */
    NetworkMap.Task asTaskOf(String serviceId) {
        PublishedPort port = new PublishedPort(PublishedPort.Protocol.TCP, 80, listener.getLocalPort());
        return new NetworkMap.Task(name, serviceId, name, name, "node", Map.of(), List.of(port), true);
    }

    String address() {
        return listener.getInetAddress().getHostAddress() + ":" + listener.getLocalPort();
    }

    void awaitRequest(String start) {
        Eventually.eventually(
                name + " receives " + start, () -> heads.stream().anyMatch(head -> head.startsWith(start)));
    }

    private static void startThread(Runnable work) {
        Thread thread = new Thread(work);
        thread.setDaemon(true);
        thread.start();
    }

    private void accept() {
        try {
            while (true) {
                Socket connection = listener.accept();
                connection.setTcpNoDelay(true);
                startThread(() -> serve(connection));
            }
        } catch (IOException e) {
            // The test has closed the listener.
        }
    }

    static BufferedReader reader(Socket socket) throws IOException {
        return new BufferedReader(new InputStreamReader(socket.getInputStream(), StandardCharsets.UTF_8));
    }

    static String readHead(BufferedReader in) throws IOException {
        StringBuilder head = new StringBuilder();
        for (String line = in.readLine(); line != null && !line.isEmpty(); line = in.readLine()) {
            head.append(line).append('\n');
        }
        return head.toString();
    }

    static void write(Socket socket, String text) throws IOException {
        socket.getOutputStream().write(text.getBytes(StandardCharsets.UTF_8));
    }

    /** Closing a connection with unread data would reset the connection. */
    private static void skipBody(String head, BufferedReader in) throws IOException {
        Matcher length = Pattern.compile("content-length: ([0-9]+)").matcher(head);
        if (length.find()) {
            in.skip(Long.parseLong(length.group(1)));
        } else if (head.contains("transfer-encoding: chunked")) {
            readHead(in);
        }
    }

    private void serve(Socket connection) {
        try (connection) {
            BufferedReader in = reader(connection);
            String head = readHead(in);
            heads.add(head);
            if (head.contains("websocket")) {
                write(connection, "HTTP/1.1 101 Switching Protocols\r\nConnection: upgrade\r\nUpgrade: websocket\r\n");
                write(connection, "Sec-WebSocket-Accept: s3pPLMBiTxaQ9kYGzzhZRbK+xOo=\r\n\r\n");
                for (String line = in.readLine(); line != null; line = in.readLine()) {
                    write(connection, line + "\n");
                }
            } else if (head.contains("text/event-stream")) {
                write(connection, "HTTP/1.1 200 OK\r\nContent-Type: text/event-stream\r\n\r\ndata: " + name + "\n\n");
                // Keep the response open until the client leaves.
                in.transferTo(Writer.nullWriter());
            } else if (head.startsWith("GET /hang")) {
                in.transferTo(Writer.nullWriter());
            } else if (head.startsWith("GET /stall")) {
                write(connection, "HTTP/1.1 200 OK\r\nContent-Length: 9\r\n\r\nx");
                in.transferTo(Writer.nullWriter());
            } else if (head.startsWith("GET /truncated")) {
                write(connection, "HTTP/1.1 200 OK\r\nContent-Length: 9\r\n\r\nx");
            } else if (head.startsWith("GET /grpc/")) {
                write(connection, "HTTP/1.0 200 OK\r\ngrpc-status: " + head.split("[/ ]")[3] + "\r\n\r\n");
            } else if (!head.startsWith("GET /crash")) {
                skipBody(head, in);
                String body = name + " received " + head;
                String status = head.startsWith("GET /fail") ? "500 Failed" : "200 OK";
                write(connection, "HTTP/1.1 " + status + "\r\nConnection: close\r\nContent-Length: " + body.length());
                for (String line : head.split("\n")) {
                    if (line.startsWith("x-echo-")) {
                        write(connection, "\r\n" + line);
                    }
                }
                write(connection, "\r\n\r\n" + body);
            }
        } catch (IOException e) {
            // HAProxy's health checks reset their connections.
        }
    }

    @Override
    public void close() throws IOException {
        listener.close();
    }
}
