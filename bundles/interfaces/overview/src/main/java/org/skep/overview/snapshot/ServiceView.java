package org.skep.overview.snapshot;

import static java.util.Map.entry;

import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.skep.control.Stacks;
import org.skep.control.status.ReplicaSummary;
import org.skep.control.status.ServiceState;
import org.skep.protocol.NetworkAttachmentConfig;
import org.skep.protocol.PortConfig;
import org.skep.protocol.Service;
import org.skep.protocol.ServiceSpec;
import org.skep.protocol.Times;
import org.skep.protocol.UpdateChecks;
import org.skep.protocol.control.TaskCounts;
import org.skep.rules.CheckedUpdates;

/** Converts a service and its status to the dashboard's JSON form. */
final class ServiceView {

    private ServiceView() {}

    static Map<String, Object> of(ServiceState status, Status summary, TaskCounts counts) {
        Service service = status.service();
        ServiceSpec spec = service.getSpec();
        return Map.ofEntries(
                entry("name", spec.getAnnotations().getName()),
                entry("stack", spec.getAnnotations().getLabelsOrDefault(Stacks.LABEL, "")),
                entry("image", spec.getTask().getContainer().getImage()),
                entry("mode", mode(spec)),
                entry("replicas", spec.getReplicated().getReplicas()),
                entry("status", summary.toJson()),
                entry("count", ReplicaSummary.of(service, counts).text()),
                entry("progress", progress(status, counts)),
                entry("update", updateMessage(status)),
                entry("canaries", CheckedUpdates.isUnpromoted(service)),
                entry("promotable", isPromotable(service)),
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

    /** Returns the percentage of the tasks that run or have completed. */
    private static long progress(ServiceState status, TaskCounts counts) {
        long available = status.job() ? status.done() : Math.max(counts.getRunning(), status.done());
        return Math.min(100, 100 * available / Math.max(1, status.total()));
    }

    /** Returns the progress of an update with canaries, unless the status already has that text. */
    private static String updateMessage(ServiceState status) {
        String message = status.service().getUpdateStatus().getMessage();
        return CheckedUpdates.isUnpromoted(status.service()) && !status.reason().contains(message) ? message : "";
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
