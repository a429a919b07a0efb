package org.skep.shell.commands.testing;

import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import org.skep.control.Backups;
import org.skep.protocol.Cluster;
import org.skep.protocol.Node;
import org.skep.protocol.revision.Requester;
import org.skep.protocol.stack.StackChange;
import org.skep.protocol.store.ObjectChange;
import org.skep.store.backup.Backup;

/** Backups of a swarm with one node. */
public final class FakeBackups implements Backups {

    /** The changes that every restore reports. */
    public final List<StackChange> changes = new ArrayList<>();

    /** Whether a restore was applied. */
    public boolean restored;

    @Override
    public Backup take(String host, String version) {
        return Backup.of(
                Instant.parse("2026-12-23T14:00:00Z"),
                host,
                version,
                List.of(
                        ObjectChange.newBuilder()
                                .setCluster(Cluster.newBuilder().setId("cluster1"))
                                .build(),
                        ObjectChange.newBuilder()
                                .setNode(Node.newBuilder().setId(Fakes.NODE))
                                .build()));
    }

    @Override
    public List<StackChange> restore(Backup backup, boolean dryRun, Requester by) {
        restored |= !dryRun;
        return List.copyOf(changes);
    }

    @Override
    public List<StackChange> restoreStack(String stack, Backup backup, boolean dryRun, Requester by) {
        throw new UnsupportedOperationException();
    }
}
