package org.skep.launcher;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.channels.OverlappingFileLockException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import org.skep.api.file.IoReasons;

/** The node's state directory. A file lock ensures that only one daemon uses the directory at a time. */
final class StateDirectory implements AutoCloseable {

    private final Path path;
    private final FileChannel lock;

    private StateDirectory(Path path, FileChannel lock) {
        this.path = path;
        this.lock = lock;
    }

    /**
     * Creates the directory if necessary, accessible only to the owner, and locks the directory until {@link #close}.
     */
    static StateDirectory open(Path path) {
        try {
            Files.createDirectories(
                    path, PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------")));
            if (!Files.isWritable(path)) {
                throw StartException.failed("no permission to write to the state directory " + path, null);
            }
            FileChannel lock = FileChannel.open(
                    path.resolve("lock"), StandardOpenOption.CREATE, StandardOpenOption.READ, StandardOpenOption.WRITE);
            acquireLock(path, lock);
            return new StateDirectory(path, lock);
        } catch (IOException e) {
            throw StartException.failed("cannot use the state directory " + path + ": " + IoReasons.of(e), e);
        }
    }

    private static void acquireLock(Path path, FileChannel channel) throws IOException {
        FileLock lock;
        try {
            lock = channel.tryLock();
        } catch (OverlappingFileLockException e) {
            lock = null;
        }
        if (lock == null) {
            ByteBuffer pidBytes = ByteBuffer.allocate(32);
            channel.read(pidBytes, 0);
            channel.close();
            String pid =
                    StandardCharsets.US_ASCII.decode(pidBytes.flip()).toString().strip();
            throw StartException.failed(
                    "the state directory " + path + " is in use by another skepd, process " + pid, null);
        }
        writePid(channel);
    }

    /** Overwrites the file in place, because a full disk would not return the block that a truncation frees. */
    private static void writePid(FileChannel channel) throws IOException {
        byte[] line = (ProcessHandle.current().pid() + "\n").getBytes(StandardCharsets.US_ASCII);
        channel.write(ByteBuffer.wrap(line), 0);
        channel.truncate(line.length);
    }

    Path path() {
        return path;
    }

    /** Returns a subdirectory, creating it if necessary. */
    Path directory(String name) {
        try {
            return Files.createDirectories(
                    path.resolve(name),
                    PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------")));
        } catch (IOException e) {
            throw StartException.failed("cannot create " + path.resolve(name) + ": " + IoReasons.of(e), e);
        }
    }

    @Override
    public void close() throws IOException {
        lock.close();
    }
}
