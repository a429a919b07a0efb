package org.skep.runtime.process;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SessionIndexTest {

    @TempDir
    Path proc;

    private final AtomicLong nanos = new AtomicLong();

    private Path start(int pid, int session) throws IOException {
        Path process = Files.createDirectory(proc.resolve(Integer.toString(pid)));
        Files.writeString(process.resolve("stat"), pid + " (a) b) S 1 " + pid + " " + session + " 0");
        return process;
    }

    @Test
    void sharesOnePassUntilThePassIsOld() throws IOException {
        SessionIndex index = new SessionIndex(proc, nanos::get);
        Path first = start(10, 10);
        Path second = start(20, 20);
        assertThat(index.processesOf("10")).containsExactly(first);
        Path child = start(21, 20);

        assertThat(index.processesOf("20")).containsExactly(second);
        nanos.addAndGet(SessionIndex.MAX_AGE.toNanos() + 1);
        assertThat(index.processesOf("20")).containsExactlyInAnyOrder(second, child);
    }

    @Test
    void findsANewSessionAtOnce() throws IOException {
        SessionIndex index = new SessionIndex(proc, nanos::get);
        assertThat(index.processesOf("10")).isEmpty();

        Path process = start(10, 10);

        assertThat(index.processesOf("10")).containsExactly(process);
    }
}
