package org.skep.stacks;

import com.google.protobuf.Message;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.skep.control.server.content.ContentKind;
import org.skep.control.server.content.ContentReader;
import org.skep.control.server.service.RouteLabelMerge;
import org.skep.control.status.ServiceState;
import org.skep.protocol.Service;
import org.skep.protocol.ServiceSpec;
import org.skep.rules.SpecsInUse;
import org.skep.rules.placement.PublishedPorts;
import org.skep.stacks.StackObjects.Key;
import org.skep.store.View;

/**
 * Finds the target for the rollback of a release that follows an unsuccessful release. A working service keeps the
 * specification of its tasks. Only the parts that do not serve come from the earlier record.
 *
 * @param undo how to undo the unsuccessful release
 */
record ServingState(StackMembers members, ReleaseUndo.Plan undo) {

    Map<Key, Message> objects() {
        Map<Key, Message> objects = StackObjects.serving(members);
        objects.keySet().removeIf(key -> key.isService() && undo.removed().contains(key) && !works(key));
        List<ServiceSpec> services = StackObjects.toSpec(objects).getServicesList();
        undo.written().forEach((key, old) -> {
            boolean returns = old instanceof ServiceSpec spec
                    ? (objects.containsKey(key) ? !works(key) : hasNoSuccessor(spec, services))
                    : !objects.containsKey(key) || servesOldContent(key, services);
            if (returns) {
                objects.put(key, old);
            }
        });
        return objects;
    }

    private boolean works(Key key) {
        View view = members.view();
        return key.isService()
                && view.services()
                        .named(key.name())
                        .filter(service -> service.hasJobStatus()
                                ? SpecsInUse.hasAllTasks(view, service)
                                : SpecsInUse.isUnfinished(service) || !isFailing(service))
                        .isPresent();
    }

    /** A service that is stopped, or whose node is down, has not failed. */
    private boolean isFailing(Service service) {
        View view = members.view();
        ServiceState state =
                ServiceState.of(service, view.tasks().allOfService(service.getId()), view.nodes()::get, Instant.now());
        return state.done() == 0
                && (state.lastFailure().isPresent()
                        || state.waiting()
                        || state.slots().stream()
                                .anyMatch(slot -> slot.task().getCrashLoop().getFailures() > 0));
    }

    /** An added service that works may be the removed service under another name. */
    private boolean hasNoSuccessor(ServiceSpec removed, List<ServiceSpec> others) {
        return !RouteLabelMerge.sharesAddress(
                        removed.getAnnotations(),
                        others.stream().map(ServiceSpec::getAnnotations).toList())
                && PublishedPorts.conflict(
                                "",
                                removed.getEndpoint().getPortsList(),
                                others.stream()
                                        .map(spec -> Service.newBuilder()
                                                .setId(spec.getAnnotations().getName())
                                                .setSpec(spec)
                                                .build())
                                        .toList())
                        .isEmpty()
                && (RouteLabelMerge.hasProtectedRoute(removed.getAnnotations())
                        || undo.removed().stream().noneMatch(this::works));
    }

    private boolean servesOldContent(Key key, List<ServiceSpec> services) {
        return ContentKind.ALL.stream()
                .filter(kind -> kind.noun().equals(key.noun()))
                .flatMap(kind -> services.stream()
                        .flatMap(spec -> kind.references(spec).stream())
                        .filter(use -> use.name().equals(key.name()))
                        .map(use -> !new ContentReader<>(kind, members.view()).isUpToDate(use.id())))
                .reduce(Boolean::logicalAnd)
                .orElse(false);
    }
}
