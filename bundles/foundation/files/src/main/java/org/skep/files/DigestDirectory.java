package org.skep.files;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.MessageDigest;
import java.util.HexFormat;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.skep.api.file.DurableFile;
import org.skep.api.util.Sha256;
import org.skep.protocol.file.FileReference;

/**
 * A directory of immutable files, each named by its SHA-256 digest in hexadecimal. A file appears only when it is complete
 * and durable. The directory's owner decides how long a file is kept. Thread-safe.
 */
public final class DigestDirectory {

    private static final Pattern DIGEST = Pattern.compile("[0-9a-f]{64}");

    /** Earlier releases name their incomplete files with a UUID and no suffix. */
    private static final Pattern INCOMPLETE = Pattern.compile(".*\\.part|(upload-)?[0-9a-f-]{36}");

    /** Syncing a large file at once would stall the Raft log's writes to the same disk. */
    private static final long SYNC_INTERVAL_BYTES = 16 << 20;

    private final Path directory;

    /** Deletes the incomplete files of an earlier run. The directory is created with the first file. */
    public DigestDirectory(Path directory) throws IOException {
        this.directory = directory;
        for (String name : names()) {
            if (INCOMPLETE.matcher(name).matches()) {
                Files.delete(directory.resolve(name));
            }
        }
    }

    public List<String> digests() throws IOException {
        return names().stream().filter(DIGEST.asMatchPredicate()).toList();
    }

    private List<String> names() throws IOException {
        try (Stream<Path> files = Files.list(directory)) {
            return files.map(file -> file.getFileName().toString()).toList();
        } catch (NoSuchFileException e) {
            return List.of();
        }
    }

    /** @throws NoSuchFileException if the text is not a digest. The text may come from another node. */
    public Path file(String digest) throws NoSuchFileException {
        if (!DIGEST.matcher(digest).matches()) {
            throw new NoSuchFileException(digest);
        }
        return directory.resolve(digest);
    }

    /** Reads a part of a file. The result is shorter than {@code length} only at the end of the file. */
    public ByteString read(String digest, long offset, int length) throws IOException {
        try (FileChannel file = FileChannel.open(file(digest))) {
            ByteBuffer data = ByteBuffer.allocate((int) Math.min(length, Math.max(0, file.size() - offset)));
            while (data.hasRemaining() && file.read(data, offset + data.position()) > 0) {
                // Read until the buffer is full.
            }
            return UnsafeByteOperations.unsafeWrap(data.flip());
        }
    }

    /** @param name names the temporary file, and differs from the names of the other open files */
    public NewFile create(String name) throws IOException {
        Files.createDirectories(
                directory, PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------")));
        return new NewFile(directory.resolve(name + ".part"));
    }

    /** A file that is being written. Closing discards the file unless it was committed. Not thread-safe. */
    public final class NewFile extends OutputStream {

        private final Path temporary;
        private final FileChannel channel;
        private final MessageDigest hash = Sha256.newDigest();
        private long size;
        private long syncedSize;

        private NewFile(Path temporary) throws IOException {
            this.temporary = temporary;
            channel = FileChannel.open(temporary, StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE);
        }

        @Override
        public void write(int value) throws IOException {
            write(new byte[] {(byte) value}, 0, 1);
        }

        @Override
        public void write(byte[] data, int offset, int length) throws IOException {
            size += length;
            hash.update(data, offset, length);
            ByteBuffer remaining = ByteBuffer.wrap(data, offset, length);
            while (remaining.hasRemaining()) {
                channel.write(remaining);
            }
            if (size - syncedSize >= SYNC_INTERVAL_BYTES) {
                channel.force(false);
                syncedSize = size;
            }
        }

        /** Writes the content to disk, and returns its digest and size. */
        public FileReference finish() throws IOException {
            channel.force(true);
            channel.close();
            return FileReference.newBuilder()
                    .setDigest(HexFormat.of().formatHex(hash.digest()))
                    .setSize(size)
                    .build();
        }

        /** @param content the result of {@link #finish} */
        public void commit(FileReference content) throws IOException {
            rename(content);
            DurableFile.syncDirectory(directory);
        }

        /** Like {@link #commit}, for a caller that holds a lock. The caller must sync the directory afterwards. */
        public void rename(FileReference content) throws IOException {
            Files.move(temporary, file(content.getDigest()), StandardCopyOption.ATOMIC_MOVE);
        }

        @Override
        public void close() throws IOException {
            channel.close();
            Files.deleteIfExists(temporary);
        }
    }
}
