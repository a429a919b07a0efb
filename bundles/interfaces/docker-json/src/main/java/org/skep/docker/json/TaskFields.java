package org.skep.docker.json;

import static org.skep.docker.json.Part.CONTAINER;
import static org.skep.docker.json.Part.TASK;

import com.google.protobuf.Duration;
import com.google.protobuf.Int64Value;
import java.util.List;
import java.util.Map;
import org.skep.protocol.ContainerSpec;
import org.skep.protocol.DiscreteGenericResource;
import org.skep.protocol.Driver;
import org.skep.protocol.GenericResource;
import org.skep.protocol.NamedGenericResource;
import org.skep.protocol.NetworkAttachmentConfig;
import org.skep.protocol.Placement;
import org.skep.protocol.PlacementPreference;
import org.skep.protocol.Platform;
import org.skep.protocol.PreStartStep;
import org.skep.protocol.ResourceRequirements;
import org.skep.protocol.Resources;
import org.skep.protocol.RestartPolicy;
import org.skep.protocol.RestartPolicy.RestartCondition;
import org.skep.protocol.SpreadOver;
import org.skep.protocol.StepOverrides;
import org.skep.protocol.TaskSpec;

/**
 * The fields of a task template outside its ContainerSpec: resources, restart policy, logging, placement and networks.
 * Each {@link Field} belongs to a nested message (a {@link Part}) and has a value codec (a {@link Form}).
 */
public final class TaskFields {

    private static final Form<DiscreteGenericResource> DISCRETE = Shape.of(
                    DiscreteGenericResource::newBuilder, DiscreteGenericResource.Builder::build)
            .put("Kind", Form.TEXT, DiscreteGenericResource::getKind, DiscreteGenericResource.Builder::setKind)
            .put("Value", Form.NUMBER, DiscreteGenericResource::getValue, DiscreteGenericResource.Builder::setValue)
            .form();
    private static final Form<NamedGenericResource> NAMED = Shape.of(
                    NamedGenericResource::newBuilder, NamedGenericResource.Builder::build)
            .put("Kind", Form.TEXT, NamedGenericResource::getKind, NamedGenericResource.Builder::setKind)
            .put("Value", Form.TEXT, NamedGenericResource::getValue, NamedGenericResource.Builder::setValue)
            .form();
    static final Form<GenericResource> GENERIC = Shape.of(GenericResource::newBuilder, GenericResource.Builder::build)
            .putIfPresent(
                    "NamedResourceSpec",
                    NAMED,
                    GenericResource::hasNamedResourceSpec,
                    GenericResource::getNamedResourceSpec,
                    GenericResource.Builder::setNamedResourceSpec)
            .putIfPresent(
                    "DiscreteResourceSpec",
                    DISCRETE,
                    GenericResource::hasDiscreteResourceSpec,
                    GenericResource::getDiscreteResourceSpec,
                    GenericResource.Builder::setDiscreteResourceSpec)
            .form();
    private static final Form<SpreadOver> SPREAD = Shape.of(SpreadOver::newBuilder, SpreadOver.Builder::build)
            .put(
                    "SpreadDescriptor",
                    Form.TEXT,
                    SpreadOver::getSpreadDescriptor,
                    SpreadOver.Builder::setSpreadDescriptor)
            .form();
    private static final Form<PlacementPreference> PREFERENCE = Shape.of(
                    PlacementPreference::newBuilder, PlacementPreference.Builder::build)
            .put("Spread", SPREAD, PlacementPreference::getSpread, PlacementPreference.Builder::setSpread)
            .form();
    private static final Form<Platform> PLATFORM = Shape.of(Platform::newBuilder, Platform.Builder::build)
            .putIfNotEmpty("Architecture", Form.TEXT, Platform::getArchitecture, Platform.Builder::setArchitecture)
            .putIfNotEmpty("OS", Form.TEXT, Platform::getOs, Platform.Builder::setOs)
            .form();
    static final Form<NetworkAttachmentConfig> NETWORK = Shape.of(
                    NetworkAttachmentConfig::newBuilder, NetworkAttachmentConfig.Builder::build)
            .put("Target", Form.TEXT, NetworkAttachmentConfig::getTarget, NetworkAttachmentConfig.Builder::setTarget)
            .putIfNotEmpty(
                    "Aliases",
                    Form.TEXTS,
                    NetworkAttachmentConfig::getAliasesList,
                    NetworkAttachmentConfig.Builder::addAllAliases)
            .putIfNotEmpty(
                    "Addresses",
                    Form.TEXTS,
                    NetworkAttachmentConfig::getAddressesList,
                    NetworkAttachmentConfig.Builder::addAllAddresses)
            .putIfNotEmpty(
                    "DriverOpts",
                    Form.LABELS,
                    NetworkAttachmentConfig::getDriverAttachmentOptsMap,
                    NetworkAttachmentConfig.Builder::putAllDriverAttachmentOpts)
            .form();
    private static final Form<StepOverrides> OVERRIDES = Shape.of(
                    StepOverrides::newBuilder, StepOverrides.Builder::build)
            .put(
                    "TaskTemplate",
                    new Form<>(ServiceTree::task, ServiceTree::readTask),
                    TaskFields::toTask,
                    TaskFields::setOverrides)
            .putIfNotEmpty(
                    "ContainerFields",
                    Form.TEXTS,
                    StepOverrides::getContainerFieldsList,
                    StepOverrides.Builder::addAllContainerFields)
            .form();

