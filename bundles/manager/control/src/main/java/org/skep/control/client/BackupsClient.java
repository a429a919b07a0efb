package org.skep.control.client;

import java.time.Instant;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.function.Supplier;
import org.skep.api.ErrorCodes;
import org.skep.api.SkepException;
import org.skep.control.Backups;
import org.skep.control.Clusters;
import org.skep.control.LeaderStub;
import org.skep.protocol.control.ListRequest;
import org.skep.protocol.control.RestoreObjectsRequest;
import org.skep.protocol.control.StackChangeList;
import org.skep.protocol.revision.Requester;
import org.skep.protocol.stack.StackChange;
import org.skep.protocol.store.ObjectChange;
import org.skep.protocol.store.ObjectChange.ObjectCase;
import org.skep.store.backup.Backup;
import org.skep.store.backup.Inventory;

/** Implements {@link Backups} with calls to the leader. */
record BackupsClient(LeaderStub api, Supplier<String> localNodeId) implements Backups {

    /** The largest gRPC message that other managers accept. */
    private static final int MAX_MESSAGE_BYTES = 4_000_000;

    private static final Set<ObjectCase> USER_OBJECT_KINDS = EnumSet.of(
            ObjectCase.SERVICE,
            ObjectCase.NETWORK,
            ObjectCase.VOLUME,
            ObjectCase.SECRET,
            ObjectCase.CONFIG,
            ObjectCase.REVISION,
            ObjectCase.PLUGIN_RESOURCE);

    @Override
    public Backup take(String host, String version) {
        Backup backup = Backup.of(
                Instant.now(),
                host,
                version,
                api.list(
                        leader -> leader.listObjects(ListRequest.getDefaultInstance()),
                        part -> part.getObjectsList().stream()
                                .map(Inventory::compact)
                                .toList()));
        if (backup.objects().cluster().isEmpty()) {
            throw SkepException.state(ErrorCodes.NO_LEADER, "the swarm is still starting", "try again in a moment");
        }
        return backup;
    }

    @Override
    public List<StackChange> restore(Backup backup, boolean dryRun, Requester by) {
        return restoreStack("", backup, dryRun, by);
    }

    @Override
    public List<StackChange> restoreStack(String stack, Backup backup, boolean dryRun, Requester by) {
        RestoreObjectsRequest request = RestoreObjectsRequest.newBuilder()
                .setClusterId(backup.cluster().getId())
                .addAllObjects(Inventory.of(backup.objects())
                        .filter(BackupsClient::isUserObject)
                        .toList())
                .setStack(stack)
                .setDryRun(dryRun)
                .setBy(by)
                .build();
        if (request.getSerializedSize() > MAX_MESSAGE_BYTES) {
            requireLocalLeader(request.getSerializedSize());
        }
        return api.list(leader -> leader.restoreObjects(request), StackChangeList::getChangesList);
    }

    private static boolean isUserObject(ObjectChange object) {
        return USER_OBJECT_KINDS.contains(object.getObjectCase())
                && (!object.hasRevision() || object.getRevision().hasStack());
    }

    /** Fails unless this node is the leader. A call to the local leader has no message size limit. */
    private void requireLocalLeader(int size) {
        String leader = new Clusters(api).managers().getLeader();
        if (!leader.equals(localNodeId.get())) {
            throw SkepException.state(
                    "TOO_LARGE",
                    "the backup has " + size
                            + " bytes of services, secrets and configs, too many to send to the leader",
                    "run it on the leader, node " + leader);
        }
    }
}
