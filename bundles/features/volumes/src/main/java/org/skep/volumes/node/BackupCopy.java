package org.skep.volumes.node;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.skep.agent.request.VolumeReporter;
import org.skep.agent.volume.StagingDirectory;
import org.skep.api.file.DirectoryTree;
import org.skep.api.util.ChildProcess;

/**
 * The local copy of a volume that a backup uploads. The copy is beside the volume's directory, so that reflinks are
 * possible, and the copy is deleted with the volume.
 */
record BackupCopy(Path volume) {
    /** A write that began before the copy may end after its file was copied. */
    private static final Duration WRITE_MARGIN = Duration.ofSeconds(2);
    /** The times of files advance only with the kernel's tick. */
    private static final long CLOCK_TICK_MILLIS = 10;

    private Path root() {
        return volume.resolveSibling("_backup");
    }

    Path data() {
        return root().resolve(volume.getFileName());
    }

    /** The file's time is the start of the copy. */
    private Path startFile() {
        return root().resolve("started");
    }

    /** Exists if the file system has reflinks. */
    private Path reflinkFile() {
        return root().resolve("reflink");
    }

    /** Copies the files while they change. With reflinks, {@link #update} is fast enough to make the whole copy. */
    void create() throws IOException, InterruptedException {
        delete();
        Files.createDirectory(
                root(), PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------")));
        Files.writeString(startFile(), "x");
        // After this, the first write to a mapped page updates the file's times again.
        StagingDirectory.flush(volume);
        DiskReserve reserve = DiskReserve.of(root());
        if (run(List.of(
                        "cp",
                        "--reflink=always",
                        startFile().toString(),
                        reflinkFile().toString()))
                .isEmpty()) {
            reserve.requireRoomFor(0);
            return;
        }
        Files.deleteIfExists(reflinkFile());
        Rsync.requireInstalled();
        reserve.requireRoomFor(VolumeReporter.diskUsage(volume).orElse(0));
        // cp fails if a file disappears. The update adds all files that are missing.
        DiskReserve.guard(List.of(reserve), () -> run(copyCommand()));
    }

    /** Returns the file system's current time, once each later change has a later time. */
    FileTime now() throws IOException, InterruptedException {
        FileTime time = Files.getLastModifiedTime(Files.writeString(root().resolve("now"), "x"));
        Thread.sleep(CLOCK_TICK_MILLIS);
        return time;
    }

    /** Makes the copy equal to the volume, provided that the volume does not change meanwhile. */
    void update() throws IOException, InterruptedException {
        Instant started = Files.getLastModifiedTime(startFile()).toInstant();
        Optional<String> error;
        if (Files.exists(reflinkFile())) {
            DirectoryTree.delete(data());
            error = run(copyCommand());
        } else {
            new ChangedFiles(volume, FileTime.from(started.minus(WRITE_MARGIN))).updateContents(data());
            error = run(Rsync.local(volume, data()));
        }
        if (error.isPresent()) {
            throw new IOException(error.get());
        }
    }

    private List<String> copyCommand() {
        return List.of("cp", "-a", "--reflink=auto", volume + "/.", data().toString());
    }

    /** Returns the first line of the errors if the command fails. */
    private Optional<String> run(List<String> command) throws IOException, InterruptedException {
        Path errors = root().resolve("errors");
        ProcessBuilder builder = new ProcessBuilder(command).redirectError(errors.toFile());
        builder.environment().put("LC_ALL", "C");
        Process process = ChildProcess.start(builder);
        try {
            if (process.waitFor() == 0) {
                return Optional.empty();
            }
        } finally {
            ChildProcess.kill(process);
        }
        try (Stream<String> lines = Files.lines(errors, StandardCharsets.ISO_8859_1)) {
            return Optional.of(lines.findFirst().orElse(command.get(0) + " failed"));
        }
    }

    void delete() throws IOException {
        DirectoryTree.delete(root());
    }
}
