package org.skep.control.server.validation;

import static org.skep.control.support.ControlErrors.notSupported;

import java.util.regex.Pattern;
import org.skep.api.SkepException;
import org.skep.control.support.ErrorValues;
import org.skep.protocol.Annotations;
import org.skep.protocol.Driver;
import org.skep.protocol.Mount;
import org.skep.protocol.PreStartStep;
import org.skep.protocol.RestartPolicy;
import org.skep.protocol.ServiceSpec;
import org.skep.protocol.TaskSpec;
import org.skep.protocol.UpdateConfig;
import org.skep.rules.PreStartSpecs;
import org.skep.template.task.TaskTemplates;

/** Validates a service specification without reading the cluster state. */
public final class ServiceValidator {

    private static final long MAX_REPLICAS = 1_000_000;
    private static final Pattern LOG_DRIVER = Pattern.compile("[a-zA-Z0-9][a-zA-Z0-9_./:-]{0,254}");

    private ServiceValidator() {}

    public static void check(ServiceSpec spec) {
        SpecLimits.checkSize("service", spec);
        NameValidator.checkDnsLabel("service", spec.getAnnotations().getName());
        SpecLimits.checkLabels("service", spec.getAnnotations().getLabelsMap());
        checkTask(spec.getAnnotations(), spec.getTask());
        checkMode(spec);
        checkUpdates(spec);
        checkPreStart(spec);
        PortValidator.check(spec.getEndpoint());
    }

    public static boolean isJob(ServiceSpec spec) {
        return spec.hasReplicatedJob() || spec.hasGlobalJob();
    }

    private static void checkTask(Annotations service, TaskSpec task) {
        switch (task.getRuntimeCase()) {
            case CONTAINER -> {}
            case ATTACHMENT -> throw notSupported("a service with the network attachment runtime", "");
            case GENERIC ->
                throw notSupported("the runtime \"" + task.getGeneric().getKind() + "\"", "");
            case RUNTIME_NOT_SET ->
                throw SkepException.user("INVALID_ARGUMENT", "service has no container to run", "specify an image");
        }
        // Validate the templates, and then the container that they expand to.
        ContainerValidator.check(TaskTemplates.check(service, task.getContainer()));
        ResourceValidator.check(task.getResources());
        checkRestart(task.getRestart());
        PlacementValidator.check(task.getPlacement());
        if (task.hasLogDriver()) {
            checkLogDriver(task.getLogDriver());
        }
        if (task.getResourceReferencesCount() > 0) {
            throw notSupported("a reference to another object's resources", "");
        }
    }

    private static void checkPreStart(ServiceSpec spec) {
        TaskSpec task = spec.getTask();
        if (isJob(spec) && task.getPreStartCount() > 0) {
            throw SkepException.user(
                    "INVALID_PRE_START", "jobs may not have pre-start steps", "run the steps in the job's command");
        }
        for (int i = 0; i < task.getPreStartCount(); i++) {
            PreStartStep step = task.getPreStart(i);
            String name = "pre-start step " + (i + 1);
            if (step.getCommandCount() == 0 && step.getImage().isEmpty() && !step.hasOverrides()) {
                throw SkepException.user("INVALID_PRE_START", name + " has nothing to run", "specify a command");
            }
            NumberValidator.checkNotNegative("INVALID_PRE_START", name + ": timeout", step.getTimeout());
            try {
                TaskSpec ofStep = PreStartSpecs.of(task, step);
                ContainerValidator.check(TaskTemplates.check(spec.getAnnotations(), ofStep.getContainer()));
                ResourceValidator.check(ofStep.getResources());
                requireVolumesOfService(ofStep, task);
            } catch (SkepException e) {
                throw SkepException.user(e.code(), name + ": " + e.getMessage(), e.hint());
            }
        }
    }

    /** The rules for access and for data in use look only at the volumes of the service. */
    private static void requireVolumesOfService(TaskSpec step, TaskSpec service) {
        for (Mount mount : step.getContainer().getMountsList()) {
            if (mount.getType() == Mount.Type.VOLUME
                    && !mount.getSource().isEmpty()
                    && service.getContainer().getMountsList().stream()
                            .noneMatch(own -> own.getType() == mount.getType()
                                    && own.getSource().equals(mount.getSource())
                                    && own.getVolumeOptions()
                                            .getDriverConfig()
                                            .equals(mount.getVolumeOptions().getDriverConfig()))) {
                throw SkepException.user(
                        "INVALID_PRE_START",
                        "the service does not mount volume " + ErrorValues.sanitize(mount.getSource()),
                        "mount the volume in the service too, for example read-only");
            }
        }
    }