    private static final Form<PreStartStep> STEP = Shape.of(PreStartStep::newBuilder, PreStartStep.Builder::build)
            .putIfNotEmpty("Command", Form.TEXTS, PreStartStep::getCommandList, PreStartStep.Builder::addAllCommand)
            .putIfNotEmpty("Image", Form.TEXT, PreStartStep::getImage, PreStartStep.Builder::setImage)
            .putIfNotEmpty("User", Form.TEXT, PreStartStep::getUser, PreStartStep.Builder::setUser)
            .putIfNotEmpty("Dir", Form.TEXT, PreStartStep::getDir, PreStartStep.Builder::setDir)
            .putIfNotEmpty("Env", Form.TEXTS, PreStartStep::getEnvList, PreStartStep.Builder::addAllEnv)
            .putIfNotEmpty("Privileged", Form.SWITCH, PreStartStep::getPrivileged, PreStartStep.Builder::setPrivileged)
            .putIfPresent(
                    "Overrides",
                    OVERRIDES,
                    PreStartStep::hasOverrides,
                    PreStartStep::getOverrides,
                    PreStartStep.Builder::setOverrides)
            .putIfPresent(
                    "Timeout",
                    Form.DURATION,
                    PreStartStep::hasTimeout,
                    PreStartStep::getTimeout,
                    (step, timeout) -> step.setTimeout(timeout))
            .form();

    private static final Part<ResourceRequirements, ResourceRequirements.Builder> RESOURCES = Part.always(
            "TaskTemplate.Resources",
            spec -> spec.getTask().getResources(),
            spec -> spec.getTaskBuilder().getResourcesBuilder());
    private static final Part<Resources, Resources.Builder> LIMITS = Part.always(
            "TaskTemplate.Resources.Limits",
            spec -> spec.getTask().getResources().getLimits(),
            spec -> spec.getTaskBuilder().getResourcesBuilder().getLimitsBuilder());
    private static final Part<Resources, Resources.Builder> RESERVATIONS = Part.always(
            "TaskTemplate.Resources.Reservations",
            spec -> spec.getTask().getResources().getReservations(),
            spec -> spec.getTaskBuilder().getResourcesBuilder().getReservationsBuilder());
    private static final Part<RestartPolicy, RestartPolicy.Builder> RESTART = new Part<>(
            "TaskTemplate.RestartPolicy",
            spec -> spec.getTask().hasRestart(),
            spec -> spec.getTask().getRestart(),
            spec -> spec.getTaskBuilder().getRestartBuilder(),
            spec -> spec.getTaskBuilder().getRestartBuilder().setCondition(RestartCondition.ANY));
    private static final Part<Placement, Placement.Builder> PLACEMENT = Part.always(
            "TaskTemplate.Placement",
            spec -> spec.getTask().getPlacement(),
            spec -> spec.getTaskBuilder().getPlacementBuilder());
    private static final Part<Driver, Driver.Builder> LOG = new Part<>(
            "TaskTemplate.LogDriver",
            spec -> spec.getTask().hasLogDriver(),
            spec -> spec.getTask().getLogDriver(),
            spec -> spec.getTaskBuilder().getLogDriverBuilder(),
            spec -> {});

