package org.skep.raft.net;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketAddress;
import java.net.SocketException;
import java.net.SocketTimeoutException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocket;
import org.jgroups.util.DefaultSocketFactory;
import org.skep.api.util.Threads;

/**
 * Creates the mutual TLS sockets for Raft.
 *
 * <p>JGroups accepts connections one at a time and reads from each before it accepts the next, so one client that sends
 * nothing could block all others. This class therefore performs the TLS handshakes itself, and passes JGroups only
 * connections that have presented a manager certificate.
 */
final class RaftTlsSocketFactory extends DefaultSocketFactory {

    private static final String[] PROTOCOLS = {"TLSv1.3", "TLSv1.2"};
    /**
     * A connection that is silent for this long is dead, because healthy managers send several heartbeats per second.
     */
    private static final int READ_TIMEOUT_MILLIS = 5_000;

    private static final long HANDSHAKE_TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(3);
    /** When more handshakes are pending, the oldest is closed. */
    private static final int MAX_PENDING_HANDSHAKES = 32;

    private static final int BACKLOG = 128;

    private final SSLContext context;
    private final InetSocketAddress listen;
    private final RejectedConnectionLog rejectionLog = new RejectedConnectionLog();
    private final Set<Socket> open = ConcurrentHashMap.newKeySet();
    private final HandshakingServerSocket serverSocket;

    /** Binds immediately, so that a failure is reported at start. */
    RaftTlsSocketFactory(SSLContext context, InetSocketAddress listen) throws IOException {
        this.context = context;
        this.listen = listen;
        serverSocket = new HandshakingServerSocket();
        try {
            serverSocket.open();
        } catch (IOException e) {
            serverSocket.close();
            throw e;
        }
    }

    @Override
    public Socket createSocket(String service) throws IOException {
        return track(configure((SSLSocket) context.getSocketFactory().createSocket()));
    }

    @Override
    public ServerSocket createServerSocket(String service) {
        return serverSocket;
    }

    private Socket track(Socket socket) {
        open.removeIf(Socket::isClosed);
        open.add(socket);
        return socket;
    }

    private static SSLSocket configure(SSLSocket socket) throws SocketException {
        socket.setEnabledProtocols(PROTOCOLS);
        socket.setSoTimeout(READ_TIMEOUT_MILLIS);
        // Close without waiting for data that the peer may never read.
        socket.setSoLinger(true, 0);
        return socket;
    }

    /** Stops accepting and closes all connections, including those blocked in a write. */
    void shutDown() {
        try {
            serverSocket.close();
        } catch (IOException e) {
            rejectionLog.logCloseFailure("shutdown", e);
        }
        for (Socket socket : open) {
            closeQuietly(socket, "shutdown");
        }
        open.clear();
    }

    /** Waits for the threads to stop after {@link #shutDown}. */
    void awaitTermination() {
        serverSocket.awaitTermination();
    }

    private void closeQuietly(Socket socket, String occasion) {
        try {
            socket.close();
        } catch (IOException e) {
            rejectionLog.logCloseFailure(occasion, e);
        }
    }

    /** A connection that has not completed its TLS handshake. */
    private record PendingHandshake(Socket socket, long deadline) {}

    /** A server socket that returns connections only after their TLS handshake. */
    private final class HandshakingServerSocket extends ServerSocket {

        private final BlockingQueue<Socket> authenticated = new ArrayBlockingQueue<>(MAX_PENDING_HANDSHAKES);
        private final Deque<PendingHandshake> pendingHandshakes = new ArrayDeque<>();
        private final ExecutorService handshakes = new ThreadPoolExecutor(
                0,
                Integer.MAX_VALUE,
                1,
                TimeUnit.SECONDS,
                new SynchronousQueue<>(),
                Threads.factory("skep-raft-handshake"));
        private final ExecutorService acceptThread =
                Executors.newSingleThreadExecutor(Threads.factory("skep-raft-listener"));

        HandshakingServerSocket() throws IOException {
            super();
        }

        void open() throws IOException {
            setReuseAddress(true);
            super.bind(listen, BACKLOG);
            acceptThread.execute(this::listen);
        }

        /** Does nothing: the socket is already bound. */
        @Override
        public void bind(SocketAddress ignored, int backlog) {}

