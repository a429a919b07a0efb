package org.skep.shell.builtin;

import java.io.IOException;
import java.io.InputStream;
import java.time.Duration;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.TimeUnit;
import org.skep.api.command.Session;
import org.skep.api.util.Threads;

/** Pauses a live view, and lets the user end the view with {@code q}. */
final class QuitKey {

    private static final int CTRL_C = 3;

    private QuitKey() {}

    /** Returns true as soon as the user presses {@code q}, and false after the pause. */
    static boolean await(Duration pause, Optional<Session.Screen> screen) throws InterruptedException {
        if (screen.isEmpty()) {
            Thread.sleep(pause.toMillis());
            return false;
        }
        BlockingQueue<Integer> pressed = new ArrayBlockingQueue<>(1);
        Integer key;
        try (Session.Keys keys = screen.get().raw(() -> {})) {
            // The stream has no read with a timeout.
            Thread reader =
                    Threads.start("skep-watch-keys", () -> read(keys.in()).ifPresent(pressed::add));
            try {
                key = pressed.poll(pause.toMillis(), TimeUnit.MILLISECONDS);
            } finally {
                reader.interrupt();
                reader.join();
            }
        }
        key = key == null ? pressed.poll() : key;
        if (key != null && key == CTRL_C) {
            throw new InterruptedException();
        }
        return key != null;
    }

    private static OptionalInt read(InputStream keys) {
        try {
            for (int key = keys.read(); key >= 0; key = keys.read()) {
                if (key == 'q' || key == 'Q' || key == CTRL_C) {
                    return OptionalInt.of(key);
                }
            }
            return OptionalInt.empty();
        } catch (IOException e) {
            // The pause has ended, or the client has disconnected.
            return OptionalInt.empty();
        }
    }
}
