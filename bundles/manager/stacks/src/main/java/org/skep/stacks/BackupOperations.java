package org.skep.stacks;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.skep.api.SkepException;
import org.skep.api.swarm.RestoreOptOut;
import org.skep.control.server.ControlMethods;
import org.skep.control.server.ManagerStore;
import org.skep.control.server.MethodBindings;
import org.skep.protocol.Cluster;
import org.skep.protocol.Names;
import org.skep.protocol.Volume;
import org.skep.protocol.control.ControlGrpc;
import org.skep.protocol.control.ObjectList;
import org.skep.protocol.control.RestoreObjectsRequest;
import org.skep.protocol.extension.PluginResource;
import org.skep.protocol.extension.PluginResources;
import org.skep.protocol.revision.Revision;
import org.skep.protocol.revision.StackRelease;
import org.skep.protocol.stack.StackChange;
import org.skep.rules.Revisions;
import org.skep.rules.SpecsInUse;
import org.skep.rules.volume.SourceRecords;
import org.skep.rules.volume.UnverifiedVolumes;
import org.skep.rules.volume.VolumeLease;
import org.skep.store.Transaction;
import org.skep.store.View;
import org.skep.store.inventory.Inventory;

/** Exports the cluster state for backups and restores objects from a backup. */
@Component
public final class BackupOperations implements ControlMethods {

    private final ManagerStore store;
    private final StackOperations stacks;

    @Activate
    public BackupOperations(@Reference ManagerStore store, @Reference StackOperations stacks) {
        this.store = store;
        this.stacks = stacks;
    }

    @Override
    public void register(MethodBindings api) {
        api.addList(
                ControlGrpc.getListObjectsMethod(),
                request -> Inventory.of(store.view()).toList(),
                part -> ObjectList.newBuilder().addAllObjects(part).build());
        api.addList(ControlGrpc.getRestoreObjectsMethod(), this::restore, StackOperations::toChunk);
        api.addClientStream(ControlGrpc.getRestoreObjectsInPartsMethod(), parts -> {
            RestoreObjectsRequest.Builder request = RestoreObjectsRequest.newBuilder();
            parts.forEach(request::mergeFrom);
            return StackOperations.toChunk(restore(request.build()));
        });
    }

    /** Restores the objects that users created. They are validated like new objects. */
    public List<StackChange> restore(RestoreObjectsRequest request) {
        String clusterId = store.view().cluster().map(Cluster::getId).orElse("");
        if (!clusterId.equals(request.getClusterId())) {
            throw SkepException.user(
                    "OTHER_SWARM",
                    "the backup belongs to another swarm",
                    "restore it on a node that is not in a swarm; that node becomes the first manager");
        }
        View backup = Inventory.view(request.getObjectsList());
        String stack = request.getStack();
        return stacks.restore(new StackMembers(stack, backup), request.getBy(), request.getDryRun(), tx -> {
            if (stack.equals(StackMembers.ANY_STACK)) {
                missingStackRevisions(tx, backup).forEach(tx::create);
                backup.volumes().all().forEach(volume -> restoreLocations(tx, volume));
            }
            return restoreResources(tx, backup);
        });
    }

    /** Without a location, a task would start on an empty volume if the node with the data cannot be searched. */
    private static void restoreLocations(Transaction tx, Volume saved) {
        if (saved.hasHostPath() && tx.volumes().get(saved.getId()).isEmpty()) {
            SourceRecords.store(tx, saved);
        }
        tx.volumes()
                .named(Names.of(saved))
                .filter(volume -> volume.getLocationsCount() == 0 && saved.getLocationsCount() > 0)
                .filter(volume -> VolumeLease.isIdle(volume) && !volume.hasPendingRestore())
                .ifPresent(volume -> tx.update(UnverifiedVolumes.mark(volume.toBuilder()
                        .addAllLocations(saved.getLocationsList())
                        .build())));
    }

    /** Creates only missing resources, because an older value could make a plug-in repeat an action. */
    private static List<StackChange> restoreResources(Transaction tx, View backup) {
        Set<String> optedOut = tx.pluginResources().all().stream()
                .filter(resource -> resource.getKind().equals(RestoreOptOut.TYPE.kind()))
                .map(PluginResource::getOwner)
                .collect(Collectors.toSet());
        List<StackChange> changes = new ArrayList<>();
        for (PluginResource resource : backup.pluginResources().all()) {
            if (!PluginResources.isEvents(resource)
                    && (PluginResources.isReserved(resource) || !optedOut.contains(resource.getOwner()))
                    && tx.pluginResources().get(resource.getId()).isEmpty()) {
                tx.create(resource);
                changes.add(StackChange.newBuilder()
                        .setAction(StackChange.Action.CREATE)
                        .setNoun("plugin resource")
                        .setName(resource.getId())
                        .build());
            }
        }
        return changes;
    }

    /** Returns the backup's revisions of the stacks that have no revisions in the current state. */
    private static List<Revision> missingStackRevisions(View current, View backup) {
        return backup.revisions().all().stream()
                .filter(Revision::hasStack)
                .filter(revision -> Revisions.of(current, historyId(revision)).isEmpty())
                .map(Revisions::restored)
                .map(revision -> withoutUnfinishedRelease(revision, backup))
                .toList();
    }

    /** The restored services have the specifications of their old tasks, so the release must not succeed. */
    private static Revision withoutUnfinishedRelease(Revision revision, View backup) {
        boolean unfinished = revision.getRelease().getResult() == StackRelease.Result.IN_PROGRESS
                && revision.getRelease().getChangedServicesList().stream()
                        .flatMap(name -> backup.services().named(name).stream())
                        .anyMatch(SpecsInUse::isUnfinished);
        Revision.Builder ended = revision.toBuilder();
        if (unfinished) {
            ended.getReleaseBuilder()
                    .setResult(StackRelease.Result.FAILED)
                    .setReason("the release had not finished in the restored backup");
        }
        return ended.build();
    }

    private static String historyId(Revision revision) {
        return revision.getId().substring(0, revision.getId().lastIndexOf('.'));
    }
}
