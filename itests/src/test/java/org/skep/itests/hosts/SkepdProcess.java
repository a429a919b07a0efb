package org.skep.itests.hosts;

import static java.nio.file.StandardCopyOption.ATOMIC_MOVE;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.skep.itests.Distribution;
import org.skep.itests.ProcessRunner;
import org.skep.itests.ProcessRunner.Result;

/** The daemon of a virtual host, run from the packaged distribution. Tests can skew its clock and slow its disk. */
public final class SkepdProcess {

    private static final Duration START_TIMEOUT = Duration.ofSeconds(90);
    private static final Duration STOP_TIMEOUT = Duration.ofSeconds(60);

    /** Restarts the daemon as a service manager would when it exits with status 75 to switch versions. */
    private static final List<String> SUPERVISOR_COMMAND =
            List.of("sh", "-c", "while \"$@\"; status=$?; [ $status = 75 ]; do :; done; exit $status", "skepd");

    private static final String FAKETIME = "/usr/lib/%s-linux-gnu/faketime/libfaketime.so.1";

    /**
     * JVM options for daemons that run for minutes: optimized code and new class-data archives would cost more CPU time
     * than they save. Up to ten daemons share two processors, so a leader can pause for a second, which must not cause
     * an election in the middle of a test. Benchmarks and the tests of the manual, of memory and of load use the
     * default options.
     */
    public static final String SHORT_LIVED =
            "-XX:TieredStopAtLevel=1 -XX:CompileThresholdScaling=3 -XX:C1MaxInlineSize=8"
                    + " -XX:-BytecodeVerificationRemote -Dskep.cds.after=1000000 -Dskep.raft.missed-heartbeats=16";

    private final VirtualHost host;
    private final HostShell shell;
    private Distribution distribution = Distribution.unpack();
    private List<String> options = List.of("--runtime", "process");
    private Duration clockOffset = Duration.ZERO;
    private Duration syncDelay = Duration.ZERO;
    private String jvmOptions = "";
    private String searchPath = "";
    private Process process;
    private int startCount;

    SkepdProcess(VirtualHost host) {
        this.host = host;
        this.shell = new HostShell(host, distribution.skep());
    }

    public HostShell shell() {
        return shell;
    }

    /**
     * Sets the options other than the state directory and SSH address for the next start. The default is
     * {@code --runtime process}.
     */
    public SkepdProcess options(String... newOptions) {
        options = List.of(newOptions);
        return this;
    }

    /** Replaces the additional JVM options from the next start. */
    public SkepdProcess setJvmOptions(String newOptions) {
        jvmOptions = newOptions;
        return this;
    }

    /** Makes a maximum heap size the only additional JVM option from the next start. */
    public SkepdProcess setHeap(int megabytes) {
        return setJvmOptions("-Xmx" + megabytes + "m");
    }

    /** Uses another distribution from the next start. */
    public SkepdProcess useVersion(Distribution other) {
        distribution = other;
        return this;
    }

    /**
     * Sets the clock offset. It applies immediately if the daemon was started with an offset, and otherwise from the
     * next start.
     */
    public SkepdProcess setClockOffset(Duration clockOffset) {
        try {
            Path next =
                    Files.writeString(host.home().resolve("clock.next"), "%+ds%n".formatted(clockOffset.toSeconds()));
            Files.move(next, clockFile(), ATOMIC_MOVE);
            this.clockOffset = clockOffset;
        } catch (IOException e) {
            throw new IllegalStateException(e);
        }
        return this;
    }

    private Path clockFile() {
        return host.home().resolve("clock");
    }

    /** Adds a delay to each disk sync from the next start. */
    public SkepdProcess setSyncDelay(Duration delay) {
        syncDelay = delay;
        return this;
    }

    /** Makes {@code nft} refuse the expression {@code socket} from the next start, as it does on WSL 2. */
    public SkepdProcess refuseNftSocket() {
        try {
            Path bin = Files.createDirectories(host.home().resolve("nft-bin"));
            Path nft = Files.move(ScriptResources.extract(bin, "nft-without-socket"), bin.resolve("nft"));
            Files.setPosixFilePermissions(nft, PosixFilePermissions.fromString("rwxr-xr-x"));
            searchPath = bin + ":" + System.getenv("PATH");
        } catch (IOException e) {
            throw new IllegalStateException(e);
        }
        return this;
    }

    /** Restarts the daemon with the normal clock and disk, if a test has left them changed. */
    public void resetFaults() {
        if (!clockOffset.isZero() || !syncDelay.isZero()) {
            if (isRunning()) {
                stop();
            }
            setClockOffset(Duration.ZERO).setSyncDelay(Duration.ZERO).start();
        }
    }

    /** Starts the daemon and waits until it is ready. */
    public void start() {
        launch();
        awaitReady();
    }

    /** Starts the daemon without waiting for it. */
    public void launch() {
        try {
            process = new ProcessBuilder(host.command(commandLine()))
                    .redirectErrorStream(true)
                    .redirectOutput(consoleFile(++startCount).toFile())
                    .start();
        } catch (IOException e) {
            throw new IllegalStateException(e);
        }
    }

