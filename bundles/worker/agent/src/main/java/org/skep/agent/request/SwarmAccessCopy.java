package org.skep.agent.request;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Optional;
import org.skep.api.SkepException;
import org.skep.api.file.DurableFile;
import org.skep.api.file.IoReasons;
import org.skep.daemon.ApiCertificates;
import org.skep.protocol.AccessFiles;
import org.skep.protocol.access.AccessAnswer;
import org.skep.protocol.access.NodeAccess;
import org.skep.protocol.access.SwarmAccess;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Keeps this node's on-disk copy of the swarm's users and access settings up to date. */
public final class SwarmAccessCopy {

    private static final Logger LOG = LoggerFactory.getLogger(SwarmAccessCopy.class);

    private final AccessFiles files;

    private Optional<ApiCertificates> certificates = Optional.empty();
    private NodeAccess newestReceived = NodeAccess.getDefaultInstance();
    private boolean closed;

    public SwarmAccessCopy(Path stateDir) {
        files = new AccessFiles(stateDir);
    }

    public synchronized void setCertificates(Optional<ApiCertificates> value) {
        certificates = value;
        if (value.isPresent() && newestReceived.hasAccess()) {
            store(newestReceived);
        }
    }

    /**
     * Replaces the copy regardless of its version. Used for the first message of a session. That message may have a
     * lower version than the copy, because a swarm that was restored from a backup has a new Raft log.
     */
    public synchronized void replace(NodeAccess received) {
        newestReceived = received;
        store(received);
    }

    /**
     * Stores the received users unless a newer version has already arrived. Updates arrive both with the assignments
     * and as node requests, in any order.
     */
    public synchronized AccessAnswer update(NodeAccess received) {
        if (received.getVersion() >= newestReceived.getVersion()) {
            newestReceived = received;
        }
        return store(newestReceived);
    }

    /**
     * Stops further writes, so that a request in progress does not recreate the copy after the node has left its swarm.
     */
    public synchronized void close() {
        closed = true;
    }

    private AccessAnswer store(NodeAccess received) {
        AccessAnswer.Builder response = AccessAnswer.newBuilder();
        if (closed) {
            return response.setProblem("the node is stopping").build();
        }
        SwarmAccess access = received.getAccess();
        try {
            // The private key of the CA for user certificates is never written to disk.
            write(received.toBuilder()
                    .clearVersion()
                    .setAccess(access.toBuilder().clearCaKey())
                    .build());
            if (!access.getCaKey().isEmpty()) {
                certificates.ifPresent(present -> present.trustSwarm(
                        access.getCaCert().toByteArray(), access.getCaKey().toByteArray()));
            }
            response.addAllLocalUsers(files.localUsers());
        } catch (IOException e) {
            response.setProblem(files.swarmFile() + ": " + IoReasons.of(e));
        } catch (SkepException e) {
            response.setProblem(e.getMessage());
        }
        if (!response.getProblem().isEmpty()) {
            LOG.error("cannot store the users of the swarm: {}", response.getProblem());
        }
        return response.build();
    }

    /** Writes the copy if it changed, or deletes the file if there are no users and no restrictions to store. */
    private void write(NodeAccess copy) throws IOException {
        Path file = files.swarmFile();
        byte[] content = copy.toByteArray();
        if (copy.getAccess().getUsersCount()
                                + copy.getAccess().getLimitedUsersCount()
                                + copy.getAccess().getRevokedKeysCount()
                        == 0
                && !copy.getRestrictOperators()) {
            if (Files.exists(file)) {
                DurableFile.delete(file);
            }
        } else if (!Files.exists(file) || !Arrays.equals(Files.readAllBytes(file), content)) {
            DurableFile.write(file, content);
        }
    }
}