    public static final Field<Long> CPU_LIMIT =
            LIMITS.field("NanoCPUs", Form.NUMBER, Resources::getNanoCpus, Resources.Builder::setNanoCpus);
    public static final Field<Long> MEMORY_LIMIT =
            LIMITS.field("MemoryBytes", Form.NUMBER, Resources::getMemoryBytes, Resources.Builder::setMemoryBytes);
    public static final Field<Long> PROCESS_LIMIT = CONTAINER
            .shownAt(LIMITS.path())
            .field("Pids", Form.NUMBER, ContainerSpec::getPidsLimit, ContainerSpec.Builder::setPidsLimit);
    public static final Field<Long> CPU_RESERVATION =
            RESERVATIONS.field("NanoCPUs", Form.NUMBER, Resources::getNanoCpus, Resources.Builder::setNanoCpus);
    public static final Field<Long> MEMORY_RESERVATION = RESERVATIONS.field(
            "MemoryBytes", Form.NUMBER, Resources::getMemoryBytes, Resources.Builder::setMemoryBytes);
    public static final Field<List<GenericResource>> GENERIC_RESERVATIONS = RESERVATIONS.field(
            "GenericResources",
            GENERIC.list(),
            Resources::getGenericList,
            (reservations, resources) -> reservations.clearGeneric().addAllGeneric(resources));
    public static final Field<Long> SWAP = RESOURCES.field(
            "SwapBytes",
            Form.NUMBER,
            resources -> resources.getSwapBytes().getValue(),
            (resources, bytes) -> resources.setSwapBytes(Int64Value.of(bytes)),
            ResourceRequirements::hasSwapBytes);
    public static final Field<Long> SWAPPINESS = RESOURCES.field(
            "MemorySwappiness",
            Form.NUMBER,
            resources -> resources.getMemorySwappiness().getValue(),
            TaskFields::setSwappiness,
            ResourceRequirements::hasMemorySwappiness);

    public static final Field<RestartCondition> RESTART_CONDITION = RESTART.field(
            "Condition",
            Form.word(RestartCondition.class, RestartCondition.ANY),
            RestartPolicy::getCondition,
            RestartPolicy.Builder::setCondition);
    public static final Field<Duration> RESTART_DELAY = RESTART.field(
            "Delay", Form.DURATION, RestartPolicy::getDelay, RestartPolicy.Builder::setDelay, RestartPolicy::hasDelay);
    public static final Field<Long> RESTART_ATTEMPTS = RESTART.field(
                    "MaxAttempts", Form.COUNT, RestartPolicy::getMaxAttempts, RestartPolicy.Builder::setMaxAttempts)
            .always();
    public static final Field<Duration> RESTART_WINDOW = RESTART.field(
            "Window",
            Form.DURATION,
            RestartPolicy::getWindow,
            RestartPolicy.Builder::setWindow,
            RestartPolicy::hasWindow);

