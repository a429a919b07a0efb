package org.skep.volumes.move;

import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.skep.control.server.ControlMethods;
import org.skep.control.server.ManagerStore;
import org.skep.control.server.MethodBindings;
import org.skep.control.server.node.NodeOperations;
import org.skep.control.server.volume.VolumeMoveValidator;
import org.skep.control.support.ReferenceResolver;
import org.skep.protocol.Ids;
import org.skep.protocol.Names;
import org.skep.protocol.Node;
import org.skep.protocol.Task;
import org.skep.protocol.Volume;
import org.skep.protocol.VolumeLocations;
import org.skep.protocol.control.ControlGrpc;
import org.skep.protocol.control.InterruptionPlan;
import org.skep.protocol.control.VolumeList;
import org.skep.protocol.volume.VolumeLocation;
import org.skep.protocol.volume.VolumeMove;
import org.skep.rules.placement.DrainPlan;
import org.skep.rules.placement.MoveInterruption;
import org.skep.rules.volume.DrainRules;
import org.skep.rules.volume.RecoveryAdvice;
import org.skep.rules.volume.VolumeLease;
import org.skep.rules.volume.VolumeUse;
import org.skep.store.View;

/** Serves the Control API call for moves. The call only queues a move; {@link VolumeMover} starts the move. */
@Component
public final class VolumeMoveOperations implements ControlMethods {

    private final ManagerStore store;

    @Activate
    public VolumeMoveOperations(@Reference ManagerStore store) {
        this.store = store;
    }

    @Override
    public void register(MethodBindings api) {
        api.addUnary(ControlGrpc.getPlanVolumeMoveMethod(), call -> {
            View view = store.view();
            Volume requested = ReferenceResolver.volume(view, call.getReference());
            List<Volume> group = queue(view, requested, NodeOperations.findByNameOrId(view, call.getNode()));
            if (group.isEmpty()) {
                return InterruptionPlan.getDefaultInstance();
            }
            Node source = view.nodes()
                    .get(source(requested, new VolumeUse(view)).getNodeId())
                    .orElseThrow();
            String interruption = new MoveInterruption(Optional.of(store.broker()), source, group).describe(group);
            return InterruptionPlan.newBuilder()
                    .addAllLines(group.stream()
                            .flatMap(volume -> new VolumeUse(view).liveTasks(volume).stream())
                            .map(task ->
                                    "service " + task.getServiceAnnotations().getName() + " "
                                            + interruption
                                            + DrainPlan.leftSources(view, List.of(task))
                                                    .map("; "::concat)
                                                    .orElse(""))
                            .distinct()
                            .sorted()
                            .toList())
                    .build();
        });
        api.addUnary(
                ControlGrpc.getMoveVolumeMethod(),
                call -> VolumeList.newBuilder()
                        .addAllVolumes(move(call.getReference(), call.getNode()))
                        .build());
    }

    /** Queues a move, and returns the volumes that move. */
    public List<Volume> move(String reference, String node) {
        return store.update(tx -> {
            Volume volume = ReferenceResolver.volume(tx, reference);
            List<Volume> group = queue(tx, volume, NodeOperations.findByNameOrId(tx, node));
            group.forEach(tx::update);
            return group;
        });
    }

    /**
     * Returns the volume and the volumes that must move with it, each with the queued move. Returns an empty list if the
     * volume is on the destination.
     */
    private static List<Volume> queue(View view, Volume volume, Node destination) {
        String name = Names.of(volume);
        VolumeMoveValidator.requireTracked(volume);
        VolumeLease.requireIdle(volume);
        VolumeUse use = new VolumeUse(view);
        VolumeLocation source = source(volume, use);
        if (source.getNodeId().equals(destination.getId())) {
            return List.of();
        }
        Node sourceNode = view.nodes()
                .get(source.getNodeId())
                .orElseThrow(() -> VolumeMoveValidator.refused(
                        "the data of volume " + name + " is on node " + VolumeLocations.nodeName(source)
                                + ", which was removed",
                        new RecoveryAdvice(volume).all()));
        VolumeMoveValidator.requireReady(sourceNode);

        VolumeMove move = VolumeMove.newBuilder()
                .setId(Ids.random())
                .setFromNodeId(source.getNodeId())
                .setToNodeId(destination.getId())
                .build();
        List<Volume> group = use.movingTogether(volume, source.getNodeId());
        for (Volume member : group) {
            VolumeMoveValidator.requireTracked(member);
            VolumeLease.requireIdle(member);
            use.findFixedUser(member, source.getNodeId()).ifPresent(service -> {
                throw VolumeMoveValidator.refused(
                        "volume " + Names.of(member) + " does not belong to one replica of service " + service,
                        "scale the service to 1, or remove it, first");
            });
            new DrainRules(view)
                    .findDataOutside(member, source.getNodeId(), _ -> false)
                    .ifPresent(obstacle -> {
                        throw VolumeMoveValidator.refused(obstacle, "");
                    });
            new VolumeMoveValidator(view).requireTasksCanRun(member, destination);
        }
        return group.stream()
                .map(member -> member.toBuilder().setMove(move).build())
                .toList();
    }

    private static VolumeLocation source(Volume volume, VolumeUse use) {
        String name = Names.of(volume);
        List<VolumeLocation> current = VolumeLocations.current(volume);
        if (current.isEmpty()) {
            throw VolumeMoveValidator.refused(
                    "no node has current data of volume " + name, "\"volume inspect " + name + "\" lists its data");
        }
        Set<String> inUse = use.liveTasks(volume).stream().map(Task::getNodeId).collect(Collectors.toSet());
        List<VolumeLocation> candidates = current.size() == 1
                ? current
                : current.stream()
                        .filter(location -> inUse.contains(location.getNodeId()))
                        .toList();
        if (candidates.size() != 1 || volume.getUndecided()) {
            throw VolumeMoveValidator.refused(
                    "volume " + name + " has separate data on " + current.size() + " nodes",
                    "choose the data with \"volume update " + name + " --use-node NODE\" first");
        }
        return candidates.get(0);
    }
}
