package org.skep.docker.json;

import static org.skep.docker.json.Part.SERVICE;

import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.skep.protocol.EndpointSpec;
import org.skep.protocol.EndpointSpec.ResolutionMode;
import org.skep.protocol.GlobalJob;
import org.skep.protocol.GlobalService;
import org.skep.protocol.NetworkAttachmentConfig;
import org.skep.protocol.PortConfig;
import org.skep.protocol.ReplicatedJob;
import org.skep.protocol.ReplicatedService;
import org.skep.protocol.ServiceDependency;
import org.skep.protocol.ServiceSpec;
import org.skep.protocol.ServiceSpec.ModeCase;
import org.skep.template.Fields;

/**
 * The fields of a service spec outside its task template, and the list of all fields. Each {@link Field} belongs to a
 * nested message (a {@link Part}) and has a value codec (a {@link Form}).
 */
public final class SpecFields {

    static final Form<PortConfig> PORT = Shape.of(PortConfig::newBuilder, PortConfig.Builder::build)
            .putIfNotEmpty("Name", Form.TEXT, PortConfig::getName, PortConfig.Builder::setName)
            .put(
                    "Protocol",
                    Form.word(PortConfig.Protocol.class),
                    PortConfig::getProtocol,
                    PortConfig.Builder::setProtocol)
            .put("TargetPort", Form.SMALL, PortConfig::getTargetPort, PortConfig.Builder::setTargetPort)
            .putIfNotEmpty(
                    "PublishedPort", Form.SMALL, PortConfig::getPublishedPort, PortConfig.Builder::setPublishedPort)
            .put(
                    "PublishMode",
                    Form.word(PortConfig.PublishMode.class),
                    PortConfig::getPublishMode,
                    PortConfig.Builder::setPublishMode)
            .putIfNotEmpty("HostIP", Form.TEXT, PortConfig::getHostIp, PortConfig.Builder::setHostIp)
            .form();
    private static final Form<ServiceDependency> DEPENDENCY = Shape.of(
                    ServiceDependency::newBuilder, ServiceDependency.Builder::build)
            .put("Service", Form.TEXT, ServiceDependency::getService, ServiceDependency.Builder::setService)
            .put(
                    "Condition",
                    Form.word(ServiceDependency.Condition.class),
                    ServiceDependency::getCondition,
                    ServiceDependency.Builder::setCondition)
            .putIfNotEmpty("Restart", Form.SWITCH, ServiceDependency::getRestart, ServiceDependency.Builder::setRestart)
            .form();
    /**
     * Encodes a mode such as {@code "Global": {}}. The empty object still counts as true in a {@code --format}
     * template.
     */
    private static final Form<Boolean> EMPTY_OBJECT = new Form<>(on -> Fields.of(Map.of()), value -> true);

    private static final Part<ServiceSpec, ServiceSpec.Builder> MODE = SERVICE.shownAt("Mode");
    private static final Part<ReplicatedService, ReplicatedService.Builder> REPLICATED = new Part<>(
            "Mode.Replicated",
            spec -> spec.hasReplicated() || spec.getModeCase() == ModeCase.MODE_NOT_SET,
            ServiceSpec::getReplicated,
            ServiceSpec.Builder::getReplicatedBuilder,
            spec -> spec.getReplicatedBuilder().setReplicas(1));
    private static final Part<ReplicatedJob, ReplicatedJob.Builder> JOB = new Part<>(
            "Mode.ReplicatedJob",
            ServiceSpec::hasReplicatedJob,
            ServiceSpec::getReplicatedJob,
            ServiceSpec.Builder::getReplicatedJobBuilder,
            spec -> spec.getReplicatedJobBuilder().setMaxConcurrent(1).setTotalCompletions(1));
    private static final Part<EndpointSpec, EndpointSpec.Builder> ENDPOINT =
            Part.always("EndpointSpec", ServiceSpec::getEndpoint, ServiceSpec.Builder::getEndpointBuilder);

