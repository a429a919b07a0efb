package org.skep.dashboard.snapshot;

import static java.util.Map.entry;

import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.skep.control.Stacks;
import org.skep.control.status.Phase;
import org.skep.control.status.ServiceState;
import org.skep.control.status.SlotStatus;
import org.skep.protocol.CheckedUpdates;
import org.skep.protocol.NetworkAttachmentConfig;
import org.skep.protocol.PortConfig;
import org.skep.protocol.Service;
import org.skep.protocol.ServiceSpec;
import org.skep.protocol.Times;
import org.skep.protocol.UpdateChecks;
import org.skep.protocol.UpdateStatus.UpdateState;

/** Converts a service and its status to the dashboard's JSON form. */
final class ServiceView {

    private ServiceView() {}

    /** @param running the number of running tasks of all revisions */
    static Map<String, Object> of(ServiceState status, long running, boolean includeSlots) {
        Service service = status.service();
        ServiceSpec spec = service.getSpec();
        return Map.ofEntries(
                entry("name", spec.getAnnotations().getName()),
                entry("stack", spec.getAnnotations().getLabelsOrDefault(Stacks.LABEL, "")),
                entry("image", spec.getTask().getContainer().getImage()),
                entry("mode", mode(spec)),
                entry("job", status.job()),
                entry("replicas", spec.getReplicated().getReplicas()),
                entry("done", status.done()),
                entry("available", status.job() ? status.done() : Math.max(running, status.done())),
                entry("total", status.total()),
                entry("phase", phase(status.phase())),
                entry("reason", status.reason()),
                entry("update", updateMessage(service)),
                entry("canaries", CheckedUpdates.isUnpromoted(service)),
                entry("promotable", isPromotable(service)),
                entry("places", includeSlots ? unconvergedSlots(status) : List.of()),
                entry("ports", ports(service)),
                entry("networks", networks(spec)),
                entry("updated", Times.instant(service.getMeta().getUpdatedAt()).toEpochMilli()),
                entry("revision", service.getRevision()));
    }

    private static boolean isPromotable(Service service) {
        UpdateChecks checks = service.getUpdateStatus().getChecks();
        return CheckedUpdates.isInProgress(service)
                && checks.getStage() == UpdateChecks.Stage.CANARIES_RUNNING
                && !checks.getPromoted();
    }

    private static String mode(ServiceSpec spec) {
        return switch (spec.getModeCase()) {
            case GLOBAL -> "global";
            case REPLICATED_JOB -> "replicated job";
            case GLOBAL_JOB -> "global job";
            default -> "replicated";
        };
    }

    private static String phase(Phase phase) {
        return switch (phase) {
            case CONVERGED -> "converged";
            case UNDER_WAY -> "moving";
            case STUCK -> "stuck";
        };
    }

    private static String updateMessage(Service service) {
        UpdateState state = service.getUpdateStatus().getState();
        return switch (state) {
            case UNKNOWN, COMPLETED, ROLLBACK_COMPLETED -> "";
            default -> service.getUpdateStatus().getMessage();
        };
    }

    /** Returns the slots that have not reached their desired state. */
    private static List<Map<String, Object>> unconvergedSlots(ServiceState status) {
        return status.phase() == Phase.CONVERGED
                ? List.of()
                : status.slots().stream()
                        .filter(slot -> slot.phase() != Phase.CONVERGED && slot.counts())
                        .map(ServiceView::slot)
                        .toList();
    }

    private static Map<String, Object> slot(SlotStatus slot) {
        return Map.of("name", slot.name(), "stuck", slot.phase() == Phase.STUCK, "why", slot.reasons());
    }

    /** Prefers the allocated ports, because they include dynamically assigned port numbers. */
    private static List<Map<String, Object>> ports(Service service) {
        List<PortConfig> allocated = service.getEndpoint().getPortsList();
        return PortView.of(allocated.isEmpty() ? service.getSpec().getEndpoint().getPortsList() : allocated);
    }

    private static List<String> networks(ServiceSpec spec) {
        return Stream.concat(spec.getTask().getNetworksList().stream(), spec.getNetworksList().stream())
                .map(NetworkAttachmentConfig::getTarget)
                .distinct()
                .toList();
    }
}
