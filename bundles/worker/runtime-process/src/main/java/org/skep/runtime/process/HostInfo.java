package org.skep.runtime.process;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Locale;

/** Reads information about this host from {@code /proc} and the JVM. */
final class HostInfo {

    private HostInfo() {}

    /** Whether the effective UID of this process is 0. */
    static boolean isRoot() {
        return readNumber("/proc/self/status", "Uid:", 1) == 0;
    }

    static long memoryBytes() {
        return readNumber("/proc/meminfo", "MemTotal:", 0) << 10;
    }

    static String os() {
        return System.getProperty("os.name").toLowerCase(Locale.ROOT);
    }

    /** Returns the architecture name that {@code uname -m} prints. */
    static String architecture() {
        String name = System.getProperty("os.arch");
        return name.equals("amd64") ? "x86_64" : name;
    }

    /** Reads as Latin-1, because process names may have any encoding and may be truncated within a character. */
    static String read(Path file) throws IOException {
        return Files.readString(file, StandardCharsets.ISO_8859_1);
    }

    /**
     * Returns the fields of {@code /proc/PID/stat} after the process name, which may contain any character, even a
     * parenthesis.
     */
    static String[] stat(Path process) throws IOException {
        String stat = read(process.resolve("stat"));
        return stat.substring(stat.lastIndexOf(')') + 2).split(" ");
    }

    /** Returns a number of the line that starts with the name, or 0 without such a line. The first column is 0. */
    static long number(String text, String name, int column) {
        return text.lines()
                .filter(line -> line.startsWith(name))
                .mapToLong(line -> Long.parseLong(
                        line.substring(name.length()).strip().replace('\t', ' ').split(" ")[column]))
                .findFirst()
                .orElse(0);
    }

    private static long readNumber(String file, String name, int column) {
        try {
            return number(read(Path.of(file)), name, column);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