    public void awaitReady() {
        await("skepd on " + host + " is ready")
                .atMost(START_TIMEOUT)
                .pollInterval(Duration.ofMillis(50))
                .until(() -> {
                    if (!process.isAlive()) {
                        throw new AssertionError("skepd exited with " + process.exitValue() + "\n" + consoleOutput());
                    }
                    return consoleOutput().contains(" ready: ");
                });
    }

    private List<String> commandLine() {
        List<String> command = new ArrayList<>(SUPERVISOR_COMMAND);
        if (Files.exists(clockFile())) {
            command.addAll(List.of(
                    "env",
                    "LD_PRELOAD="
                            + FAKETIME.formatted(System.getProperty("os.arch").replace("amd64", "x86_64")),
                    "FAKETIME_TIMESTAMP_FILE=" + clockFile(),
                    "FAKETIME_CACHE_DURATION=1",
                    "NO_FAKE_STAT=1",
                    "FAKETIME_DONT_FAKE_MONOTONIC=1",
                    // The JVM does not need this libfaketime workaround, which would make timed waits return
                    // immediately.
                    "FAKETIME_FORCE_MONOTONIC_FIX=0"));
        }
        if (!searchPath.isEmpty()) {
            command.addAll(List.of("env", "PATH=" + searchPath));
        }
        if (!jvmOptions.isEmpty()) {
            command.addAll(List.of("env", "SKEPD_OPTS=" + jvmOptions));
        }
        if (!syncDelay.isZero()) {
            command.addAll(List.of("strace", "-f", "--seccomp-bpf", "-qq", "-o", "/dev/null"));
            command.addAll(List.of("-e", "trace=fsync,fdatasync", "-e"));
            command.add("inject=fsync,fdatasync:delay_exit=" + TimeUnit.MILLISECONDS.toMicros(syncDelay.toMillis()));
        }
        command.add(distribution.skepd());
        command.addAll(arguments());
        return command;
    }

    private List<String> arguments() {
        List<String> arguments = new ArrayList<>(
                List.of("--state-dir", host.home().resolve("state").toString(), "--ssh-addr", HostShell.ADDRESS));
        arguments.addAll(options);
        return arguments;
    }

    /** Runs {@code skepd} with this host's arguments plus extra arguments, and waits for it to exit. */
    public Result run(String... extraArguments) {
        List<String> command = new ArrayList<>(List.of(distribution.skepd()));
        command.addAll(arguments());
        command.addAll(Arrays.asList(extraArguments));
        return ProcessRunner.run(host.command(command));
    }

    public boolean isRunning() {
        return process != null && process.isAlive();
    }

    /** Returns the PID in the machine's PID namespace. */
    public long pid() {
        return process.descendants()
                .filter(p -> p.info().commandLine().orElse("").contains("org.skep.launcher.Skepd"))
                .mapToLong(ProcessHandle::pid)
                .findFirst()
                .orElseThrow(() -> new IllegalStateException("no skepd on " + host + "\n" + consoleOutput()));
    }

    /** SIGTERM, as a service manager sends it. */
    public void stop() {
        signal("TERM");
        awaitExit();
    }

    /** Sends SIGKILL. The kernel closes the daemon's connections. */
    public void kill() {
        if (isRunning()) {
            signal("KILL");
            host.sandbox().resumeNsenterProcesses();
            awaitExit();
        }
    }

    /** Suspends the daemon until {@link #thaw}. Its connections stay open. */
    public void freeze() {
        signal("STOP");
    }

    public void thaw() {
        signal("CONT");
        host.sandbox().resumeNsenterProcesses();
    }

    private void signal(String name) {
        ProcessRunner.run(List.of("kill", "-s", name, Long.toString(pid()))).expectSuccess();
    }

    public int awaitExit() {
        try {
            if (!process.waitFor(STOP_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS)) {
                throw new AssertionError(
                        "skepd on " + host + " is still running after " + STOP_TIMEOUT + "\n" + consoleOutput());
            }
            return process.exitValue();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException(e);
        }
    }

    /** Returns the daemon's output since its last start. */
    public String consoleOutput() {
        try {
            return Files.readString(consoleFile(startCount));
        } catch (IOException e) {
            throw new IllegalStateException(e);
        }
    }

    private Path consoleFile(int start) {
        return host.home().resolve("console-" + start + ".txt");
    }

    /** Returns the daemon's log, or an empty string if there is no log yet. */
    public String log() {
        Path log = host.state().resolve("log/skepd.log");
        try {
            return Files.exists(log) ? Files.readString(log) : "";
        } catch (IOException e) {
            throw new IllegalStateException(e);
        }
    }

    /** Copies the log, so that it is still available after the host and its disk are removed. */
    void saveLog() {
        try {
            Files.writeString(host.home().resolve("skepd.log"), log());
        } catch (IOException e) {
            throw new IllegalStateException(e);
        }
    }
}
