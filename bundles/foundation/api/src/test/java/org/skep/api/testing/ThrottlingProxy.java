package org.skep.api.testing;

import static org.skep.api.testing.Eventually.eventually;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.skep.daemon.Endpoint;

/** A TCP proxy that can limit bandwidth, or stop forwarding to simulate a host that lost power. */
public final class ThrottlingProxy implements AutoCloseable {

    private static final int BUFFER_BYTES = 64 << 10;

    private final ServerSocket listener = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
    private final List<Socket> sockets = new CopyOnWriteArrayList<>();
    private final int bytesPerMilli;
    private volatile boolean frozen;

    /** Creates a proxy without a bandwidth limit. */
    public ThrottlingProxy(Endpoint target) throws IOException {
        this(target, Integer.MAX_VALUE);
    }

    /** @param bytesPerMilli the bandwidth limit in each direction */
    public ThrottlingProxy(Endpoint target, int bytesPerMilli) throws IOException {
        this.bytesPerMilli = bytesPerMilli;
        start(() -> {
            while (!listener.isClosed()) {
                Socket in = listener.accept();
                Socket out = new Socket(target.host(), target.port());
                sockets.add(in);
                sockets.add(out);
                start(() -> copy(in, out));
                start(() -> copy(out, in));
            }
        });
    }

    public Endpoint endpoint() {
        return new Endpoint("127.0.0.1", listener.getLocalPort());
    }

    public void freeze() {
        frozen = true;
    }

    @Override
    public void close() throws IOException {
        listener.close();
        for (Socket socket : sockets) {
            socket.close();
        }
    }

    private interface Work {
        void run() throws IOException;
    }

    private static void start(Work work) {
        Thread thread = new Thread(() -> {
            try {
                work.run();
            } catch (IOException e) {
                // One side was closed.
            }
        });
        thread.setDaemon(true);
        thread.start();
    }

    private void copy(Socket from, Socket to) throws IOException {
        InputStream in = from.getInputStream();
        OutputStream out = to.getOutputStream();
        byte[] buffer = new byte[BUFFER_BYTES];
        for (int count = in.read(buffer); count >= 0; count = in.read(buffer)) {
            long free = System.nanoTime() + count * 1_000_000L / bytesPerMilli;
            if (!frozen) {
                out.write(buffer, 0, count);
            }
            eventually("the link can send the next chunk", () -> System.nanoTime() >= free);
        }
        to.close();
    }
}
