package org.skep.protocol;

import com.google.protobuf.Descriptors.FieldDescriptor;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.skep.api.util.Sha256;

/** Reads and changes the progress of a service's pre-start steps ({@code pre_start} in a Compose file). */
public final class PreStartSteps {

    /** As many as the revisions that a rollback can restore. */
    private static final int MAX_COMPLETED = 20;

    /** Generous, because stopping a migration can do more harm than waiting for it. */
    private static final Duration DEFAULT_TIMEOUT = Duration.ofHours(1);

    /** The other fields of a container have their own field in the step, or refer to objects that the service must keep in use. */
    public static final List<FieldDescriptor> OVERRIDABLE_FIELDS = ContainerSpec.getDescriptor().getFields().stream()
            .filter(field -> !Set.of(
                            "image",
                            "args",
                            "env",
                            "user",
                            "dir",
                            "labels",
                            "healthcheck",
                            "pull_options",
                            "secrets",
                            "configs")
                    .contains(field.getName()))
            .toList();

    private PreStartSteps() {}

    /** Returns whether the task runs a step, as opposed to a replica. */
    public static boolean isStep(Task task) {
        return task.getPreStartStep() != 0;
    }

    /** Returns whether a step has not completed. No replica may then get a task with the current specification. */
    public static boolean isUnfinished(Service service) {
        return service.getPreStart().getStep() != 0;
    }

    /** Returns whether replicas wait for a step. A service without replicas runs its steps when it is scaled up. */
    public static boolean isBlocking(Service service) {
        ServiceSpec spec = service.getSpec();
        return isUnfinished(service)
                && (spec.hasGlobal() || spec.getReplicated().getReplicas() > 0);
    }

    /** Names the current step, such as {@code pre-start step 1 of 2}. */
    public static String describe(Service service) {
        int count = service.getSpec().getTask().getPreStartCount();
        return "pre-start step " + service.getPreStart().getStep() + " of " + count;
    }

    /** Returns the time limit of the current step; empty if the step has no limit. */
    public static Optional<Duration> timeout(Service service) {
        int number = service.getPreStart().getStep();
        PreStartStep step = service.getSpec().getTask().getPreStart(number - 1);
        Duration timeout = step.hasTimeout() ? Times.duration(step.getTimeout()) : DEFAULT_TIMEOUT;
        return timeout.isZero() ? Optional.empty() : Optional.of(timeout);
    }

    /** Requests all steps of the service's specification. Call this in the change that stores the specification. */
    public static void begin(Service.Builder service) {
        boolean hasSteps = service.getSpec().getTask().getPreStartCount() > 0;
        if (hasSteps || service.hasPreStart()) {
            moveTo(service, hasSteps ? 1 : 0);
        }
    }

    /** Requests the failed step again, if a step has failed. */
    public static void retry(Service.Builder service) {
        if (service.getPreStart().getFailed()) {
            moveTo(service, service.getPreStart().getStep());
        }
    }

    /** Cancels the steps if the same steps have completed with the same image before. Rollbacks use this. */
    public static void skipIfCompleted(Service.Builder service) {
        PreStartStatus status = service.getPreStart();
        if (status.getStep() != 0 && status.getCompletedList().contains(digest(service.getSpec()))) {
            moveTo(service, 0);
        }
    }

    /** Records that the current step has completed. */
    public static void completeStep(Service.Builder service) {
        int step = service.getPreStart().getStep();
        if (step < service.getSpec().getTask().getPreStartCount()) {
            moveTo(service, step + 1);
            return;
        }
        String digest = digest(service.getSpec());
        List<String> completed = new ArrayList<>(service.getPreStart().getCompletedList());
        completed.remove(digest);
        completed.add(digest);
        List<String> newest = completed.subList(Math.max(0, completed.size() - MAX_COMPLETED), completed.size());
        service.setPreStart(PreStartStatus.newBuilder().addAllCompleted(newest));
    }

    private static void moveTo(Service.Builder service, int step) {
        service.getPreStartBuilder().setStep(step).clearTaskId().clearFailed();
    }

    /** Covers only the image and the steps, because a stack rollback gives the service new versions of its secrets. */
    public static String digest(ServiceSpec spec) {
        MessageDigest digest = Sha256.newDigest();
        TaskSpec task = spec.getTask();
        TaskSpec.Builder steps = TaskSpec.newBuilder().addAllPreStart(task.getPreStartList());
        digest.update(ImageName.tagged(task.getContainer().getImage()).getBytes(StandardCharsets.UTF_8));
        return HexFormat.of().formatHex(digest.digest(steps.build().toByteArray()));
    }
}
