package org.skep.volumes.restic;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.OutputStream;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.skep.api.SkepException;
import org.skep.api.file.IoReasons;
import org.skep.api.util.ChildProcess;
import org.skep.api.util.Threads;
import org.skep.protocol.volume.StoredBackupTarget;

/** Runs restic processes with the location and the credentials of one repository. */
public final class ResticRunner {

    static final String DUMP = "dump";

    private static final Duration OUTPUT_TIMEOUT = Duration.ofSeconds(5);

    private final String program;
    private final Path cache;
    private final StoredBackupTarget target;
    private final String location;

    ResticRunner(String program, Path cache, StoredBackupTarget target, String location) {
        this.program = program;
        this.cache = cache;
        this.target = target;
        this.location = location;
    }

    /**
     * Ends the restic processes of a daemon that was killed. A download of restic 0.14 prints nothing, so the download
     * outlives the daemon, and would write into the directory of the next attempt.
     */
    public static void endAbandonedProcesses(Path cache) {
        if (Files.exists(cache)) {
            Set<ProcessHandle> own = ProcessHandle.current().descendants().collect(Collectors.toSet());
            ProcessHandle.allProcesses()
                    .filter(process -> process.info()
                                    .arguments()
                                    .filter(arguments -> List.of(arguments).contains("--cache-dir=" + cache))
                                    .isPresent()
                            && !own.contains(process))
                    .forEach(ProcessHandle::destroyForcibly);
        }
    }

    /** Returns the exit status, or empty after the timeout. The process has ended in both cases. */
    OptionalInt run(Path workingDirectory, Duration timeout, List<String> arguments, ResticOutput output)
            throws InterruptedException {
        Process process = start(workingDirectory, arguments);
        InputStream messages = printsData(arguments) ? process.getErrorStream() : process.getInputStream();
        Thread reader = Threads.create("skep-restic-output", () -> readOutput(messages, output));
        try {
            reader.start();
            sendPassword(process, output);
            if (!process.waitFor(timeout.toSeconds(), TimeUnit.SECONDS)) {
                return OptionalInt.empty();
            }
            reader.join(OUTPUT_TIMEOUT.toMillis());
            return OptionalInt.of(process.exitValue());
        } finally {
            if (process.isAlive()) {
                ChildProcess.kill(process);
                // The caller may delete files that restic writes.
                process.onExit().join();
            }
        }
    }

    private static boolean printsData(List<String> arguments) {
        return arguments.get(0).equals(DUMP);
    }

    /** No credential is an argument, because every user of the host can read arguments. */
    private Process start(Path workingDirectory, List<String> arguments) {
        List<String> command = new ArrayList<>(
                List.of(program, "--password-file=/dev/stdin", "--cache-dir=" + cache, "--cleanup-cache"));
        target.getTarget().getOptionsMap().forEach((key, value) -> command.add("--option=" + csv(key + "=" + value)));
        command.addAll(arguments);
        ProcessBuilder builder = new ProcessBuilder(command).directory(workingDirectory.toFile());
        if (printsData(arguments)) {
            builder.redirectOutput(ProcessBuilder.Redirect.DISCARD);
        } else {
            builder.redirectErrorStream(true);
        }
        Map<String, String> environment = builder.environment();
        environment.keySet().removeIf(name -> name.startsWith("RESTIC_"));
        environment.putAll(target.getVariablesMap());
        environment.put("RESTIC_REPOSITORY", locationWithLogin());
        // If skepd is killed, the next progress message ends restic with SIGPIPE.
        environment.put("RESTIC_PROGRESS_FPS", "2");
        try {
            return withoutOomProtection(ChildProcess.start(builder));
        } catch (IOException e) {
            throw SkepException.resource(
                    "RESTIC_MISSING", IoReasons.of(e), "install the package restic on that node", e);
        }
    }

    /** restic can need much memory, and must not inherit the daemon's protection from the OOM killer. */
    private static Process withoutOomProtection(Process process) {
        Path score = Path.of("/proc", Long.toString(process.pid()), "oom_score_adj");
        try {
            if (Files.readString(score).startsWith("-")) {
                Files.writeString(score, "0");
            }
        } catch (IOException e) {
            // The process has already exited.
        }
        return process;
    }

    /** restic 0.14 reads the login of a REST server only from the URL. */
    private String locationWithLogin() {
        if (!location.startsWith("rest:") || !target.containsVariables("RESTIC_REST_USERNAME")) {
            return location;
        }
        return location.replaceFirst(
                "://",
                Stream.of("RESTIC_REST_USERNAME", "RESTIC_REST_PASSWORD")
                        .map(name -> URLEncoder.encode(target.getVariablesOrDefault(name, ""), StandardCharsets.UTF_8)
                                .replace("+", "%20"))
                        .collect(Collectors.joining(":", "://", "@")));
    }

    /** Uses standard input, because the JVM encodes environment variables in the charset of its locale. */
    private void sendPassword(Process process, ResticOutput output) {
        try (OutputStream input = process.getOutputStream()) {
            input.write(target.getPassword().getBytes(StandardCharsets.UTF_8));
        } catch (IOException e) {
            output.add("restic ended before it read the password");
        }
    }

    /** restic parses the value of --option as CSV. */
    private static String csv(String value) {
        return "\"" + value.replace("\"", "\"\"") + "\"";
    }

    private static void readOutput(InputStream stream, ResticOutput output) {
        try (BufferedReader lines = new BufferedReader(new InputStreamReader(stream, StandardCharsets.UTF_8))) {
            for (String line = lines.readLine(); line != null; line = lines.readLine()) {
                output.add(line);
            }
        } catch (IOException e) {
            output.add("cannot read the output: " + IoReasons.of(e));
        }
    }
}
