package org.skep.files.internal;

import com.google.protobuf.ByteString;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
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
import org.skep.api.ErrorCodes;
import org.skep.api.SkepException;
import org.skep.api.file.IoReasons;
import org.skep.files.DigestDirectory;
import org.skep.protocol.file.FileReference;
import org.skep.protocol.file.FileRequest;
import org.skep.rpc.ChunkReader;
import org.skep.rpc.Download;

/** The directory of this manager's artifacts. Each file is named by its digest. Thread-safe. */
final class ArtifactDirectory {

    /** How long a new file is kept before the cluster state must reference it. */
    static final Duration GRACE_PERIOD = Duration.ofMinutes(10);

    private final Path directory;
    private final DigestDirectory stored;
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
            stored = new DigestDirectory(directory);
            foundAtStart.addAll(stored.digests());
        } catch (IOException e) {
            throw unwritable(e);
        }
        foundAtStart.forEach(digest -> pin(digest, clock.instant().plus(GRACE_PERIOD)));
    }

    private SkepException unwritable(IOException e) {
        return SkepException.resource(
                "FILE_NOT_SAVED", "cannot write to " + directory + ": " + IoReasons.of(e), "nothing has changed", e);
    }

    boolean has(String digest) {
        try {
            return Files.exists(stored.file(digest));
        } catch (NoSuchFileException e) {
            throw missing(digest);
        }
    }

    /** Stores a new file, which is not referenced yet. */
    FileReference put(InputStream content) {
        try (DigestDirectory.NewFile file = stored.create(UUID.randomUUID().toString())) {
            content.transferTo(file);
            FileReference reference = file.finish();
            pin(reference.getDigest(), clock.instant().plus(GRACE_PERIOD));
            file.commit(reference);
            return reference;
        } catch (IOException e) {
            throw unwritable(e);
        }
    }

    private synchronized void pin(String name, Instant until) {
        pinnedUntil.put(name, until);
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
                try (DigestDirectory.NewFile file = stored.create(reference.getDigest())) {
                    new Download(reference, source).writeTo(file);
                    file.commit(file.finish());
                }
            }
        } catch (IOException e) {
            throw unwritable(e);
        } finally {
            transferLock.unlock();
        }
    }

    ByteString read(FileRequest request) {
        try {
            return stored.read(request.getDigest(), request.getOffset(), ChunkReader.CHUNK_BYTES);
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
        try {
            for (String digest : stored.digests()) {
                if (!referenced.contains(digest) && !pinnedUntil.containsKey(digest)) {
                    Files.delete(stored.file(digest));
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

    private static SkepException missing(String digest) {
        return SkepException.state(
                ErrorCodes.FILE_MISSING,
                "the manager does not have the file " + digest.replaceAll("[^0-9A-Za-z]", "?"),
                "");
    }
}
