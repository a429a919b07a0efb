package org.skep.itests.bench.agents;

import java.io.IOException;
import java.lang.ProcessBuilder.Redirect;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** A real daemon on loopback, and the measurements of its process. */
final class BenchManager implements AutoCloseable {

    /** The unit of CPU times in /proc. */
    private static final double TICKS_PER_SECOND = 100;

    /** The default heap of a host with 16 GiB. */
    private static final String JVM_OPTIONS = "-Xmx4g";

    private static final String READY = " ready: ";
    private static final Duration TIMEOUT = Duration.ofMinutes(5);

    private final Path distribution;
    private final Path state;
    private final Path log;
    private final String address;
    private Process daemon;

    BenchManager(Path distribution, Path work, int number) {
        this.distribution = distribution;
        this.state = work.resolve("manager" + number);
        this.log = state.resolve("log/skepd.log");
        this.address = "127.0.0.1:" + (2367 + 10 * number);
    }

    String address() {
        return address;
    }

    String name() {
        return state.getFileName().toString();
    }

    /** Starts the daemon, and waits until the daemon is ready. */
    void start() throws IOException, InterruptedException {
        ProcessBuilder builder = new ProcessBuilder(
                        distribution.resolve("bin/skepd").toString(),
                        "--state-dir=" + state,
                        "--hostname=" + name(),
                        "--ssh-addr=127.0.0.1:0",
                        "--runtime=process")
                .redirectError(Redirect.INHERIT)
                .redirectOutput(Redirect.DISCARD);
        builder.environment().merge("SKEPD_OPTS", JVM_OPTIONS, (inherited, own) -> own + " " + inherited);
        long starts = countLogLines(READY);
        daemon = builder.start();
        awaitLogLines(READY, starts + 1);
    }

    long countLogLines(String text) throws IOException {
        if (!Files.exists(log)) {
            return 0;
        }
        return Files.readAllLines(log).stream()
                .filter(line -> line.contains(text))
                .count();
    }

    void awaitLogLines(String text, long count) throws IOException, InterruptedException {
        long deadline = System.nanoTime() + TIMEOUT.toNanos();
        while (countLogLines(text) < count) {
            if (daemon.waitFor(50, TimeUnit.MILLISECONDS) || System.nanoTime() - deadline > 0) {
                throw new IllegalStateException(name() + " did not log '" + text + "':\n" + Files.readString(log));
            }
        }
    }

    /** Runs a shell command whose arguments contain no spaces. */
    String skep(String line) throws IOException, InterruptedException {
        List<String> command =
                new ArrayList<>(List.of(distribution.resolve("bin/skep").toString(), "--state-dir", state.toString()));
        command.addAll(List.of(line.split(" ")));
        return run(command);
    }

    private static String run(List<String> command) throws IOException, InterruptedException {
        Process process =
                new ProcessBuilder(command).redirectError(Redirect.INHERIT).start();
        String out = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        if (process.waitFor() != 0) {
            throw new IllegalStateException(String.join(" ", command) + " failed");
        }
        return out.strip();
    }

    /** Returns the size of the live objects, which requires a full garbage collection. */
    long liveHeapBytes() throws IOException, InterruptedException {
        String jcmd = Path.of(System.getProperty("java.home"), "bin", "jcmd").toString();
        String histogram = run(List.of(jcmd, String.valueOf(daemon.pid()), "GC.class_histogram"));
        return Long.parseLong(histogram.substring(histogram.lastIndexOf(' ') + 1));
    }

    double cpuSeconds() throws IOException {
        String stat = read("stat");
        String[] fields = stat.substring(stat.lastIndexOf(')') + 2).split(" ");
        return (Long.parseLong(fields[11]) + Long.parseLong(fields[12])) / TICKS_PER_SECOND;
    }

    double peakResidentMebibytes() throws IOException {
        return number(read("status"), "VmHWM") / 1024.0;
    }

    long writtenBytes() throws IOException {
        return number(read("io"), "write_bytes");
    }

    private static long number(String text, String key) {
        return text.lines()
                .filter(line -> line.startsWith(key + ":"))
                .mapToLong(line -> Long.parseLong(line.replaceAll("\\D", "")))
                .findFirst()
                .orElseThrow();
    }

    private String read(String file) throws IOException {
        return Files.readString(Path.of("/proc/" + daemon.pid(), file));
    }

    void stop() throws InterruptedException {
        daemon.destroy();
        daemon.waitFor();
    }

    void kill() {
        if (daemon != null) {
            daemon.destroyForcibly().onExit().join();
        }
    }

    @Override
    public void close() {
        kill();
    }
}
