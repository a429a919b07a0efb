package org.skep.control.testing;

import java.util.ArrayList;
import java.util.List;
import org.skep.protocol.Cluster;
import org.skep.protocol.Node;
import org.skep.protocol.control.ControlGrpc;
import org.skep.protocol.control.ObjectList;
import org.skep.protocol.control.StackChangeList;
import org.skep.protocol.stack.StackChange;
import org.skep.protocol.store.ObjectChange;

/** Backups of a swarm with one node. */
public final class FakeBackups {

    /** The changes that every restore reports. */
    public final List<StackChange> changes = new ArrayList<>();

    /** Whether a restore was applied. */
    public boolean restored;

    FakeBackups(FakeLeader leader) {
        leader.on(
                ControlGrpc.getListObjectsMethod(),
                request -> ObjectList.newBuilder()
                        .addObjects(ObjectChange.newBuilder()
                                .setCluster(Cluster.newBuilder().setId("cluster1")))
                        .addObjects(ObjectChange.newBuilder()
                                .setNode(Node.newBuilder().setId(Fakes.NODE)))
                        .build());
        leader.on(ControlGrpc.getRestoreObjectsMethod(), request -> {
            restored |= !request.getDryRun();
            return StackChangeList.newBuilder().addAllChanges(changes).build();
        });
    }
}
