package org.skep.itests.cluster.support;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.io.Writer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Collectors;

/**
 * A client with one connection that commits numbered transactions, starting with 1. Each transaction inserts its number
 * into the table {@code writes}, and adds 1 to the balances of random accounts.
 */
public final class WriteLoad implements AutoCloseable {
    public static final Duration HEAVY = Duration.ofMillis(10);
    public static final Duration LIGHT = Duration.ofMillis(200);

    static final int UPDATES_PER_WRITE = 10;

    private final List<Instant> acknowledgements = Collections.synchronizedList(new ArrayList<>());
    private final Process client;
    private final CompletableFuture<Void> writer;

    /** @param interval the time between an acknowledgement and the next transaction */
    WriteLoad(List<String> clientCommand, int accounts, Duration interval) throws IOException {
        client = new ProcessBuilder(clientCommand).redirectErrorStream(true).start();
        writer = CompletableFuture.runAsync(
                () -> write(accounts, interval), work -> new Thread(work, "write-load").start());
    }

    private void write(int accounts, Duration interval) {
        Random random = new Random(1);
        try (Writer statements = client.outputWriter(StandardCharsets.UTF_8);
                BufferedReader results = client.inputReader(StandardCharsets.UTF_8)) {
            for (int id = 1; ; id++) {
                String ids = random.ints(1, accounts + 1)
                        .distinct()
                        .limit(UPDATES_PER_WRITE)
                        .mapToObj(Integer::toString)
                        .collect(Collectors.joining(","));
                statements.write("begin; insert into writes values (" + id + ");"
                        + " update accounts set balance = balance + 1 where id in (" + ids + ");"
                        + " commit; select " + id + ";\n");
                statements.flush();
                assertThat(results.readLine()).isEqualTo(Integer.toString(id));
                acknowledgements.add(Instant.now());
                LockSupport.parkNanos(interval.toNanos());
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    public int acknowledged() {
        return acknowledgements.size();
    }

    /** Returns the time from the acknowledgement of a write to the last acknowledgement. */
    public Duration periodAfter(int write) {
        return Duration.between(acknowledgements.get(write - 1), acknowledgements.get(acknowledged() - 1));
    }

    /** Waits for further writes, and returns the number of all acknowledged writes. Fails if any write has failed. */
    public int awaitWrites() {
        int before = acknowledged();
        SwarmFixture.eventually("the database accepts writes", () -> writer.isDone() || acknowledged() > before + 1);
        if (writer.isDone()) {
            writer.join();
        }
        return acknowledged();
    }

    @Override
    public void close() {
        client.descendants().forEach(ProcessHandle::destroy);
        client.destroy();
        writer.exceptionally(disconnected -> null).join();
    }
}
