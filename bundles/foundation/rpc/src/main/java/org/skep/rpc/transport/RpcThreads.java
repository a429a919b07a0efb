package org.skep.rpc.transport;

import io.grpc.netty.shaded.io.netty.buffer.ByteBufAllocator;
import io.grpc.netty.shaded.io.netty.buffer.PooledByteBufAllocator;
import io.grpc.netty.shaded.io.netty.channel.EventLoopGroup;
import io.grpc.netty.shaded.io.netty.channel.MultiThreadIoEventLoopGroup;
import io.grpc.netty.shaded.io.netty.channel.nio.NioIoHandler;
import io.grpc.netty.shaded.io.netty.util.concurrent.DefaultThreadFactory;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.Executor;
import java.util.concurrent.LinkedTransferQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Deactivate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Owns the threads and buffers of all incoming and outgoing gRPC connections. */
@Component(service = RpcThreads.class)
public final class RpcThreads implements AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(RpcThreads.class);

    private static final int IO_THREADS = 2;

    /**
     * The buffer pool allocates chunks of {@code PAGE_BYTES << MAX_ORDER} bytes. That is 256 KiB instead of Netty's
     * default of several megabytes, so that an idle node uses little memory.
     */
    private static final int PAGE_BYTES = 8 << 10;

    private static final int MAX_ORDER = 5;

    /**
     * The types of served calls. A service may block one thread per call, so each type has its own pool, and a busy
     * type cannot delay the others.
     */
    public enum CallType {
        /** Calls from workers. */
        NODES(32),
        /** Reads of stored images, which wait for the disk. */
        IMAGES(8),
        /** CA calls, which unauthenticated clients can make. */
        CERTIFICATES(8),
        /** Control API calls from operators. */
        CONTROL(32);

        private final int threads;

        CallType(int threads) {
            this.threads = threads;
        }
    }

    private static final long IDLE_SECONDS = 10;
    private static final long SHUTDOWN_TIMEOUT_SECONDS = 5;

    private final EventLoopGroup io = new MultiThreadIoEventLoopGroup(
            IO_THREADS, new DefaultThreadFactory("skep-rpc-io", true), NioIoHandler.newFactory());
    private final ByteBufAllocator buffers = new PooledByteBufAllocator(
            true,
            IO_THREADS,
            IO_THREADS,
            PAGE_BYTES,
            MAX_ORDER,
            PooledByteBufAllocator.defaultSmallCacheSize(),
            PooledByteBufAllocator.defaultNormalCacheSize(),
            false);
    private final Map<CallType, ThreadPoolExecutor> server = new EnumMap<>(CallType.class);
    /**
     * Runs the callbacks of outgoing calls. The pool is separate from the server pools, so that a service can wait for
     * the response to its own call.
     */
    private final ThreadPoolExecutor client = pool("skep-rpc-client", Integer.MAX_VALUE);

    public RpcThreads() {
        for (CallType type : CallType.values()) {
            server.put(type, pool("skep-rpc-" + type.name().toLowerCase(Locale.ROOT), type.threads));
        }
    }

    /** Creates a pool that uses an idle thread, or else starts a new one, and queues tasks only at its maximum size. */
    private static ThreadPoolExecutor pool(String name, int threads) {
        LinkedTransferQueue<Runnable> queue = new LinkedTransferQueue<>() {
            @Override
            public boolean offer(Runnable task) {
                // Fail unless an idle thread takes the task, so that the pool starts another thread. At the maximum
                // size, the rejection handler below queues the task.
                return tryTransfer(task);
            }
        };
        return new ThreadPoolExecutor(
                0,
                threads,
                IDLE_SECONDS,
                TimeUnit.SECONDS,
                queue,
                new DefaultThreadFactory(name, true),
                (task, pool) -> {
                    if (!pool.isShutdown()) {
                        queue.put(task);
                    }
                });
    }

    @Deactivate
    @Override
    public void close() throws InterruptedException {
        List<ThreadPoolExecutor> pools = new ArrayList<>(server.values());
        pools.add(client);
        pools.forEach(ThreadPoolExecutor::shutdownNow);
        io.shutdownGracefully(0, SHUTDOWN_TIMEOUT_SECONDS, TimeUnit.SECONDS)
                .awaitUninterruptibly(SHUTDOWN_TIMEOUT_SECONDS, TimeUnit.SECONDS);
        long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(SHUTDOWN_TIMEOUT_SECONDS);
        for (ThreadPoolExecutor pool : pools) {
            if (!pool.awaitTermination(deadline - System.nanoTime(), TimeUnit.NANOSECONDS)) {
                LOG.warn("Calls did not end within {} s", SHUTDOWN_TIMEOUT_SECONDS);
            }
        }
    }

    /** Waits until closed sockets are released. Their ports are free only after the I/O threads have polled again. */
    public void awaitSocketsClosed() {
        io.forEach(thread -> thread.schedule(() -> {}, 1, TimeUnit.MILLISECONDS)
                .awaitUninterruptibly(SHUTDOWN_TIMEOUT_SECONDS, TimeUnit.SECONDS));
    }

    /** Returns the event loops for sockets and timers. */
    public EventLoopGroup io() {
        return io;
    }

    /** Returns the allocator for socket buffers. */
    public ByteBufAllocator buffers() {
        return buffers;
    }

    /** Returns the executor for served calls of this type. */
    public Executor server(CallType type) {
        return server.get(type);
    }

    /** Returns the executor for responses to outgoing calls. */
    public Executor client() {
        return client;
    }
}
