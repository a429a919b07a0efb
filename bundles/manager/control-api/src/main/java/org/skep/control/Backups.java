package org.skep.control;

import io.grpc.stub.BlockingClientCall;
import java.time.InstantSource;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import org.skep.api.ErrorCodes;
import org.skep.api.SkepException;
import org.skep.backup.file.Backup;
import org.skep.protocol.control.ListRequest;
import org.skep.protocol.control.RestoreObjectsRequest;
import org.skep.protocol.control.StackChangeList;
import org.skep.protocol.revision.Requester;
import org.skep.protocol.stack.StackChange;
import org.skep.protocol.store.ObjectChange;
import org.skep.protocol.store.ObjectChange.ObjectCase;
import org.skep.store.inventory.Inventory;

/** Creates and restores backups of the swarm. */
public record Backups(LeaderStub api, InstantSource clock) {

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

    /**
     * Takes a snapshot of the swarm's state, including its secrets and the CA's private key.
     *
     * @param host the host name of this node
     * @param version the Skep version of this node
     */
    public Backup take(String host, String version) {
        Backup backup = Backup.of(
                clock.instant(),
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

    /**
     * Atomically restores the services, networks, volumes, secrets and configs of a backup of this swarm. Objects are
     * matched by name. Objects that were created after the backup are kept.
     *
     * @param dryRun true to report the changes without making them
     * @throws SkepException {@code OTHER_SWARM} if the backup is from a different swarm, or the error of
     *     an object that cannot be restored
     */
    public List<StackChange> restore(Backup backup, boolean dryRun, Requester by) {
        return restoreStack("", backup, dryRun, by);
    }

    /**
     * Like {@link #restore}, for one stack. Also removes the stack's newer services, and makes each volume that has a
     * pending restore in the backup wait for that restore.
     */
    public List<StackChange> restoreStack(String stack, Backup backup, boolean dryRun, Requester by) {
        RestoreObjectsRequest request = RestoreObjectsRequest.newBuilder()
                .setClusterId(backup.cluster().getId())
                .addAllObjects(Inventory.of(backup.objects())
                        .filter(Backups::isUserObject)
                        .toList())
                .setStack(stack)
                .setDryRun(dryRun)
                .setBy(by)
                .build();
        return api.list(
                request.getSerializedSize() > MAX_MESSAGE_BYTES
                        ? sendInParts(request)
                        : leader -> leader.restoreObjects(request),
                StackChangeList::getChangesList);
    }

    private static LeaderStub.LeaderCall<BlockingClientCall<?, StackChangeList>> sendInParts(
            RestoreObjectsRequest request) {
        return leader -> {
            BlockingClientCall<RestoreObjectsRequest, StackChangeList> call = leader.restoreObjectsInParts();
            call.write(request.toBuilder().clearObjects().build());
            for (ObjectChange object : request.getObjectsList()) {
                call.write(RestoreObjectsRequest.newBuilder().addObjects(object).build());
            }
            call.halfClose();
            return call;
        };
    }

    private static boolean isUserObject(ObjectChange object) {
        return USER_OBJECT_KINDS.contains(object.getObjectCase())
                && (!object.hasRevision() || object.getRevision().hasStack());
    }
}
