package org.skep.itests.bench;

import java.io.IOException;
import java.io.InputStream;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;

/**
 * Sends a few hundred requests per second to web servers in round-robin order, each on a new connection, until standard
 * input closes. Then prints a {@link LoadReport}. The user part of a URL is the {@code Host} header. The first
 * argument may be {@code --rate=N}, in requests per second.
 */
public final class HttpLoadClient {

    private static final int THREAD_COUNT = 4;
    private static final int PAUSE_MILLIS = 10;
    private static final int TIMEOUT_MILLIS = 3_000;

    private final List<URI> targets;
    private final AtomicInteger requestCount = new AtomicInteger();
    private final AtomicInteger scheduled = new AtomicInteger();
    private final Queue<String> failures = new ConcurrentLinkedQueue<>();
    private final CountDownLatch stopped = new CountDownLatch(1);

    private final long startedAt = System.nanoTime();
    /** 0 for a fixed pause after each request. */
    private final int rate;

    private HttpLoadClient(List<URI> targets, int rate) {
        this.rate = rate;
        this.targets = targets;
    }

    public static void main(String[] arguments) throws IOException, InterruptedException {
        int rate =
                arguments[0].startsWith("--rate=") ? Integer.parseInt(arguments[0].substring("--rate=".length())) : 0;
        HttpLoadClient client = new HttpLoadClient(
                Stream.of(arguments).skip(rate == 0 ? 0 : 1).map(URI::create).toList(), rate);
        List<Thread> threads = Stream.generate(() -> new Thread(client::sendRequests))
                .limit(THREAD_COUNT)
                .toList();
        threads.forEach(Thread::start);
        System.in.readAllBytes();
        client.stopped.countDown();
        for (Thread thread : threads) {
            thread.join();
        }
        System.out.println(client.requestCount);
        client.failures.forEach(System.out::println);
    }

    private void sendRequests() {
        try {
            while (!stopped.await(pauseNanos(), TimeUnit.NANOSECONDS)) {
                URI target = targets.get(requestCount.getAndIncrement() % targets.size());
                Instant start = Instant.now();
                String result = request(target);
                if (!result.contains(" 200 ")) {
                    failures.add(start + " " + target.getHost() + ": " + result);
                }
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private long pauseNanos() {
        return rate == 0
                ? TimeUnit.MILLISECONDS.toNanos(PAUSE_MILLIS)
                : startedAt + scheduled.getAndIncrement() * 1_000_000_000L / rate - System.nanoTime();
    }

    /** Returns the status line, or the reason why there is none. */
    private static String request(URI target) {
        try (Socket socket = new Socket()) {
            socket.connect(new InetSocketAddress(target.getHost(), target.getPort()), TIMEOUT_MILLIS);
            socket.setSoTimeout(TIMEOUT_MILLIS);
            String host = target.getUserInfo() == null ? "" : "Host: " + target.getUserInfo() + "\r\n";
            socket.getOutputStream()
                    .write(("GET " + target.getPath() + " HTTP/1.0\r\n" + host + "\r\n")
                            .getBytes(StandardCharsets.US_ASCII));
            InputStream response = socket.getInputStream();
            return new String(response.readAllBytes(), StandardCharsets.US_ASCII)
                    .lines()
                    .findFirst()
                    .orElse("empty response");
        } catch (IOException e) {
            return e.toString();
        }
    }
}
