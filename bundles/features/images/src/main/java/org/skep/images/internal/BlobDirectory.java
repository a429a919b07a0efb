package org.skep.images.internal;

import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.security.DigestOutputStream;
import java.security.MessageDigest;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.UUID;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;
import org.skep.api.SkepException;
import org.skep.api.file.DurableFile;
import org.skep.api.file.IoReasons;
import org.skep.api.util.Sha256;
import org.skep.files.DigestDirectory;
import org.skep.protocol.file.FileReference;
import org.skep.protocol.image.BlobChunk;
import org.skep.protocol.image.BlobRequest;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The directory of this manager's blobs. Each file is named by its digest. A file's modification time is the start of
 * its grace period, so that the grace period survives a restart. Thread-safe.
 */
final class BlobDirectory {

    /** How long a blob is kept before a manifest must refer to the blob. */
    static final Duration GRACE_PERIOD = Duration.ofHours(1);

    private static final Logger LOG = LoggerFactory.getLogger(BlobDirectory.class);
    private static final String DIGEST_PREFIX = "sha256:";

    private static final int COPY_BUFFER_BYTES = 64 << 10;

    private final Path directory;
    private final DigestDirectory stored;
    private final InstantSource clock;
    private final LongSupplier freeBytes;

    /** The blobs of the manifests that are being replicated and committed, by push ID. */
    private final Map<String, Hold> holds = new HashMap<>();

    /** The blobs that a client has uploaded or found, and whose manifest has not arrived yet. */
    private final Set<String> claimed = new HashSet<>();

    private long usedBytes;
    private int openUploads;
    private Runnable useListener = () -> {};
    private boolean closed;

    private record Hold(Set<String> digests, Instant until) {}

    /** @param freeBytes supplies the free space of the directory's file system */
    BlobDirectory(Path directory, InstantSource clock, LongSupplier freeBytes) {
        this.directory = directory;
        this.clock = clock;
        this.freeBytes = freeBytes;
        try {
            stored = new DigestDirectory(directory);
            for (Path file : files()) {
                usedBytes += Files.size(file);
            }
        } catch (IOException e) {
            throw failed(e);
        }
    }

    private List<Path> files() throws IOException {
        return stored.digests().stream().map(directory::resolve).toList();
    }

    private Path file(String digest) {
        return directory.resolve(hex(digest));
    }

    static String hex(String digest) {
        return RegistryErrors.checkDigest(digest).substring(DIGEST_PREFIX.length());
    }

    private SkepException failed(IOException e) {
        return SkepException.resource(
                "IMAGE_STORE_FAILED", "a manager cannot access " + directory + ": " + IoReasons.of(e), "", e);
    }

    /** Returns empty if this manager does not have the blob. */
    OptionalLong size(String digest) {
        try {
            return OptionalLong.of(Files.size(file(digest)));
        } catch (NoSuchFileException e) {
            return OptionalLong.empty();
        } catch (IOException e) {
            throw failed(e);
        }
    }

    /** Reads a part of a blob. The result is shorter than {@code length} only at the end of the blob. */
    BlobChunk read(String digest, long offset, int length) {
        try {
            return BlobChunk.newBuilder()
                    .setData(stored.read(hex(digest), offset, length))
                    .setBlobSize(Files.size(file(digest)))
                    .build();
        } catch (NoSuchFileException e) {
            throw RegistryErrors.blobUnknown(digest);
        } catch (IOException e) {
            throw failed(e);
        }
    }

    BlobChunk read(BlobRequest request) {
        if (request.getVerify()) {
            verify(request.getDigest());
        }
        return read(request.getDigest(), request.getOffset(), request.getLength());
    }

    /** Copies a part of a blob. If that part is the whole blob and the blob is damaged, deletes the blob and fails. */
    void copy(String digest, long offset, long length, OutputStream target) throws IOException {
        if (offset > 0 || !size(digest).equals(OptionalLong.of(length))) {
            copyRange(digest, offset, length, target);
        } else if (!copyAndVerify(digest, length, target)) {
            throw new IOException("the blob " + digest + " is damaged");
        }
    }

    /**
     * Deletes a blob if it is damaged.
     *
     * @return whether this manager has an intact copy
     */
    boolean verify(String digest) {
        OptionalLong size = size(digest);
        try {
            return size.isPresent() && copyAndVerify(digest, size.getAsLong(), OutputStream.nullOutputStream());
        } catch (IOException e) {
            throw failed(e);
        }
    }

