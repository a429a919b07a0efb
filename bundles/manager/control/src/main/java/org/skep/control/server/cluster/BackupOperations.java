package org.skep.control.server.cluster;

import com.google.protobuf.Message;
import java.time.Clock;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.skep.api.SkepException;
import org.skep.api.network.PredefinedNetworks;
import org.skep.api.swarm.RestoreOptOut;
import org.skep.control.server.ControlMethods;
import org.skep.control.server.FeatureLevelCheck;
import org.skep.control.server.ManagerDriverRegistry;
import org.skep.control.server.ManagerStore;
import org.skep.control.server.MethodBindings;
import org.skep.control.server.content.ContentKind;
import org.skep.control.server.content.ContentReader;
import org.skep.control.server.content.StoredContent;
import org.skep.control.server.network.NetworkOperations;
import org.skep.control.server.network.RoutingMeshValidator;
import org.skep.control.server.service.PlacementStrategyRegistry;
import org.skep.control.server.service.ServiceWriter;
import org.skep.control.server.stack.DryRunAbort;
import org.skep.control.server.stack.StackDeployment;
import org.skep.control.server.stack.StackMembers;
import org.skep.control.server.stack.StackOperations;
import org.skep.control.server.stack.StackRestoreWriter;
import org.skep.control.server.volume.VolumeMountValidator;
import org.skep.control.server.volume.VolumeOperations;
import org.skep.protocol.Cluster;
import org.skep.protocol.Names;
import org.skep.protocol.Network;
import org.skep.protocol.Service;
import org.skep.protocol.ServiceSpec;
import org.skep.protocol.Volume;
import org.skep.protocol.control.ControlGrpc;
import org.skep.protocol.control.ObjectList;
import org.skep.protocol.control.RestoreObjectsRequest;
import org.skep.protocol.extension.PluginResource;
import org.skep.protocol.extension.PluginResources;
import org.skep.protocol.revision.Requester;
import org.skep.protocol.revision.Revision;
import org.skep.protocol.stack.StackChange;
import org.skep.store.Revisions;
import org.skep.store.Transaction;
import org.skep.store.View;
import org.skep.store.backup.Inventory;

/** Exports the cluster state for backups and restores objects from a backup. */
@Component
public final class BackupOperations implements ControlMethods {

    private final ManagerStore store;
    private final NetworkOperations networks;
    private final VolumeOperations volumes;
    private final ServiceWriter serviceWriter;

    @Activate
    public BackupOperations(
            @Reference ManagerStore store,
            @Reference NetworkOperations networks,
            @Reference VolumeOperations volumes,
            @Reference PlacementStrategyRegistry strategies,
            @Reference ManagerDriverRegistry drivers) {
        this.store = store;
        this.networks = networks;
        this.volumes = volumes;
        this.serviceWriter = new ServiceWriter(
                strategies, new RoutingMeshValidator(drivers), new VolumeMountValidator(drivers), Clock.systemUTC());
    }

    @Override
    public void register(MethodBindings api) {
        api.addList(
                ControlGrpc.getListObjectsMethod(),
                request -> Inventory.of(store.view()).toList(),
                part -> ObjectList.newBuilder().addAllObjects(part).build());
        api.addList(ControlGrpc.getRestoreObjectsMethod(), this::restore, StackOperations::toChunk);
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
        StackMembers selected = new StackMembers(request.getStack(), backup);
        List<Network> backupNetworks = backup.networks().all().stream()
                .filter(network -> !network.getPendingDelete() && !isBuiltIn(network))
                .filter(network -> selected.includes(network.getSpec().getAnnotations()))
                .map(network -> networks.prepare(network.getSpec()))
                .toList();
        List<Volume> backupVolumes = backup.volumes().all().stream()
                .filter(volume -> !volume.getPendingDelete())
                .filter(volume -> selected.includes(volume.getSpec().getAnnotations()))
                .map(volume -> volumes.prepare(volume.getSpec()))
                .toList();
        return DryRunAbort.update(
                store,
                request.getDryRun(),
                tx -> restoreObjects(tx, selected, backupNetworks, backupVolumes, request.getBy()));
    }

    /** Whether every swarm creates the network automatically. */
    private static boolean isBuiltIn(Network network) {
        return network.getSpec().getIngress()
                || network.getSpec().getAnnotations().getLabelsMap().containsKey(PredefinedNetworks.LABEL);
    }

    private List<StackChange> restoreObjects(
            Transaction tx,
            StackMembers selected,
            List<Network> backupNetworks,
            List<Volume> backupVolumes,
            Requester by) {
        View backup = selected.view();
        StackDeployment deployment = new StackDeployment(selected.stack(), tx, serviceWriter, by);
        backupNetworks.forEach(deployment::deployNetwork);
        backupVolumes.forEach(deployment::restoreVolume);
        ContentKind.ALL.forEach(kind -> restoreContents(kind, selected, deployment));
        List<ServiceSpec> services = backup.services().all().stream()
                .filter(service -> !service.getPendingDelete())
                .map(Service::getSpec)
                .filter(spec -> selected.includes(spec.getAnnotations()))
                .map(spec -> withReferencesByName(spec, backup))
                .toList();
        if (!selected.stack().equals(StackMembers.ANY_STACK)) {
            new StackRestoreWriter(selected, tx, deployment)
                    .write(services, by, serviceWriter.clock().instant());
            return deployment.changes();
        }
        deployment.deployServices(services);
        missingStackRevisions(tx, backup).forEach(tx::create);
        return Stream.concat(deployment.changes().stream(), restoreResources(tx, backup).stream())
                .toList();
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
                new FeatureLevelCheck(tx).requireExtensions();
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

    private static <T extends Message> void restoreContents(
            ContentKind<T> kind, StackMembers selected, StackDeployment deployment) {
        ContentReader<T> reader = new ContentReader<>(kind, selected.view());
        for (StoredContent first : reader.firstVersions().all()) {
            if (selected.includes(first.annotations())) {
                StoredContent newest = reader.newest(first);
                deployment.deployContent(kind, first.annotations(), newest.data(), newest.templating());
            }
        }
    }

    /**
     * Replaces references by ID with references by name, because objects that were recreated since the backup have
     * different IDs.
     */
    private static ServiceSpec withReferencesByName(ServiceSpec spec, View backup) {
        ServiceSpec.Builder named = ContentKind.withoutVersionIds(spec).toBuilder();
        named.getTaskBuilder().getNetworksBuilderList().forEach(network -> backup.networks()
                .get(network.getTarget())
                .map(Names::of)
                .ifPresent(network::setTarget));
        return named.build();
    }

    /** Returns the backup's revisions of the stacks that have no revisions in the current state. */
    private static List<Revision> missingStackRevisions(View current, View backup) {
        return backup.revisions().all().stream()
                .filter(Revision::hasStack)
                .filter(revision -> Revisions.of(current, historyId(revision)).isEmpty())
                .map(Revisions::restored)
                .toList();
    }

    private static String historyId(Revision revision) {
        return revision.getId().substring(0, revision.getId().lastIndexOf('.'));
    }
}
