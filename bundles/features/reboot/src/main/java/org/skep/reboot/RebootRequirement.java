package org.skep.reboot;

import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Instant;
import java.util.Optional;
import org.skep.api.util.ChildProcess;

/** Finds out whether the updates of the host's packages require a reboot. */
record RebootRequirement(Path root) {

    /** Debian's packages create the file. Red Hat systems have the program, which exits with 1. */
    boolean exists() throws IOException, InterruptedException {
        Optional<Path> program = ChildProcess.find("needs-restarting");
        return Files.exists(root.resolve("run/reboot-required"))
                || hasNewKernel()
                || program.isPresent()
                        && ChildProcess.run(program.get().toString(), "-r").status() == 1
                || program.isEmpty() && dnfRequiresReboot();
    }

    /** Minimal Red Hat systems have only the subcommand. DNF also exits with 1 if the subcommand is missing. */
    private boolean dnfRequiresReboot() throws IOException, InterruptedException {
        Path dnf = root.resolve("usr/bin/dnf");
        if (!Files.isExecutable(dnf)) {
            return false;
        }
        ChildProcess.Result result =
                ChildProcess.run("env", "LC_ALL=C", dnf.toString(), "--disablerepo=*", "needs-restarting", "-r");
        if (result.status() != 0 && !result.output().contains("Reboot is required")) {
            throw new IOException(
                    "dnf needs-restarting, which needs the package dnf-plugins-core or dnf5-plugins, failed: "
                            + result.output().lines().findFirst().orElse("exit status " + result.status()));
        }
        return result.status() != 0;
    }

    /** A minimal system has neither the hook that creates the file after a kernel update, nor the program. */
    private boolean hasNewKernel() throws IOException {
        if (!Files.isReadable(root.resolve("boot"))) {
            return false;
        }
        Instant booted = bootTime();
        try (DirectoryStream<Path> kernels = Files.newDirectoryStream(root.resolve("boot"), "vmlinu[xz]*")) {
            for (Path kernel : kernels) {
                // Package managers set the modification time to the time of the build.
                FileTime installed = (FileTime) Files.getAttribute(kernel, "unix:ctime", LinkOption.NOFOLLOW_LINKS);
                if (installed.toInstant().isAfter(booted)) {
                    return true;
                }
            }
            return false;
        }
    }

    private Instant bootTime() throws IOException {
        return Files.readAllLines(root.resolve("proc/stat")).stream()
                .filter(line -> line.startsWith("btime "))
                .map(line -> Instant.ofEpochSecond(Long.parseLong(line.substring("btime ".length()))))
                .findFirst()
                .orElseThrow(() -> new IOException("/proc/stat lacks the time of the boot"));
    }
}