    private boolean copyAndVerify(String digest, long size, OutputStream target) throws IOException {
        MessageDigest hash = Sha256.newDigest();
        copyRange(digest, 0, size, new DigestOutputStream(target, hash));
        boolean intact = Blob.of(hash, size).digest().equals(digest);
        if (!intact) {
            deleteDamaged(digest, size);
        }
        return intact;
    }

    private synchronized void deleteDamaged(String digest, long size) throws IOException {
        if (Files.deleteIfExists(file(digest))) {
            LOG.warn("Deleted the damaged image blob {}", file(digest));
            usedBytes -= size;
            claimed.remove(digest);
        }
    }

    private void copyRange(String digest, long offset, long length, OutputStream target) throws IOException {
        try (InputStream in = Files.newInputStream(file(digest))) {
            in.skipNBytes(offset);
            byte[] buffer = new byte[COPY_BUFFER_BYTES];
            long remaining = length;
            while (remaining > 0) {
                int count = in.read(buffer, 0, (int) Math.min(buffer.length, remaining));
                if (count < 0) {
                    throw new EOFException("the blob " + digest + " is too short");
                }
                target.write(buffer, 0, count);
                remaining -= count;
            }
        }
    }

    /**
     * Restarts a blob's grace period.
     *
     * @return whether this manager has the blob
     */
    synchronized boolean touch(String digest) {
        try {
            Files.setLastModifiedTime(file(digest), FileTime.from(clock.instant()));
            return true;
        } catch (NoSuchFileException e) {
            return false;
        } catch (IOException e) {
            throw failed(e);
        }
    }

    /**
     * Keeps a blob for a client's push during a whole grace period, even if an earlier image with the blob is removed.
     *
     * @return whether this manager has the blob
     */
    synchronized boolean claim(String digest) {
        boolean present = touch(digest);
        if (present) {
            claimed.add(digest);
        }
        return present;
    }

    /** Keeps blobs until {@link #markCommitted} finds the push, or the grace period ends. */
    synchronized void hold(String pushId, Collection<Blob> blobs) {
        Set<String> digests = blobs.stream().map(Blob::digest).collect(Collectors.toSet());
        useListener.run();
        claimed.removeAll(digests);
        holds.put(pushId, new Hold(digests, clock.instant().plus(GRACE_PERIOD)));
    }

    /** Ends the holds and grace periods of committed manifests, so that removing an image frees space immediately. */
    synchronized void markCommitted(Collection<StoredManifest> manifests) {
        manifests.forEach(manifest -> holds.remove(manifest.pushId()));
        holds.values().removeIf(hold -> !hold.until().isAfter(clock.instant()));
        Set<String> referenced = digests(manifests);
        try {
            for (Path file : files()) {
                String digest = digest(file);
                if (!referenced.contains(digest)) {
                    continue;
                }
                if (!isInGracePeriod(file)) {
                    claimed.remove(digest);
                } else if (!claimed.contains(digest)) {
                    Files.setLastModifiedTime(file, FileTime.from(Instant.EPOCH));
                }
            }
        } catch (IOException e) {
            throw failed(e);
        }
    }

    /** Whether {@link #deleteUnused} would delete a blob. */
    synchronized boolean hasUnused(Collection<StoredManifest> manifests) {
        try {
            return !unusedFiles(manifests).isEmpty();
        } catch (IOException e) {
            throw failed(e);
        }
    }

    /** Deletes the blobs that are not in these manifests, not held, and not in their grace period. */
    synchronized void deleteUnused(Collection<StoredManifest> manifests) {
        try {
            for (Path file : unusedFiles(manifests)) {
                long size = Files.size(file);
                Files.delete(file);
                usedBytes -= size;
                claimed.remove(digest(file));
            }
        } catch (IOException e) {
            throw failed(e);
        }
    }

    private List<Path> unusedFiles(Collection<StoredManifest> manifests) throws IOException {
        Set<String> kept = digests(manifests);
        holds.values().forEach(hold -> kept.addAll(hold.digests()));
        List<Path> unused = new ArrayList<>();
        for (Path file : files()) {
            if (!kept.contains(digest(file)) && !isInGracePeriod(file)) {
                unused.add(file);
            }
        }
        return unused;
    }

