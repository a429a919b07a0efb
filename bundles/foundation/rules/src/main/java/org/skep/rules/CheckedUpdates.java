package org.skep.rules;

import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.skep.protocol.RoutePorts;
import org.skep.protocol.Service;
import org.skep.protocol.ServiceSpec;
import org.skep.protocol.Task;
import org.skep.protocol.TaskPorts;
import org.skep.protocol.UpdateChecks;
import org.skep.protocol.UpdateStatus;

/**
 * Reads and changes the state of updates that have canaries or checks. Both are service labels, so that they also apply
 * while no plug-in is running. {@value #CANARY_LABEL} is the number of canaries. Every other label with the prefix
 * {@code skep.update.} names a check, which a plug-in must pass before each step of the update.
 */
public final class CheckedUpdates {
    public static final String CANARY_LABEL = "skep.update.canary";
    /** The check that all canaries with routes have, without a label. */
    private static final String OPEN_PORTS = "open-ports";

    private static final String PREFIX = "skep.update.";

    private CheckedUpdates() {}

    public static boolean isRequested(ServiceSpec spec) {
        return canaries(spec) > 0 || !checks(spec).isEmpty();
    }

    /** Returns 0 if the label is missing or invalid. */
    public static int canaries(ServiceSpec spec) {
        String count = spec.getAnnotations().getLabelsOrDefault(CANARY_LABEL, "");
        return count.matches("[0-9]{1,7}") ? Integer.parseInt(count) : 0;
    }

    /** Returns the names of the checks, such as {@code max-error-rate}. */
    public static List<String> checks(ServiceSpec spec) {
        return spec.getAnnotations().getLabelsMap().keySet().stream()
                .filter(label -> label.startsWith(PREFIX) && !label.equals(CANARY_LABEL))
                .map(CheckedUpdates::checkName)
                .sorted()
                .toList();
    }

    /** Returns the checks that running canaries must pass. */
    public static List<String> promotionChecks(ServiceSpec spec) {
        return !RoutePorts.of(spec.getAnnotations()).isEmpty()
                ? Stream.concat(checks(spec).stream(), Stream.of(OPEN_PORTS))
                        .distinct()
                        .toList()
                : checks(spec);
    }

    public static String checkName(String label) {
        return label.startsWith(PREFIX) ? label.substring(PREFIX.length()) : label;
    }

    /** Whether an update with canaries or checks is in progress, and is not paused. */
    public static boolean isInProgress(Service service) {
        UpdateStatus status = service.getUpdateStatus();
        return status.hasChecks() && status.getState() == UpdateStatus.UpdateState.UPDATING;
    }

    /** Whether only canaries may run the current specification. All other tasks then run the previous one. */
    public static boolean isUnpromoted(Service service) {
        return service.getUpdateStatus().getChecks().getStage() != UpdateChecks.Stage.ROLLING;
    }

    public static boolean isCanary(Task task, Service service) {
        return isUnpromoted(service) && task.getSpecVersion().equals(service.getSpecVersion());
    }

    /** Whether all canaries are running, and all checks have passed. */
    public static boolean awaitsPromotion(Service service) {
        UpdateChecks checks = service.getUpdateStatus().getChecks();
        return isInProgress(service)
                && checks.getStage() == UpdateChecks.Stage.CANARIES_RUNNING
                && !checks.getPromoted()
                && checks.getCheckpoint().getPendingCount() == 0;
    }

    /** Returns the service with the given progress, and a status message that describes the progress. */
    public static Service with(Service service, UpdateChecks checks) {
        Service.Builder changed = service.toBuilder();
        changed.getUpdateStatusBuilder()
                .setChecks(checks)
                .setMessage(describe(service.getSpec(), checks))
                .clearStopsFirst();
        return changed.build();
    }

    private static String describeCheck(ServiceSpec spec, String check) {
        return check.equals(OPEN_PORTS)
                ? TaskPorts.of(spec.getAnnotations()).stream()
                        .map(port -> "port " + port)
                        .collect(Collectors.joining(" and ", "the canaries to respond on ", ""))
                : check;
    }

    private static String describe(ServiceSpec spec, UpdateChecks checks) {
        UpdateChecks.Checkpoint checkpoint = checks.getCheckpoint();
        String pending = checkpoint.getPendingCount() == 0
                ? ""
                : ", waiting for "
                        + checkpoint.getPendingList().stream()
                                .map(check -> describeCheck(spec, check))
                                .collect(Collectors.joining(" and "));
        return switch (checks.getStage()) {
            case CANARIES_STARTING -> "starting canaries" + pending;
            case CANARIES_RUNNING ->
                (checkpoint.getSlots() == 1 ? "1 canary is running" : checkpoint.getSlots() + " canaries are running")
                        + (pending.isEmpty() && !checks.getPromoted() ? ", waiting for promotion" : pending);
            case ROLLING, UNRECOGNIZED -> "update in progress" + pending;
        };
    }
}
