package org.skep.raft.internal;

import java.io.IOException;
import java.time.Instant;
import java.util.List;
import java.util.UUID;
import org.skep.daemon.ManagerStart;
import org.skep.raft.core.RaftConfiguration;
import org.skep.raft.log.EntryLog;
import org.skep.raft.log.LogRecord;
import org.skep.store.generation.Generation;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Prepares the log before Raft starts, for a new swarm, a forced new cluster, or a join or restart. */
final class RaftBootstrap {

    private static final Logger LOG = LoggerFactory.getLogger(RaftBootstrap.class);

    private RaftBootstrap() {}

    static void prepare(EntryLog log, ManagerStart start, String nodeId) throws IOException {
        switch (start) {
            // The mode of "swarm init": this manager creates a new swarm.
            case FOUND -> {
                if (log.lastIndex() == 0 && log.isComplete()) {
                    initializeCluster(log, nodeId, UUID.randomUUID().toString());
                }
            }
            case FORCE_NEW_CLUSTER -> {
                if (log.lastIndex() == 0) {
                    throw new IOException("the log is empty: run 'swarm init --force-new-cluster' on another manager");
                }
                LOG.warn("Forcing a new cluster: this manager continues as the only voter, with its current state");
                Generation forced = Generation.parse(
                                DiskRaftStorage.lastConfiguration(log).generation())
                        .force(Instant.now(), UUID.randomUUID().toString());
                initializeCluster(log, nodeId, forced.text());
                if (!log.isComplete()) {
                    log.complete(log.highWaterMark());
                }
            }
            // A join, or a restart.
            default -> {
                if (log.lastIndex() == 0 && log.isComplete()) {
                    // Mark an empty log as incomplete: the log may be new, but may also have lost acknowledged entries.
                    log.markIncomplete();
                }
                LOG.debug("The log ends with entry {}", log.lastIndex());
            }
        }
    }

    /** Appends a configuration with this manager as the only voter, in a new term and generation. */
    private static void initializeCluster(EntryLog log, String nodeId, String generation) throws IOException {
        RaftConfiguration configuration = new RaftConfiguration(generation, List.of(nodeId));
        long term = log.currentTerm() + 1;
        log.vote(term, new byte[0]);
        log.append(List.of(new LogRecord(term, true, EntryEncoding.data(configuration))));
    }
}
