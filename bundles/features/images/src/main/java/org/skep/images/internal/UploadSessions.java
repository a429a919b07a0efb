package org.skep.images.internal;

import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.skep.api.SkepException;

/** The blob uploads that wait for their client's next request. Thread-safe. */
final class UploadSessions implements AutoCloseable {

    private static final Duration IDLE_TIMEOUT = Duration.ofMinutes(10);

    private final InstantSource clock;
    private final Map<String, Idle> idleById = new HashMap<>();
    private boolean closed;

    private record Idle(BlobDirectory.Upload upload, Instant since) {}

    UploadSessions(InstantSource clock) {
        this.clock = clock;
    }

    /** Keeps an upload until its next request. */
    synchronized void suspend(String id, BlobDirectory.Upload upload) {
        if (closed) {
            upload.close();
        } else {
            idleById.put(id, new Idle(upload, clock.instant()));
        }
    }

    /** Removes an upload from the sessions, so that only one request writes to it. The caller suspends or closes it. */
    synchronized BlobDirectory.Upload resume(String id) {
        Idle idle = idleById.remove(id);
        if (idle == null) {
            throw SkepException.user(
                    RegistryErrors.BLOB_UPLOAD_UNKNOWN,
                    "no such upload: " + RegistryErrors.quote(id),
                    "start the upload again");
        }
        return idle.upload();
    }

    synchronized void discardIdle() {
        Instant cutoff = clock.instant().minus(IDLE_TIMEOUT);
        for (String id : List.copyOf(idleById.keySet())) {
            if (idleById.get(id).since().isBefore(cutoff)) {
                resume(id).close();
            }
        }
    }

    @Override
    public synchronized void close() {
        closed = true;
        List.copyOf(idleById.keySet()).forEach(id -> resume(id).close());
    }
}
