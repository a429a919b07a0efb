package org.skep.runtime.process;

import static java.lang.ProcessBuilder.Redirect.DISCARD;
import static java.lang.ProcessBuilder.Redirect.PIPE;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.skep.api.SkepException;
import org.skep.api.file.DurableFile;
import org.skep.api.util.ChildProcess;

/**
 * Runs the helper scripts that start tasks, health checks and exec commands, and sends signals. The scripts let tasks
 * outlive the daemon.
 */
final class SupervisorScripts {

    private static final String SUPERVISE = "supervise.pl";
    private static final String EXEC = "exec.pl";
    private static final List<String> SCRIPTS = List.of("task.pl", SUPERVISE, EXEC);
    private static final ProcessBuilder.Redirect NO_INPUT =
            ProcessBuilder.Redirect.from(Path.of("/dev/null").toFile());
    private static final long SIGNAL_TIMEOUT_SECONDS = 10;

    private final Path scriptDirectory;

    /** @param directory where the scripts are installed; they are overwritten to match this version of the driver */
    SupervisorScripts(Path directory) {
        scriptDirectory = directory;
        try {
            Files.createDirectories(directory);
            for (String script : SCRIPTS) {
                install(script);
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private void install(String script) throws IOException {
        try (InputStream source = SupervisorScripts.class.getResourceAsStream(script)) {
            byte[] content = source.readAllBytes();
            Path file = scriptDirectory.resolve(script);
            // On a full disk, the driver must still start, so that it can stop the tasks.
            if (!Files.exists(file) || !Arrays.equals(Files.readAllBytes(file), content)) {
                DurableFile.writeWithoutSync(file, content);
            }
        }
    }

    /**
     * Starts the task from the {@code spec} file in the task directory, and returns when the task's command is running.
     *
     * @throws SkepException if the task cannot be started
     */
    void start(TaskDirectory directory) throws InterruptedException {
        Process process = launch(scriptCommand(SUPERVISE, "start", directory), NO_INPUT, PIPE);
        try {
            // Wait before reading the output, because a read cannot be interrupted.
            if (process.waitFor() != 0) {
                String problem = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8).strip();
                throw SkepException.user(
                        "START_FAILED", problem.isEmpty() ? "the task cannot be started" : problem, "");
            }
        } catch (IOException e) {
            throw SkepException.resource("START_FAILED", "the task cannot be started: " + e.getMessage(), "", e);
        } catch (InterruptedException e) {
            // If the task has started, leave it running: the caller that interrupted this thread stops the task next.
            // A script that hangs, for example on a network file system, could start the task after its removal.
            if (!directory.hasRun()) {
                ChildProcess.kill(process);
            }
            throw e;
        }
    }

    /** Runs a health check command in the task's environment. */
    Process probe(TaskDirectory directory, List<String> command) {
        List<String> words = new ArrayList<>(scriptCommand(SUPERVISE, "probe", directory));
        words.addAll(command);
        return launch(words, NO_INPUT, DISCARD);
    }

    /** Starts the exec helper, which reads the command's specification from its input. */
    Process exec(TaskDirectory directory) {
        return launch(
                List.of(
                        "perl",
                        scriptDirectory.resolve(EXEC).toString(),
                        directory.path().toString()),
                PIPE,
                PIPE);
    }

    private List<String> scriptCommand(String script, String mode, TaskDirectory directory) {
        return List.of(
                "perl",
                scriptDirectory.resolve(script).toString(),
                mode,
                directory.path().toString());
    }

    /** @param target a PID, or a process group ID with a leading minus */
    void signal(String signal, String target) throws InterruptedException {
        Process process =
                launch(List.of("sh", "-c", "kill -s \"$1\" -- \"$2\"", "sh", signal, target), NO_INPUT, DISCARD);
        process.waitFor(SIGNAL_TIMEOUT_SECONDS, TimeUnit.SECONDS);
    }

    private static Process launch(List<String> command, ProcessBuilder.Redirect input, ProcessBuilder.Redirect output) {
        try {
            return ChildProcess.start(new ProcessBuilder(command)
                    .redirectInput(input)
                    .redirectOutput(output)
                    .redirectError(DISCARD));
        } catch (IOException e) {
            throw SkepException.resource(
                    "PROCESS_LAUNCH_FAILED",
                    e.getMessage(),
                    command.get(0).equals("perl") ? "the process runtime needs perl on this host" : "",
                    e);
        }
    }
}
