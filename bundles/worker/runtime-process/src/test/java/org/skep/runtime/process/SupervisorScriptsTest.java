package org.skep.runtime.process;

import static org.assertj.core.api.Assertions.assertThat;
import static org.skep.api.testing.Eventually.eventually;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SupervisorScriptsTest {

    @TempDir
    Path root;

    /** A pipe without a reader simulates an unresponsive file system. */
    @Test
    void interruptedStartLeavesNoProcesses() throws Exception {
        TaskDirectory directory = new TaskDirectory(root.resolve("task"));
        directory.create();
        new ProcessBuilder("mkfifo", root.resolve("cgroup.procs").toString())
                .start()
                .waitFor();
        Files.writeString(
                directory.spec(), "arg=sleep\0arg=100\0cwd=/\0logmax=1000\0logfiles=1\0cgroup=" + root + "\0");
        SupervisorScripts supervisor = new SupervisorScripts(root.resolve("programs"));
        CountDownLatch brokenOff = new CountDownLatch(1);
        Thread starting = new Thread(() -> {
            try {
                supervisor.start(directory);
            } catch (InterruptedException expected) {
                brokenOff.countDown();
            }
        });
        starting.start();
        eventually("the command's process exists", () -> processes(directory) == 3);

        starting.interrupt();
        assertThat(brokenOff.await(60, TimeUnit.SECONDS)).isTrue();
        eventually("no process is left", () -> processes(directory) == 0);
        assertThat(directory.hasRun()).isFalse();
    }

    private static long processes(TaskDirectory directory) {
        return ProcessHandle.allProcesses()
                .flatMap(process -> process.info().commandLine().stream())
                .filter(line -> line.contains(directory.path().toString()))
                .count();
    }
}
