package org.skep.shell.ssh;

import static org.assertj.core.api.Assertions.assertThat;
import static org.skep.api.testing.Eventually.eventually;

import java.io.ByteArrayOutputStream;
import java.io.OutputStream;
import java.util.Random;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(120)
class UnsentPacketsTest {

    private static final int LIMIT = 256 * 1024;

    @Test
    void blocksLargeWriteUntilPacketsAreSent() throws Exception {
        UnsentPackets packets = new UnsentPackets();
        ByteArrayOutputStream channel = new ByteArrayOutputStream() {
            @Override
            public synchronized void write(byte[] bytes, int offset, int length) {
                super.write(bytes, offset, length);
                packets.add(length);
            }
        };
        OutputStream out = packets.throttle(channel);
        byte[] output = new byte[LIMIT + 40_000];
        new Random(1).nextBytes(output);
        FutureTask<Void> write = new FutureTask<>(() -> {
            out.write(output);
            return null;
        });
        Thread writer = new Thread(write);
        writer.setDaemon(true);
        writer.start();

        eventually("the writer waits", () -> writer.getState() == Thread.State.WAITING);
        assertThat(channel.size()).isEqualTo(LIMIT);

        packets.remove(LIMIT);
        write.get();
        assertThat(channel.toByteArray()).isEqualTo(output);
    }
}