    public static final Field<String> NAME = SERVICE.field(
                    "Name",
                    Form.TEXT,
                    spec -> spec.getAnnotations().getName(),
                    (spec, name) -> spec.getAnnotationsBuilder().setName(name))
            .always();
    public static final Field<Map<String, String>> LABELS = SERVICE.field(
                    "Labels",
                    Form.LABELS,
                    spec -> spec.getAnnotations().getLabelsMap(),
                    (spec, labels) -> spec.getAnnotationsBuilder().clearLabels().putAllLabels(labels))
            .always();
    public static final Field<Boolean> GLOBAL = MODE.field(
            "Global",
            EMPTY_OBJECT,
            ServiceSpec::hasGlobal,
            (spec, on) -> spec.setGlobal(GlobalService.getDefaultInstance()),
            ServiceSpec::hasGlobal);
    public static final Field<Boolean> GLOBAL_JOB = MODE.field(
            "GlobalJob",
            EMPTY_OBJECT,
            ServiceSpec::hasGlobalJob,
            (spec, on) -> spec.setGlobalJob(GlobalJob.getDefaultInstance()),
            ServiceSpec::hasGlobalJob);
    public static final Field<Long> REPLICAS = REPLICATED
            .field("Replicas", Form.COUNT, ReplicatedService::getReplicas, ReplicatedService.Builder::setReplicas)
            .always();
    /**
     * Whether the service is stopped, with the containers and data of its tasks kept for the next start. A Skep
     * extension.
     */
    public static final Field<Boolean> RESTING = REPLICATED.field(
            "Resting", Form.SWITCH, ReplicatedService::getResting, ReplicatedService.Builder::setResting);

    public static final Field<Long> MAX_CONCURRENT = JOB.field(
                    "MaxConcurrent",
                    Form.COUNT,
                    ReplicatedJob::getMaxConcurrent,
                    ReplicatedJob.Builder::setMaxConcurrent)
            .always();
    public static final Field<Long> TOTAL_COMPLETIONS = JOB.field(
                    "TotalCompletions",
                    Form.COUNT,
                    ReplicatedJob::getTotalCompletions,
                    ReplicatedJob.Builder::setTotalCompletions)
            .always();
    public static final Field<List<PortConfig>> PORTS = ENDPOINT.field(
            "Ports",
            PORT.list(),
            EndpointSpec::getPortsList,
            (endpoint, ports) -> endpoint.clearPorts().addAllPorts(ports));
    public static final Field<ResolutionMode> ENDPOINT_MODE = ENDPOINT.field(
            "Mode", Form.word(ResolutionMode.class), EndpointSpec::getMode, EndpointSpec.Builder::setMode);
    /** The services that this service depends on. A Skep extension. */
    public static final Field<List<ServiceDependency>> DEPENDS_ON = SERVICE.field(
            "DependsOn",
            DEPENDENCY.list(),
            ServiceSpec::getDependsOnList,
            (spec, dependencies) -> spec.clearDependsOn().addAllDependsOn(dependencies));
    /** Whether a global service or an on-demand job is stopped. A Skep extension. */
    public static final Field<Boolean> STOPPED =
            SERVICE.field("Stopped", Form.SWITCH, ServiceSpec::getStopped, ServiceSpec.Builder::setStopped);

    /** The top-level Networks field of old clients. The swarm stores networks in the task template. */
    private static final Field<List<NetworkAttachmentConfig>> DEPRECATED_NETWORKS = SERVICE.field(
            "Networks",
            TaskFields.NETWORK.list(),
            ServiceSpec::getNetworksList,
            (spec, networks) -> spec.clearNetworks().addAllNetworks(networks));

    /** All fields of a service spec, in the order of Docker's JSON. */
    static final List<Field<?>> ALL = Stream.of(
                    List.of(NAME, LABELS),
                    ContainerFields.ALL,
                    TaskFields.ALL,
                    List.of(GLOBAL, GLOBAL_JOB, REPLICAS, RESTING, MAX_CONCURRENT, TOTAL_COMPLETIONS),
                    RolloutFields.UPDATE.all(),
                    RolloutFields.ROLLBACK.all(),
                    List.of(ENDPOINT_MODE, PORTS, DEPENDS_ON, STOPPED, DEPRECATED_NETWORKS))
            .<Field<?>>flatMap(List::stream)
            .toList();

    private SpecFields() {}
}
