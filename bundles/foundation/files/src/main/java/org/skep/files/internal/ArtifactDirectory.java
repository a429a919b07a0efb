package org.skep.files.internal;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;
import java.util.regex.Pattern;
import org.skep.api.ErrorCodes;
import org.skep.api.SkepException;
import org.skep.api.file.DurableFile;
import org.skep.api.file.IoReasons;
import org.skep.protocol.file.FileReference;
import org.skep.protocol.file.FileRequest;
import org.skep.rpc.Download;

/** The directory of this manager's artifacts. Each file is named by its digest. Thread-safe. */
final class ArtifactDirectory {

    private static final Pattern DIGEST = Pattern.compile("[0-9a-f]{64}");

    /**
     * A chunk fits in a pooled network buffer, and in the survivor space of a small heap. Chunks of 1 MiB would make the
     * downloading node run a full garbage collection every 15 MB.
     */
    private static final int CHUNK_BYTES = 240 << 10;

    /** How long a new file is kept before the cluster state must reference it. */
    static final Duration GRACE_PERIOD = Duration.ofMinutes(10);

    private final Path directory;
    private final InstantSource clock;

    /** The end of the grace period of each pinned file. A pinned file is kept even if it is not referenced. */
    private final Map<String, Instant> pinnedUntil = new HashMap<>();

    /**
     * The files that existed at startup. These files stay pinned for the whole grace period even if referenced, because
     * Raft may replay a state from before the files were added.
     */
    private final Set<String> foundAtStart = new HashSet<>();

    /** Held during a download. Only other downloads wait for this lock. */
    private final Lock transferLock = new ReentrantLock();

    ArtifactDirectory(Path directory, InstantSource clock) {
        this.directory = directory;
        this.clock = clock;
        try {
            Files.createDirectories(
                    directory, PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------")));
            try (DirectoryStream<Path> files = Files.newDirectoryStream(directory)) {
                files.forEach(file -> foundAtStart.add(digest(file)));
            }
        } catch (IOException e) {
            throw unwritable(e);
        }
        foundAtStart.forEach(digest -> pin(digest, clock.instant().plus(GRACE_PERIOD)));
    }

    /** Returns the file name without the extension that an incomplete download has. */
    private static String digest(Path file) {
        return file.getFileName().toString().replaceFirst("\\..*", "");
    }

    private SkepException unwritable(IOException e) {
        return SkepException.resource(
                "FILE_NOT_SAVED", "cannot write to " + directory + ": " + IoReasons.of(e), "nothing has changed", e);
    }

    boolean has(String digest) {
        return Files.exists(file(digest));
    }

    /** Stores a new file, which is not referenced yet. */
    FileReference put(InputStream content) {
        String tempName = UUID.randomUUID().toString();
        // Pin the temporary file, so that the cleanup does not delete it during the upload.
        pin(tempName, Instant.MAX);
        Path tempFile = directory.resolve(tempName);
        try {
            FileReference reference;
            try (FileChannel channel =
                    FileChannel.open(tempFile, StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE)) {
                reference = Download.copy(content, Channels.newOutputStream(channel));
                channel.force(true);
            }
            pin(reference.getDigest(), clock.instant().plus(GRACE_PERIOD));
            Files.move(tempFile, file(reference.getDigest()), StandardCopyOption.ATOMIC_MOVE);
            DurableFile.syncDirectory(directory);
            return reference;
        } catch (IOException e) {
            throw unwritable(e);
        } finally {
            discard(tempName);
        }
    }

    private synchronized void pin(String name, Instant until) {
        pinnedUntil.put(name, until);
    }

    private synchronized void discard(String name) {
        pinnedUntil.remove(name);
        try {
            Files.deleteIfExists(directory.resolve(name));
        } catch (IOException e) {
            throw unwritable(e);
        }
    }

    /**
     * Downloads a file that another manager is replicating to this manager, and keeps the file for the grace period.
     */
    void pin(FileReference reference, Download.Source source) throws InterruptedException {
        pin(reference.getDigest(), clock.instant().plus(GRACE_PERIOD));
        fetch(reference, source);
    }

    /** Downloads a file unless it already exists. Downloads run one at a time. */
    void fetch(FileReference reference, Download.Source source) throws InterruptedException {
        transferLock.lockInterruptibly();
        try {
            if (!has(reference.getDigest())) {
                new Download(reference, source).into(file(reference.getDigest()));
            }
        } catch (IOException e) {
            throw unwritable(e);
        } finally {
            transferLock.unlock();
        }
    }

    ByteString read(FileRequest request) {
        try (FileChannel file = FileChannel.open(file(request.getDigest()))) {
            long remaining = Math.max(0, file.size() - request.getOffset());
            ByteBuffer chunk = ByteBuffer.allocate((int) Math.min(CHUNK_BYTES, remaining));
            while (chunk.hasRemaining() && file.read(chunk, request.getOffset() + chunk.position()) > 0) {
                // Read until the buffer is full.
            }
            return UnsafeByteOperations.unsafeWrap(chunk.flip());
        } catch (NoSuchFileException e) {
            throw missing(request.getDigest());
        } catch (IOException e) {
            throw SkepException.resource(
                    ErrorCodes.FILE_UNREADABLE,
                    "a manager cannot read " + request.getDigest() + ": " + IoReasons.of(e),
                    "",
                    e);
        }
    }

    /** Deletes the files that are neither referenced nor within their grace period. */
    synchronized void retain(Set<String> referenced) {
        Instant now = clock.instant();
        pinnedUntil.keySet().removeIf(name -> referenced.contains(name) && !foundAtStart.contains(name));
        pinnedUntil.values().removeIf(until -> !until.isAfter(now));
        try (DirectoryStream<Path> files = Files.newDirectoryStream(directory)) {
            for (Path file : files) {
                String digest = digest(file);
                if (!referenced.contains(digest) && !pinnedUntil.containsKey(digest)) {
                    Files.delete(file);
                }
            }
        } catch (IOException e) {
            throw unwritable(e);
        }
    }

    /** Whether any file is within its grace period. */
    synchronized boolean hasPinnedFiles() {
        return !pinnedUntil.isEmpty();
    }

    /** Returns the path of a file. Validates the digest, which comes from another node, to prevent path traversal. */
    private Path file(String digest) {
        if (!DIGEST.matcher(digest).matches()) {
            throw missing(digest.replaceAll("[^0-9A-Za-z]", "?"));
        }
        return directory.resolve(digest);
    }

    private static SkepException missing(String digest) {
        return SkepException.state(ErrorCodes.FILE_MISSING, "the manager does not have the file " + digest, "");
    }
}