    public static final Field<List<String>> CONSTRAINTS = PLACEMENT.field(
            "Constraints",
            Form.TEXTS,
            Placement::getConstraintsList,
            (placement, constraints) -> placement.clearConstraints().addAllConstraints(constraints));
    public static final Field<List<PlacementPreference>> PREFERENCES = PLACEMENT.field(
            "Preferences",
            PREFERENCE.list(),
            Placement::getPreferencesList,
            (placement, preferences) -> placement.clearPreferences().addAllPreferences(preferences));

    /** The maximum number of replicas per node ({@code --replicas-max-per-node}). */
    public static final Field<Long> MOST_PER_NODE =
            PLACEMENT.field("MaxReplicas", Form.COUNT, Placement::getMaxReplicas, Placement.Builder::setMaxReplicas);
    /** The scheduling strategy. A Skep extension. */
    public static final Field<String> STRATEGY =
            PLACEMENT.field("Strategy", Form.TEXT, Placement::getStrategy, Placement.Builder::setStrategy);

    public static final Field<List<Platform>> PLATFORMS = PLACEMENT.field(
            "Platforms",
            PLATFORM.list(),
            Placement::getPlatformsList,
            (placement, platforms) -> placement.clearPlatforms().addAllPlatforms(platforms));

    public static final Field<String> LOG_DRIVER =
            LOG.field("Name", Form.TEXT, Driver::getName, Driver.Builder::setName);
    public static final Field<Map<String, String>> LOG_OPTIONS = LOG.field(
            "Options",
            Form.LABELS,
            Driver::getOptionsMap,
            (driver, options) -> driver.clearOptions().putAllOptions(options));
    public static final Field<List<NetworkAttachmentConfig>> NETWORKS = TASK.field(
            "Networks",
            NETWORK.list(),
            TaskSpec::getNetworksList,
            (task, networks) -> task.clearNetworks().addAllNetworks(networks));
    public static final Field<Long> FORCE_UPDATE = TASK.field(
                    "ForceUpdate", Form.COUNT, TaskSpec::getForceUpdate, TaskSpec.Builder::setForceUpdate)
            .always();
    /** The steps that run before the tasks of a new specification. A Skep extension. */
    public static final Field<List<PreStartStep>> PRE_START =
            TASK.field("PreStart", STEP.list(), TaskSpec::getPreStartList, TaskFields::setPreStart);

    static final List<Field<?>> ALL = List.of(
            CPU_LIMIT,
            MEMORY_LIMIT,
            PROCESS_LIMIT,
            CPU_RESERVATION,
            MEMORY_RESERVATION,
            GENERIC_RESERVATIONS,
            SWAP,
            SWAPPINESS,
            RESTART_CONDITION,
            RESTART_DELAY,
            RESTART_ATTEMPTS,
            RESTART_WINDOW,
            LOG_DRIVER,
            LOG_OPTIONS,
            CONSTRAINTS,
            PREFERENCES,
            MOST_PER_NODE,
            STRATEGY,
            PLATFORMS,
            NETWORKS,
            FORCE_UPDATE,
            PRE_START);

    private TaskFields() {}

    private static TaskSpec toTask(StepOverrides overrides) {
        TaskSpec.Builder task = TaskSpec.newBuilder().setContainer(overrides.getContainer());
        return (overrides.hasResources() ? task.setResources(overrides.getResources()) : task).build();
    }

    private static void setOverrides(StepOverrides.Builder overrides, TaskSpec task) {
        if (task.getContainer().getSerializedSize() > 0) {
            overrides.setContainer(task.getContainer());
        }
        if (task.hasResources()) {
            overrides.setResources(task.getResources());
        }
    }

    private static void setPreStart(TaskSpec.Builder task, List<PreStartStep> steps) {
        task.clearPreStart().addAllPreStart(steps);
    }

    /** A negative value selects the kernel's default. */
    private static void setSwappiness(ResourceRequirements.Builder resources, long value) {
        if (value < 0) {
            resources.clearMemorySwappiness();
        } else {
            resources.setMemorySwappiness(Int64Value.of(value));
        }
    }
}
