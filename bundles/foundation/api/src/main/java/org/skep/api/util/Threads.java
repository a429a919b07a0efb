package org.skep.api.util;

import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/** Creates daemon threads, and executors whose threads end when they have no work. The caller still stops both. */
public final class Threads {

    private static final long IDLE_SECONDS = 30;

    private Threads() {}

    /** Returns a thread that has not started. */
    public static Thread create(String name, Runnable work) {
        Thread thread = new Thread(work, name);
        thread.setDaemon(true);
        return thread;
    }

    public static Thread start(String name, Runnable work) {
        Thread thread = create(name, work);
        thread.start();
        return thread;
    }

    public static ThreadFactory factory(String name) {
        return work -> create(name, work);
    }

    /** Returns an executor that runs one task at a time. Its thread stays while a task is scheduled. */
    public static ScheduledThreadPoolExecutor scheduler(String name) {
        return scheduler(factory(name));
    }

    /** Like {@link #scheduler(String)}, with other threads. */
    public static ScheduledThreadPoolExecutor scheduler(ThreadFactory factory) {
        ScheduledThreadPoolExecutor executor = new ScheduledThreadPoolExecutor(1, factory);
        // Otherwise, a task that arrives while the idle thread ends can start a second thread.
        executor.setMaximumPoolSize(1);
        executor.setRemoveOnCancelPolicy(true);
        return endingIdleThreads(executor);
    }

    /** Returns an executor that queues the tasks beyond its number of threads. */
    public static ThreadPoolExecutor pool(String name, int size) {
        return endingIdleThreads(new ThreadPoolExecutor(
                size, size, IDLE_SECONDS, TimeUnit.SECONDS, new LinkedBlockingQueue<>(), factory(name)));
    }

    /** Returns an executor that starts each task at once. */
    public static ExecutorService unboundedPool(String name) {
        return Executors.newCachedThreadPool(factory(name));
    }

    private static <E extends ThreadPoolExecutor> E endingIdleThreads(E executor) {
        executor.setKeepAliveTime(IDLE_SECONDS, TimeUnit.SECONDS);
        executor.allowCoreThreadTimeOut(true);
        return executor;
    }
}
