package org.skep.api.file;

import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.channels.AsynchronousFileChannel;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.channels.WritableByteChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Set;

/**
 * Crash-safe operations on small files. Except in {@link #writeWithoutSync}, each change is synced to disk before the
 * call returns. Callers must ensure that a file has only one writer at a time.
 */
public final class DurableFile {

    private static final int BUFFER_BYTES = 64 << 10;
    private static final String TEMP_SUFFIX = ".new";
    private static final FileAttribute<Set<PosixFilePermission>> OWNER_ONLY =
            PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------"));

    private DurableFile() {}

    /**
     * Atomically creates or replaces a file, which only the file's owner can read. The content is written to
     * {@code NAME.new} in the same directory and then renamed.
     *
     * @param file the file, in a directory that must already exist
     * @param content the buffers to write, in order; the buffers' positions do not change
     * @throws IOException if the file cannot be written. The old file is then unchanged, unless only the directory sync
     *     failed: in that case the new file is in place, but may not survive a crash.
     */
    public static void write(Path file, ByteBuffer... content) throws IOException {
        write(file, out -> {
            WritableByteChannel channel = Channels.newChannel(out);
            for (ByteBuffer part : content) {
                channel.write(part.duplicate());
            }
        });
    }

    /** Like {@link #write(Path, ByteBuffer...)}, without holding the content in memory. */
    public static void write(Path file, FileContent content) throws IOException {
        Path temporary = file.resolveSibling(file.getFileName() + TEMP_SUFFIX);
        try {
            Files.deleteIfExists(temporary);
            Files.createFile(temporary, OWNER_ONLY);
            try (FileChannel channel = FileChannel.open(temporary, StandardOpenOption.WRITE)) {
                OutputStream out = new BufferedOutputStream(Channels.newOutputStream(channel), BUFFER_BYTES);
                content.writeTo(out);
                out.flush();
                channel.force(true);
            }
            Files.move(temporary, file, StandardCopyOption.ATOMIC_MOVE, StandardCopyOption.REPLACE_EXISTING);
        } catch (IOException | RuntimeException e) {
            Files.deleteIfExists(temporary);
            throw e;
        }
        syncDirectory(file.getParent());
    }

    /** Like {@link #write(Path, ByteBuffer...)}. */
    public static void write(Path file, byte[] content) throws IOException {
        write(file, ByteBuffer.wrap(content));
    }

    /** Like {@link #write(Path, byte[])}, but with the default permissions, and a host crash may lose the content. */
    public static void writeWithoutSync(Path file, byte[] content) throws IOException {
        Path temporary = Files.write(file.resolveSibling(file.getFileName() + TEMP_SUFFIX), content);
        Files.move(temporary, file, StandardCopyOption.ATOMIC_MOVE);
    }

    /** Atomically renames a file or directory, which replaces the target, and syncs the target's directory. */
    public static void rename(Path source, Path target) throws IOException {
        Files.move(source, target, StandardCopyOption.ATOMIC_MOVE);
        syncDirectory(target.getParent());
    }

    /**
     * Deletes a file and syncs its directory.
     *
     * @throws IOException if the file does not exist or cannot be deleted
     */
    public static void delete(Path file) throws IOException {
        Files.delete(file);
        syncDirectory(file.getParent());
    }

    /**
     * Syncs a directory, which makes the creation, renaming and deletion of its entries durable. An interrupt does not
     * stop the sync, because the change has already been made.
     */
    public static void syncDirectory(Path directory) throws IOException {
        // An interrupt would close a FileChannel. This channel's force() also runs on the calling thread.
        try (AsynchronousFileChannel channel = AsynchronousFileChannel.open(directory, StandardOpenOption.READ)) {
            channel.force(true);
        }
    }
}