        private void listen() {
            while (!isClosed()) {
                try {
                    setSoTimeout(millisUntilNextDeadline());
                    Socket socket = new Socket();
                    implAccept(socket);
                    startHandshake(socket);
                } catch (SocketTimeoutException e) {
                    closeExpiredHandshakes();
                } catch (IOException | RuntimeException | OutOfMemoryError e) {
                    // The process is probably out of threads or file descriptors. Pause and try again.
                    if (!isClosed()) {
                        rejectionLog.logAcceptFailure(e);
                        pause();
                    }
                }
            }
        }

        /** Returns the milliseconds until the next handshake deadline, or 0 if there is none. */
        private int millisUntilNextDeadline() {
            synchronized (pendingHandshakes) {
                return pendingHandshakes.isEmpty()
                        ? 0
                        : (int) Math.max(
                                1,
                                TimeUnit.NANOSECONDS.toMillis(
                                        pendingHandshakes.peekFirst().deadline() - System.nanoTime()));
            }
        }

        private void pause() {
            try {
                TimeUnit.MILLISECONDS.sleep(100);
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
        }

        private void startHandshake(Socket socket) {
            PendingHandshake oldest = null;
            PendingHandshake pending = new PendingHandshake(socket, System.nanoTime() + HANDSHAKE_TIMEOUT_NANOS);
            synchronized (pendingHandshakes) {
                pendingHandshakes.addLast(pending);
                if (pendingHandshakes.size() > MAX_PENDING_HANDSHAKES) {
                    oldest = pendingHandshakes.removeFirst();
                }
            }
            if (oldest != null) {
                closeQuietly(oldest.socket(), "too many pending handshakes");
            }
            closeExpiredHandshakes();
            handshakes.execute(() -> handshake(pending));
        }

        private void closeExpiredHandshakes() {
            List<PendingHandshake> expired = new ArrayList<>();
            synchronized (pendingHandshakes) {
                while (!pendingHandshakes.isEmpty()
                        && pendingHandshakes.peekFirst().deadline() - System.nanoTime() <= 0) {
                    expired.add(pendingHandshakes.removeFirst());
                }
            }
            for (PendingHandshake pending : expired) {
                rejectionLog.logRejected(
                        pending.socket().getRemoteSocketAddress(), new IOException("the TLS handshake timed out"));
                closeQuietly(pending.socket(), "handshake timeout");
            }
        }

        private void handshake(PendingHandshake pending) {
            Socket socket = pending.socket();
            SocketAddress from = socket.getRemoteSocketAddress();
            try {
                socket.setTcpNoDelay(true);
                SSLSocket secure =
                        configure((SSLSocket) context.getSocketFactory().createSocket(socket, null, true));
                secure.setNeedClientAuth(true);
                secure.startHandshake();
                synchronized (pendingHandshakes) {
                    if (!pendingHandshakes.remove(pending)) {
                        throw new IOException("the TLS handshake took too long");
                    }
                }
                track(secure);
                if (!authenticated.offer(secure) || isClosed()) {
                    secure.close();
                }
            } catch (IOException | RuntimeException e) {
                synchronized (pendingHandshakes) {
                    pendingHandshakes.remove(pending);
                }
                if (e instanceof SocketException) {
                    // The client disconnected, or this side closed the socket.
                    rejectionLog.logCloseFailure("handshake", e);
                } else {
                    rejectionLog.logRejected(from, e);
                }
                closeQuietly(socket, "rejection");
            }
        }

        /** Returns the next authenticated connection. JGroups interrupts the waiting thread when it stops. */
        @Override
        public Socket accept() throws IOException {
            try {
                return authenticated.take();
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                throw new SocketException("closed");
            }
        }

        @Override
        public void close() throws IOException {
            super.close();
            acceptThread.shutdownNow();
            handshakes.shutdownNow();
            synchronized (pendingHandshakes) {
                pendingHandshakes.forEach(pending -> closeQuietly(pending.socket(), "shutdown"));
                pendingHandshakes.clear();
            }
        }

        void awaitTermination() {
            ThreadShutdown.await(acceptThread);
            ThreadShutdown.await(handshakes);
        }

        @Override
        public InetAddress getInetAddress() {
            return listen.getAddress();
        }
    }
}
