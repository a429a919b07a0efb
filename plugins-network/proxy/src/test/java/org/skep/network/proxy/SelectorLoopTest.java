package org.skep.network.proxy;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.skep.api.testing.Eventually.eventually;

import java.nio.channels.Pipe;
import java.nio.channels.SelectionKey;
import java.util.concurrent.FutureTask;
import java.util.concurrent.Semaphore;
import org.junit.jupiter.api.Test;

class SelectorLoopTest {

    @Test
    void closesItsChannelsIfTheCallerIsInterrupted() throws Exception {
        SelectorLoop loop = new SelectorLoop(() -> {}, () -> false);
        Pipe pipe = Pipe.open();
        FutureTask<SelectionKey> registration =
                new FutureTask<>(() -> loop.register(pipe.source(), SelectionKey.OP_READ, () -> {}));
        Semaphore busy = new Semaphore(0);
        loop.execute(() -> {
            registration.run();
            busy.acquireUninterruptibly();
        });
        assertThat(registration.get().isValid()).isTrue();

        Thread.currentThread().interrupt();
        assertThatThrownBy(loop::close).isInstanceOf(InterruptedException.class);
        busy.release();

        eventually("the channel is closed", () -> !pipe.source().isOpen());
        pipe.sink().close();
    }
}
