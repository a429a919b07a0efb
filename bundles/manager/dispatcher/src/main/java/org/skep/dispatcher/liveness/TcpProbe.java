package org.skep.dispatcher.liveness;

import java.io.IOException;
import java.net.ConnectException;
import java.net.InetSocketAddress;
import java.net.NoRouteToHostException;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import org.skep.api.util.Threads;
import org.skep.daemon.Endpoint;

/**
 * Probes a host by connecting to a TCP port. A refused connection counts as a response, because only a host that is off
 * or unreachable does not respond.
 */
public final class TcpProbe implements HostProbe, AutoCloseable {

    /** Long enough for one SYN retransmission. */
    private static final int FIRST_TIMEOUT_MILLIS = 1_500;

    /** A short second attempt detects a host that came back during the first attempt. */
    private static final int SECOND_TIMEOUT_MILLIS = 300;

    /** How long {@link #close} waits for probe threads, which may be blocked in a slow DNS lookup. */
    private static final long CLOSE_TIMEOUT_SECONDS = 5;

    private final Set<Socket> openSockets = ConcurrentHashMap.newKeySet();
    private final ExecutorService threads = Threads.unboundedPool("skep-host-probe");
    private final CountDownLatch closed = new CountDownLatch(1);

    private enum Result {
        RESPONDED,
        NO_RESPONSE,
        /** The probe failed on this host, for example for lack of a route or of file descriptors. */
        UNKNOWN
    }

    @Override
    public CompletionStage<Boolean> mayBeReachable(Endpoint endpoint) {
        return start(endpoint).thenApply(result -> result != Result.NO_RESPONSE);
    }

    /** Like {@link #mayBeReachable}, but true only if the host responded. */
    CompletionStage<Boolean> isReachable(Endpoint endpoint) {
        return start(endpoint).thenApply(result -> result == Result.RESPONDED);
    }

    private CompletionStage<Result> start(Endpoint endpoint) {
        try {
            return CompletableFuture.supplyAsync(() -> probe(endpoint), threads);
        } catch (RejectedExecutionException e) {
            return CompletableFuture.completedStage(Result.UNKNOWN);
        }
    }

    private Result probe(Endpoint endpoint) {
        long secondAttemptAtNanos = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(FIRST_TIMEOUT_MILLIS);
        Result first = connect(endpoint, FIRST_TIMEOUT_MILLIS);
        if (first != Result.NO_RESPONSE) {
            return first;
        }
        try {
            // "No route to host" can end the first attempt early, so wait out the first timeout before the second
            // attempt.
            return closed.await(secondAttemptAtNanos - System.nanoTime(), TimeUnit.NANOSECONDS)
                    ? Result.UNKNOWN
                    : connect(endpoint, SECOND_TIMEOUT_MILLIS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return Result.UNKNOWN;
        }
    }

    private Result connect(Endpoint endpoint, int timeoutMillis) {
        try (Socket socket = new Socket()) {
            openSockets.add(socket);
            if (closed.getCount() == 0) {
                return Result.UNKNOWN;
            }
            socket.connect(new InetSocketAddress(endpoint.host(), endpoint.port()), timeoutMillis);
            return Result.RESPONDED;
        } catch (SocketTimeoutException | NoRouteToHostException e) {
            return Result.NO_RESPONSE;
        } catch (ConnectException e) {
            return Result.RESPONDED;
        } catch (IOException e) {
            return Result.UNKNOWN;
        } finally {
            openSockets.removeIf(Socket::isClosed);
        }
    }

    @Override
    public void close() {
        closed.countDown();
        threads.shutdown();
        openSockets.forEach(TcpProbe::closeQuietly);
        try {
            threads.awaitTermination(CLOSE_TIMEOUT_SECONDS, TimeUnit.SECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private static void closeQuietly(Socket socket) {
        try {
            socket.close();
        } catch (IOException e) {
            // The socket is no longer needed.
        }
    }
}
