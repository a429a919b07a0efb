package org.skep.sandbox;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.File;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.Future;
import java.util.stream.Stream;

/** Runs the programs of this machine. */
final class Programs {

    private Programs() {}

    static boolean exists(String name) {
        return Stream.of(System.getenv().getOrDefault("PATH", "").split(File.pathSeparator))
                .map(directory -> Path.of(directory, name))
                .anyMatch(file -> Files.isRegularFile(file) && Files.isExecutable(file));
    }

    static boolean isLinux() {
        return System.getProperty("os.name").equals("Linux");
    }

    /** Returns the program's output. If the program fails, its own message is part of the error. */
    static String run(Timeout timeout, String input, List<String> command) throws IOException, InterruptedException {
        String name = "'" + String.join(" ", command) + "'";
        Process process = new ProcessBuilder(command).start();
        try {
            Future<byte[]> errors = Timeout.start(process.getErrorStream()::readAllBytes);
            return timeout.call(name + " has ended", () -> {
                try (OutputStream stream = process.getOutputStream()) {
                    stream.write(input.getBytes(UTF_8));
                }
                String output = new String(process.getInputStream().readAllBytes(), UTF_8);
                if (process.waitFor() != 0) {
                    throw new SandboxException(name + " failed: " + new String(errors.get(), UTF_8).strip());
                }
                return output;
            });
        } finally {
            process.destroyForcibly();
        }
    }
}