    private static Set<String> digests(Collection<StoredManifest> manifests) {
        return manifests.stream()
                .flatMap(manifest -> manifest.allBlobs().stream())
                .map(Blob::digest)
                .collect(Collectors.toCollection(HashSet::new));
    }

    private static String digest(Path file) {
        return DIGEST_PREFIX + file.getFileName();
    }

    private boolean isInGracePeriod(Path file) throws IOException {
        return Files.getLastModifiedTime(file).toInstant().plus(GRACE_PERIOD).isAfter(clock.instant());
    }

    /** Makes running and later uploads fail, so that no blob is added after this node has stopped being a manager. */
    synchronized void close() {
        closed = true;
    }

    private synchronized void requireOpen() {
        if (closed) {
            throw RegistryErrors.notAManager();
        }
    }

    synchronized Upload startUpload(StorageLimits limits) {
        requireOpen();
        try {
            Upload upload = new Upload(stored.create("upload-" + UUID.randomUUID()), limits);
            openUploads++;
            useListener.run();
            return upload;
        } catch (IOException e) {
            throw failed(e);
        }
    }

    private synchronized void endUpload() {
        openUploads--;
    }

    /** Sets the listener for the start of each upload and hold. The listener must not block. */
    synchronized void onUse(Runnable listener) {
        useListener = listener;
    }

    /** Returns whether there is no blob, upload or hold. */
    synchronized boolean isEmpty() {
        try {
            return openUploads == 0 && holds.isEmpty() && files().isEmpty();
        } catch (IOException e) {
            throw failed(e);
        }
    }

    synchronized void requireSpace(long bytes, StorageLimits limits) {
        limits.check(usedBytes + bytes, freeBytes.getAsLong() - bytes);
    }

    private synchronized void allocate(long bytes, StorageLimits limits) {
        requireOpen();
        requireSpace(bytes, limits);
        usedBytes += bytes;
    }

    private synchronized void release(long bytes) {
        usedBytes -= bytes;
    }

    private synchronized void add(DigestDirectory.NewFile file, FileReference content) throws IOException {
        requireOpen();
        String digest = DIGEST_PREFIX + content.getDigest();
        long replacedBytes = size(digest).orElse(0);
        file.rename(content);
        touch(digest);
        usedBytes -= replacedBytes;
    }

    /**
     * A blob that is being written. Closing the upload discards the blob unless it was committed. A failed write throws
     * {@link SkepException}, so that callers can distinguish it from a failure of their input.
     */
    final class Upload extends OutputStream {

        private final DigestDirectory.NewFile file;
        private final StorageLimits limits;
        private long size;
        private boolean ended;

        private Upload(DigestDirectory.NewFile file, StorageLimits limits) {
            this.file = file;
            this.limits = limits;
        }

        synchronized long size() {
            return size;
        }

        /** Writes the rest of a stream. */
        void append(InputStream content) throws IOException {
            byte[] buffer = new byte[COPY_BUFFER_BYTES];
            int count;
            do {
                count = content.readNBytes(buffer, 0, buffer.length);
                write(buffer, 0, count);
            } while (count == buffer.length);
        }

        @Override
        public void write(int value) {
            write(new byte[] {(byte) value}, 0, 1);
        }

        @Override
        public synchronized void write(byte[] data, int offset, int length) {
            if (ended) {
                throw failed(new IOException("the upload was cancelled"));
            }
            allocate(length, limits);
            size += length;
            try {
                file.write(data, offset, length);
            } catch (IOException e) {
                throw failed(e);
            }
        }

        /** Stores the blob durably, and starts its grace period. */
        synchronized Blob commit(Optional<String> expectedDigest) {
            try {
                FileReference content = file.finish();
                Blob blob = new Blob(DIGEST_PREFIX + content.getDigest(), content.getSize());
                if (expectedDigest.isPresent() && !expectedDigest.get().equals(blob.digest())) {
                    throw RegistryErrors.digestMismatch(expectedDigest.get(), blob.digest());
                }
                add(file, content);
                ended = true;
                endUpload();
                DurableFile.syncDirectory(directory);
                return blob;
            } catch (IOException e) {
                throw failed(e);
            }
        }

        @Override
        public synchronized void close() {
            if (ended) {
                return;
            }
            ended = true;
            endUpload();
            try {
                file.close();
            } catch (IOException e) {
                throw failed(e);
            }
            release(size);
        }
    }
}
