package org.skep.volumes.oldcopy;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.skep.api.ErrorCodes;
import org.skep.api.SkepException;
import org.skep.control.server.ControlMethods;
import org.skep.control.server.ManagerStore;
import org.skep.control.server.MethodBindings;
import org.skep.control.server.authz.CallAuthorization;
import org.skep.control.server.authz.HostAccessPolicy;
import org.skep.control.server.volume.VolumeMoveValidator;
import org.skep.control.server.volume.VolumeNodes;
import org.skep.control.server.volume.VolumeOperations;
import org.skep.control.support.ControlErrors;
import org.skep.protocol.Names;
import org.skep.protocol.Node;
import org.skep.protocol.Volume;
import org.skep.protocol.VolumeLocations;
import org.skep.protocol.VolumeSpec;
import org.skep.protocol.control.ControlGrpc;
import org.skep.protocol.control.OldCopyList;
import org.skep.protocol.volume.OldCopy;
import org.skep.protocol.volume.VolumeData;
import org.skep.protocol.volume.VolumeLocation;
import org.skep.protocol.volume.VolumeQuery;
import org.skep.protocol.volume.VolumeReport;
import org.skep.rules.volume.OldCopies;
import org.skep.rules.volume.VolumeLease;
import org.skep.rules.volume.VolumeUse;
import org.skep.store.View;

/** Serves the Control API calls for old copies. */
@Component
public final class OldCopyOperations implements ControlMethods {
    private final ManagerStore store;
    private final VolumeOperations volumes;

    @Activate
    public OldCopyOperations(@Reference ManagerStore store, @Reference VolumeOperations volumes) {
        this.store = store;
        this.volumes = volumes;
    }

    @Override
    public void register(MethodBindings api) {
        api.addList(
                ControlGrpc.getListOldCopiesMethod(),
                call -> list(),
                part -> OldCopyList.newBuilder().addAllCopies(part).build());
        api.addAction(ControlGrpc.getRemoveOldCopyMethod(), call -> remove(find(call.getId())));
        api.addAction(ControlGrpc.getRecoverOldCopyMethod(), call -> recover(find(call.getId()), call.getVolume()));
    }

    private List<OldCopy> list() {
        View view = store.view();
        List<OldCopy> copies = new OldCopies(view).all();
        // Measuring a large volume may time out, so the first query only finds the files.
        for (boolean measure : List.of(false, true)) {
            copies = withReports(view, copies, measure).stream()
                    .filter(copy -> !copy.hasData() || copy.getData().getHasContent())
                    .toList();
        }
        return copies;
    }

    private List<OldCopy> withReports(View view, List<OldCopy> copies, boolean measure) {
        List<Node> nodes = copies.stream()
                .map(OldCopy::getNodeId)
                .distinct()
                .flatMap(id -> view.nodes().get(id).filter(VolumeNodes::isReady).stream())
                .toList();
        VolumeQuery query = VolumeQuery.newBuilder()
                .setMeasure(measure)
                .addAllNames(copies.stream()
                        .filter(copy -> !copy.getVolume().getOfPlugin())
                        .map(copy -> copy.getVolume().getName())
                        .distinct()
                        .toList())
                .build();
        Map<String, VolumeReport> reports = VolumeNodes.queryAll(store.broker(), nodes, query);
        return copies.stream()
                .map(copy -> Optional.ofNullable(reports.get(copy.getNodeId()))
                        .map(report ->
                                report.getVolumesMap().get(copy.getVolume().getName()))
                        .map(data -> copy.toBuilder().setData(data).build())
                        .orElse(copy))
                .toList();
    }

    private OldCopy find(String id) {
        View view = store.view();
        OldCopy copy = new OldCopies(view)
                .all().stream()
                        .filter(each -> each.getId().equals(id))
                        .findFirst()
                        .orElseThrow(() -> ControlErrors.notFound("old copy", id));
        VolumeMoveValidator.requireReady(node(copy));
        // A privileged service may get its copy back.
        CallAuthorization.current().map(call -> call.check(view)).ifPresent(caller -> {
            HostAccessPolicy policy = new HostAccessPolicy(view);
            policy.checkVolumeUse(caller, copy.getVolume().getFormerName());
            view.services()
                    .get(copy.getVolume().getServiceId())
                    .filter(_ -> policy.restrictsOperators())
                    .ifPresent(service -> policy.checkTask(caller, VolumeUse.sampleTask(service, 1)));
        });
        return copy;
    }

    private Node node(OldCopy copy) {
        return store.localView()
                .nodes()
                .get(copy.getNodeId())
                .orElseThrow(() -> ControlErrors.notFound("node", copy.getHostname()));
    }

    private void remove(OldCopy copy) {
        takeAway(copy, nodes -> nodes.delete(node(copy), copy.getVolume().getName(), /* external= */ true));
    }

    private void recover(OldCopy copy, String name) {
        VolumeSpec.Builder spec = VolumeSpec.newBuilder();
        spec.getAnnotationsBuilder().setName(name);
        Volume volume = volumes.prepare(spec.build());
        View view = store.view();
        if (view.volumes().named(name).isPresent()) {
            throw ControlErrors.nameConflict("volume", name);
        }
        CallAuthorization.current()
                .ifPresent(call -> new HostAccessPolicy(view).checkVolumeUse(call.check(view), name));
        takeAway(
                copy,
                nodes -> new OldCopyRenamer(nodes)
                        .rename(node(copy), copy.getVolume().getName(), Names.of(volume)));
        // If this write fails, the search at the volume's first mount finds the data.
        store.update(
                tx -> VolumeOperations.add(tx, VolumeLocations.with(volume, node(copy), VolumeLocation.State.CURRENT)));
    }

    private interface NodeChange {
        void run(VolumeNodes nodes) throws InterruptedException;
    }

    private void takeAway(OldCopy copy, NodeChange change) {
        try {
            if (copy.getVolume().getName().equals(copy.getVolume().getFormerName())) {
                takeFromVolume(copy, change);
            } else {
                change.run(new VolumeNodes(store.broker(), () -> {}));
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw SkepException.state(
                    ErrorCodes.INTERRUPTED,
                    "the change of old copy " + copy.getId() + " was interrupted",
                    "run \"old-copy ls\" before you retry");
        }
    }

    /** The lease prevents another command from making the copy the current data meanwhile. */
    private void takeFromVolume(OldCopy copy, NodeChange change) throws InterruptedException {
        String name = copy.getVolume().getName();
        Volume volume = store.view().volumes().named(name).orElseThrow(() -> ControlErrors.notFound("volume", name));
        try (VolumeLease lease = VolumeLease.acquire(store.awaitStore(), List.of(volume.getId()), "cleanup", stored -> {
            VolumeLease.requireIdle(stored);
            if (!OldCopies.isOldOn(stored, copy.getNodeId())) {
                throw ControlErrors.notFound("old copy", copy.getId());
            }
        })) {
            VolumeNodes nodes = new VolumeNodes(store.broker(), lease::keepAlive);
            VolumeData old = nodes.query(node(copy), name, false);
            if (nodes.findReachableData(volume, store.view())
                    .filter(current -> VolumeLocations.isSameDirectory(current, old))
                    .isPresent()) {
                throw VolumeMoveValidator.refused(
                        "old copy " + copy.getId() + " is the directory with the current data of volume " + name
                                + ", because its nodes share an engine",
                        "");
            }
            change.run(nodes);
            lease.release(stored -> VolumeLocations.without(stored, copy.getNodeId()));
        }
    }
}