    private static void checkRestart(RestartPolicy restart) {
        if (restart.getCondition() == RestartPolicy.RestartCondition.UNRECOGNIZED) {
            throw SkepException.user("INVALID_RESTART_POLICY", "unknown restart condition", "none, on-failure or any");
        }
        NumberValidator.checkNotNegative("INVALID_RESTART_POLICY", "restart delay", restart.getDelay());
        NumberValidator.checkNotNegative("INVALID_RESTART_POLICY", "restart window", restart.getWindow());
        NumberValidator.checkCount("INVALID_RESTART_POLICY", "restart max attempts", restart.getMaxAttempts());
    }

    private static void checkLogDriver(Driver driver) {
        // Options without a name apply to the engine's default log driver.
        boolean unnamed = driver.getName().isEmpty() && driver.getOptionsCount() > 0;
        if (!unnamed && !LOG_DRIVER.matcher(driver.getName()).matches()) {
            throw SkepException.user(
                    "INVALID_LOG_DRIVER",
                    "\"" + ErrorValues.sanitize(driver.getName()) + "\" is not a log driver",
                    "a name such as json-file, or none");
        }
        if (driver.getOptionsMap().keySet().stream().anyMatch(String::isBlank)) {
            throw SkepException.user("INVALID_LOG_DRIVER", "a log option has no name", "KEY=VALUE");
        }
    }

    private static void checkMode(ServiceSpec spec) {
        switch (spec.getModeCase()) {
            case REPLICATED -> checkReplicas("replicas", spec.getReplicated().getReplicas());
            case GLOBAL, GLOBAL_JOB -> {
                long maxPerNode = spec.getTask().getPlacement().getMaxReplicas();
                if (maxPerNode != 0) {
                    throw SkepException.user(
                            "INVALID_PLACEMENT",
                            "at most " + maxPerNode + " replicas per node need a replicated service",
                            "a global service runs one task on each node");
                }
            }
            case REPLICATED_JOB -> {
                long total = spec.getReplicatedJob().getTotalCompletions();
                long concurrent = spec.getReplicatedJob().getMaxConcurrent();
                checkReplicas("total completions", total);
                checkReplicas("max concurrent", concurrent);
                if (total > 0 && concurrent == 0) {
                    throw SkepException.user(
                            "INVALID_REPLICAS",
                            "max concurrent is 0, so none of the " + total + " tasks can run",
                            "at least 1 at a time");
                }
            }
            case MODE_NOT_SET ->
                throw SkepException.user(
                        "INVALID_MODE", "unknown service mode", "replicated, global, replicated-job or global-job");
        }
    }

    private static void checkReplicas(String field, long number) {
        NumberValidator.checkCount("INVALID_REPLICAS", field, number);
        if (number > MAX_REPLICAS) {
            throw SkepException.user("INVALID_REPLICAS", field + " " + number + " are too many", "at most 1000000");
        }
    }

    /** A job has no rolling updates: an update runs the job again. */
    private static void checkUpdates(ServiceSpec spec) {
        if (isJob(spec) && (spec.hasUpdate() || spec.hasRollback())) {
            throw SkepException.user(
                    "INVALID_UPDATE_CONFIG",
                    "jobs may not have " + (spec.hasUpdate() ? "an update" : "a rollback") + " config",
                    "an update runs the job again");
        }
        if (spec.hasUpdate()) {
            checkUpdate("update", spec.getUpdate());
        }
        if (spec.hasRollback()) {
            checkUpdate("rollback", spec.getRollback());
            if (spec.getRollback().getFailureAction() == UpdateConfig.FailureAction.ROLLBACK) {
                throw SkepException.user(
                        "INVALID_UPDATE_CONFIG", "a failing rollback cannot be rolled back", "pause or continue");
            }
        }
    }

    private static void checkUpdate(String configName, UpdateConfig config) {
        String code = "INVALID_UPDATE_CONFIG";
        NumberValidator.checkNotNegative(code, configName + " delay", config.getDelay());
        NumberValidator.checkNotNegative(code, configName + " monitor", config.getMonitor());
        NumberValidator.checkNotNegative(code, configName + " max wait", config.getMaxWait());
        NumberValidator.checkCount(code, configName + " parallelism", config.getParallelism());
        float ratio = config.getMaxFailureRatio();
        if (!(ratio >= 0 && ratio <= 1)) {
            throw SkepException.user(
                    code, configName + " max failure ratio " + ratio + " is out of range", "from 0 to 1");
        }
        if (config.getFailureAction() == UpdateConfig.FailureAction.UNRECOGNIZED
                || config.getOrder() == UpdateConfig.UpdateOrder.UNRECOGNIZED) {
            throw SkepException.user(
                    code,
                    "unknown " + configName + " failure action or order",
                    "pause, continue or rollback; stop-first or start-first");
        }
    }
}
