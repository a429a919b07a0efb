package org.skep.api.util;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.File;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ChildProcessTest {

    private static final Duration TIMEOUT = Duration.ofMinutes(1);

    @TempDir
    Path directory;

    private ChildProcess.Result run(String script, String input, Duration timeout) throws Exception {
        return ChildProcess.run(
                new ProcessBuilder("sh", "-c", script).directory(directory.toFile()),
                input.getBytes(StandardCharsets.UTF_8),
                timeout);
    }

    @Test
    void collectsBothOutputsWhileItWritesALargeInput() throws Exception {
        String input = "line\n".repeat(100_000);

        assertThat(run("cat; echo failed >&2; exit 3", input, TIMEOUT))
                .isEqualTo(new ChildProcess.Result(3, input + "failed\n"));
    }

    @Test
    void returnsTheResultOfAProgramThatIgnoresItsInput() throws Exception {
        assertThat(run("echo no; exit 1", "x".repeat(1 << 20), TIMEOUT)).isEqualTo(new ChildProcess.Result(1, "no\n"));
    }

    @Test
    void returnsWhileADaemonOfTheProgramKeepsTheOutputOpen() throws Exception {
        ChildProcess.Result result = run("sleep 600 & echo $!", "", TIMEOUT);

        ProcessHandle daemon =
                ProcessHandle.of(Long.parseLong(result.output().strip())).orElseThrow();
        assertThat(daemon.destroyForcibly()).isTrue();
    }

    @Test
    void timeoutAlsoAppliesWhileTheProgramDoesNotReadItsInput() {
        assertThatThrownBy(() -> run("sleep 600", "x".repeat(1 << 20), Duration.ofMillis(50)))
                .isInstanceOf(TimeoutException.class);
    }

    @Test
    void runsAScriptWithoutAnInterpreterLine() throws Exception {
        Path script = Files.writeString(directory.resolve("wrapper"), "echo \"$1\"\n");
        assertThat(script.toFile().setExecutable(true)).isTrue();

        assertThat(ChildProcess.run(script.toString(), "a b")).isEqualTo(new ChildProcess.Result(0, "a b\n"));
    }

    @Test
    void programDoesNotIgnoreTheSignalsOfTheCLibrary() throws Exception {
        String[] command = {"grep", "^SigIgn", "/proc/self/status"};
        String mask = ChildProcess.run(command).output().replace("SigIgn:", "").strip();

        assertThat(Long.parseUnsignedLong(mask, 16) >>> 31).isZero();
    }

    @Test
    void errorNamesTheFileOfARedirect() {
        ProcessBuilder builder = new ProcessBuilder("true")
                .redirectOutput(directory.resolve("missing/log").toFile());

        assertThatThrownBy(() -> ChildProcess.start(builder)).hasMessageContaining("missing/log");
    }

    @Test
    void passesAnInheritedVariableThatIsNotText() throws Exception {
        String java = Path.of(System.getProperty("java.home"), "bin", "java").toString();
        ChildProcess.Result result = ChildProcess.run(
                "sh",
                "-c",
                "V=$(printf 'caf\\351') exec \"$@\"",
                "sh",
                java,
                "--enable-native-access=ALL-UNNAMED",
                "-cp",
                System.getProperty("java.class.path"),
                PrintVariable.class.getName());

        assertThat(result.output()).contains("63 61 66 e9");
    }

    static final class PrintVariable {
        static void main() throws Exception {
            IO.print(ChildProcess.run("sh", "-c", "printf %s \"$V\" | od -An -tx1")
                    .output());
        }
    }

    @Test
    void passesArgumentsVariablesAndTheDirectoryUnchanged() throws Exception {
        ProcessBuilder builder = new ProcessBuilder(
                        "sh", "-c", "printf '%s|' \"$@\" \"$V\" \"$HOME\"; pwd -P", "sh", "", "a b", "é\n$x")
                .directory(directory.toFile());
        builder.environment().clear();
        builder.environment().put("V", "a=ü");

        assertThat(ChildProcess.run(builder, new byte[0], TIMEOUT).output())
                .isEqualTo("|a b|é\n$x|a=ü||" + directory.toRealPath() + "\n");
    }

    @Test
    void programInheritsNoOpenFileAndNoBlockedSignal() throws Exception {
        try (var _ = Files.newOutputStream(directory.resolve("lock"))) {
            assertThat(run("ls /proc/$$/fd; true", "", TIMEOUT).output()).isEqualTo("0\n1\n2\n");
        }
        assertThat(ChildProcess.run("grep", "SigBlk", "/proc/self/status").output())
                .matches("SigBlk:\\s0+\n");
    }

    @Test
    void redirectsToFiles() throws Exception {
        Path input = Files.writeString(directory.resolve("input"), "in");
        Path output = Files.writeString(directory.resolve("output"), "a longer text");
        Path errors = Files.writeString(directory.resolve("errors"), "first ");

        Process process = ChildProcess.start(new ProcessBuilder("sh", "-c", "cat; printf second >&2")
                .redirectInput(input.toFile())
                .redirectOutput(output.toFile())
                .redirectError(ProcessBuilder.Redirect.appendTo(errors.toFile())));

        assertThat(process.waitFor()).isZero();
        assertThat(output).hasContent("in");
        assertThat(errors).hasContent("first second");
        assertThat(process.getInputStream()).isEmpty();
    }

    @Test
    void statusOfAKilledProgramNamesTheSignal() throws Exception {
        Process process = ChildProcess.start(new ProcessBuilder("sleep", "600"));
        assertThat(process.waitFor(0, TimeUnit.SECONDS)).isFalse();

        process.destroy();

        assertThat(process.onExit().get().exitValue()).isEqualTo(128 + 15);
    }

    @Test
    void endedProgramKeepsItsOutputButNoPipe() throws Exception {
        Process process =
                ChildProcess.start(new ProcessBuilder("sh", "-c", "cd /proc/$$/fd; readlink 0 1 2; printf error >&2"));
        process.waitFor();
        List<String> pipes = process.inputReader().lines().toList();
        assertThat(pipes).hasSize(3).allMatch(pipe -> pipe.startsWith("pipe:"));

        long deadline = System.nanoTime() + TIMEOUT.toNanos();
        while (pipes.stream().anyMatch(openFiles()::contains)) {
            assertThat(System.nanoTime() - deadline).isNegative();
        }
        assertThat(process.getErrorStream()).hasContent("error");
    }

    private String openFiles() throws Exception {
        return run("ls -l /proc/$PPID/fd", "", TIMEOUT).output();
    }

    @Test
    void failedStartNamesTheProgramAndTheCause() {
        assertThatThrownBy(() -> ChildProcess.run("no-such-program"))
                .isInstanceOf(IOException.class)
                .hasMessageContainingAll("no-such-program", "No such file or directory");
        assertThatThrownBy(() -> ChildProcess.start(new ProcessBuilder("true").directory(new File("/missing"))))
                .isInstanceOf(IOException.class)
                .hasMessageContainingAll("true", "/missing");
        assertThatThrownBy(() -> ChildProcess.run("echo", "a\0b")).isInstanceOf(IOException.class);
    }

    private Optional<String> checkVersion(String script) throws Exception {
        // The shell reads the script, because a file that was just written may not be executable yet.
        Path file = Files.writeString(directory.resolve("restic"), script);
        return ChildProcess.checkVersion(ChildProcess.find("sh").orElseThrow(), file.toString(), "0.14.0");
    }

    @Test
    void comparesVersionsAsNumbers() throws Exception {
        assertThat(checkVersion("echo restic 0.14.0 compiled with go1.9.8")).isEmpty();
        assertThat(checkVersion("echo restic 0.9.6"))
                .hasValueSatisfying(
                        problem -> assertThat(problem).endsWith("has version 0.9.6, but 0.14.0 is required"));
        assertThat(checkVersion("exit 3"))
                .hasValueSatisfying(problem -> assertThat(problem).endsWith("exits with status 3"));
        assertThat(ChildProcess.find("no-such-program")).isEmpty();
    }

    @Test
    void timeoutKillsTheChildren() throws Exception {
        assertThatThrownBy(() -> run("sleep 600 & echo $! >pid; wait", "", Duration.ofSeconds(2)))
                .isInstanceOf(TimeoutException.class);

        // An orphan that nothing has reaped counts as alive, but has no command.
        long pid = Long.parseLong(Files.readString(directory.resolve("pid")).strip());
        long deadline = System.nanoTime() + TIMEOUT.toNanos();
        while (ProcessHandle.of(pid).flatMap(child -> child.info().command()).isPresent()) {
            assertThat(System.nanoTime() - deadline).isNegative();
            Thread.sleep(10);
        }
    }
}
