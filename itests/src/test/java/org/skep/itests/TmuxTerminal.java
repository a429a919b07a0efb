package org.skep.itests;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;

/** A real terminal that runs one program. Each instance has its own tmux server. */
final class TmuxTerminal implements AutoCloseable {

    private final Path socket;

    TmuxTerminal(Path directory, int columns, int rows, List<String> program) {
        socket = directory.resolve("tmux-" + columns);
        List<String> arguments = new ArrayList<>(List.of(
                "start-server", ";", "set", "-g", "status", "off", ";", "set", "-g", "remain-on-exit", "on", ";"));
        arguments.addAll(List.of("new-session", "-d", "-x", String.valueOf(columns), "-y", String.valueOf(rows)));
        arguments.addAll(program);
        tmux(arguments);
    }

    private String tmux(List<String> arguments) {
        List<String> command = new ArrayList<>(List.of("tmux", "-u", "-f", "/dev/null", "-S", socket.toString()));
        command.addAll(arguments);
        byte[] output = ProcessRunner.run(command).expectSuccess().getBytes(StandardCharsets.ISO_8859_1);
        return new String(output, StandardCharsets.UTF_8);
    }

    void type(String keys) {
        tmux(List.of("send-keys", "-l", "--", keys));
    }

    /** Waits until the screen contains all patterns, and returns the screen. A wrapped line appears as one line. */
    String awaitScreen(String... patterns) {
        return awaitScreen(Duration.ofMinutes(1), patterns);
    }

    String awaitScreen(Duration timeout, String... patterns) {
        AtomicReference<String> screen = new AtomicReference<>();
        await().atMost(timeout).untilAsserted(() -> {
            screen.set(tmux(List.of("capture-pane", "-p", "-J")).replaceAll("(?m) +$", ""));
            for (String pattern : patterns) {
                assertThat(screen.get()).containsPattern(pattern);
            }
        });
        return screen.get();
    }

    /** Runs a command on an empty screen, and returns the screen when the output and the next prompt are there. */
    String run(String command, String pattern) {
        type("clear; " + command + "\r");
        return awaitScreen("(?s)\\A(?!.*clear; ).*" + pattern + ".*\nswarm>\n");
    }

    @Override
    public void close() {
        tmux(List.of("kill-server"));
    }
}
