package org.skep.itests;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.skep.itests.ProcessRunner.Result;

/** The default sandbox of a user who has an empty home directory and an empty temporary directory. */
final class Sandbox implements AutoCloseable {

    private static final Duration TIMEOUT = Duration.ofMinutes(5);

    private final Path root = Distribution.workDirectory("sb");
    private final Path home = Files.createDirectory(root.resolve("home"));
    private final Path temporary = Files.createDirectory(root.resolve("tmp"));

    private final Distribution distribution;

    Sandbox(Distribution distribution) throws IOException {
        this.distribution = distribution;
    }

    /** A directory for the test's own files. */
    Path root() {
        return root;
    }

    Path directory() throws IOException {
        return temporary.resolve("skep-sandbox-" + Files.getAttribute(root, "unix:uid"));
    }

    /** Returns the command that runs a script in the source tree, as the sandbox's user. */
    List<String> command(String script) {
        String path = distribution.home().resolve("bin") + ":" + System.getenv("PATH");
        return List.of(
                "env",
                "-C",
                Distribution.sources().toString(),
                "-u",
                "SKEP_SANDBOX_DIR",
                "-u",
                "SKEP_STATE_DIR",
                "-u",
                "SKEP_HOST",
                "HOME=" + home,
                "TMPDIR=" + temporary,
                "PATH=" + path,
                "bash",
                "-ec",
                script);
    }

    Result run(String script) {
        return ProcessRunner.run(command(script), new byte[0], Map.of(), TIMEOUT);
    }

    /** Runs a script in which {@code skep} is connected to the first manager, and returns the output. */
    String onManager(String script) {
        return run("eval \"$(skep-sandbox env)\"\n" + script).expectSuccess();
    }

    String address(String node) {
        return run("skep-sandbox ls | awk '$1 == \"" + node + "\" { print $4 }'")
                .expectSuccess()
                .strip();
    }

    /** Returns the running processes whose variables or arguments name a path in the sandbox. */
    List<Long> processes() {
        return ProcessHandle.allProcesses()
                .map(ProcessHandle::pid)
                .filter(pid -> (procFile(pid + "/environ") + procFile(pid + "/cmdline")).contains(temporary + "/"))
                .toList();
    }

    /** Ends the sandbox's processes as a reboot of the machine does. */
    void killProcesses() {
        await().atMost(TIMEOUT).until(() -> {
            List<Long> running = processes();
            running.forEach(pid -> ProcessHandle.of(pid).ifPresent(ProcessHandle::destroyForcibly));
            return running.isEmpty();
        });
    }

    /** Returns the local addresses of the sandbox's listening TCP sockets and bound UDP sockets, in hexadecimal. */
    List<String> listeners() {
        Set<String> inodes = processes().stream()
                .flatMap(pid -> Pattern.compile("socket:\\[(\\d+)]")
                        .matcher(ProcessRunner.run(List.of("ls", "-l", "/proc/" + pid + "/fd"))
                                .out())
                        .results())
                .map(match -> match.group(1))
                .collect(Collectors.toSet());
        return Stream.of("tcp", "tcp6", "udp", "udp6")
                .flatMap(table -> procFile("net/" + table).lines().skip(1))
                .map(line -> line.strip().split(" +"))
                .filter(fields -> fields[2].endsWith(":0000") && inodes.contains(fields[9]))
                .map(fields -> fields[1])
                .toList();
    }

    void assertListensOnlyOnLoopback() {
        // The kernel prints the bytes of an IPv4 address in reverse order, so the last byte is 127.
        assertThat(listeners()).isNotEmpty().allMatch(address -> address.matches("(0{16}FFFF0000)?\\w{6}7F:\\w{4}"));
    }

    /** Returns the directories in which the running nodes keep secrets. */
    List<Path> memoryDirectories() {
        return processes().stream()
                .flatMap(pid -> Pattern.compile("SKEPD_TMPFS=([^\0]+)")
                        .matcher(procFile(pid + "/environ"))
                        .results())
                .map(match -> Path.of(match.group(1)))
                .distinct()
                .toList();
    }

    void assertLeftNothing() {
        assertThat(processes()).isEmpty();
        assertThat(temporary).isEmptyDirectory();
        assertThat(home).isEmptyDirectory();
    }

    /** Returns an empty string for a process that has ended or belongs to another user. */
    static String procFile(String name) {
        try {
            return Files.readString(Path.of("/proc", name), StandardCharsets.ISO_8859_1);
        } catch (IOException e) {
            return "";
        }
    }

    @Override
    public void close() {
        // Without a sandbox, the removal would search the machine's engine for containers.
        run("DOCKER_HOST=none skep-sandbox rm").expectSuccess();
    }
}
