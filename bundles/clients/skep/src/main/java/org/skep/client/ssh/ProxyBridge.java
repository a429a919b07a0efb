package org.skep.client.ssh;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import org.skep.api.util.Threads;

/** Offers the streams of a proxy as one loopback connection, because MINA connects only to sockets. */
final class ProxyBridge {

    private static final int BUFFER_SIZE = 64 << 10;

    private ProxyBridge() {}

    static InetSocketAddress open(InputStream fromProxy, OutputStream toProxy) throws IOException {
        ServerSocket listener = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
        InetSocketAddress address = (InetSocketAddress) listener.getLocalSocketAddress();
        Threads.start("proxy", () -> {
            try (Socket socket = accept(listener)) {
                InputStream fromClient = socket.getInputStream();
                Threads.start("proxy", () -> copy(fromClient, toProxy));
                copy(fromProxy, socket.getOutputStream());
            } catch (IOException e) {
                // The SSH session reports that its connection has failed.
            }
        });
        return address;
    }

    private static Socket accept(ServerSocket listener) throws IOException {
        try (listener) {
            Socket socket = listener.accept();
            socket.setTcpNoDelay(true);
            return socket;
        }
    }

    private static void copy(InputStream in, OutputStream out) {
        byte[] buffer = new byte[BUFFER_SIZE];
        try (out) {
            for (int count = in.read(buffer); count >= 0; count = in.read(buffer)) {
                out.write(buffer, 0, count);
                out.flush();
            }
        } catch (IOException e) {
            // The SSH session reports that its connection has ended.
        }
    }
}
