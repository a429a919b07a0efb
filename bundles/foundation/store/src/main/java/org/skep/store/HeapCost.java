package org.skep.store;

import com.google.protobuf.Message;
import java.util.stream.Stream;
import org.skep.protocol.Annotations;
import org.skep.protocol.Cluster;
import org.skep.protocol.Config;
import org.skep.protocol.ContainerSpec;
import org.skep.protocol.EndpointSpec;
import org.skep.protocol.Network;
import org.skep.protocol.Node;
import org.skep.protocol.PreStartStep;
import org.skep.protocol.Secret;
import org.skep.protocol.Service;
import org.skep.protocol.ServiceSpec;
import org.skep.protocol.Task;
import org.skep.protocol.TaskSpec;
import org.skep.protocol.TaskState;
import org.skep.protocol.UpdateConfig;
import org.skep.protocol.Volume;
import org.skep.protocol.extension.PluginResource;
import org.skep.protocol.extension.PluginValue;
import org.skep.protocol.revision.Revision;

/**
 * Estimates the memory that an object needs on a manager, in bytes. An estimate covers the stored object, its indexes
 * and one temporary copy. Tasks share their parsed specifications and are copied only in serialized form, outside the
 * heap. {@code HeapCostTest} compares the estimates with measured sizes.
 *
 * <p>The estimates leave out versions, states and swarm settings, so that changes such as draining a node or rotating
 * a token never count as growth.
 */
public final class HeapCost {

    /** The indexes that the leader's loops keep for a task that has not finished. */
    private static final long ACTIVE_TASK = 300;

    /** The older versions of a slot's tasks and indexes, which the leader's loops hold while they replace the task. */
    private static final long REPLACEMENT = 2_000;

    /** The topology entry and the allocated addresses of such a task on one network. */
    private static final long ACTIVE_ATTACHMENT = 1_500;

    /** The heap of a task without networks. A larger task is charged twice its serialized size. */
    private static final long MIN_TASK = 1_140;

    private static final long OBJECT = 4_000;

    /** Includes the node's session and its TLS connection. */
    private static final long NODE = 64_000;

    private static final long PER_SERIALIZED_BYTE = 3;

    /** An element of a list or map, such as a label, needs far more heap than its serialized size. */
    private static final long ELEMENT = 150;

    /** The serialized size of the IDs, timestamps and status that a task gets during its life. */
    private static final long TASK_STATUS_SIZE = 400;

    /** The serialized size of a task's addresses on one network, with its copy of the network. */
    private static final long ATTACHMENT_SIZE = 450;

    private HeapCost() {}

    public static long of(Message object) {
        return switch (object) {
            case Task task -> ofTask(task);
            case Service service -> {
                long retained = service.hasRetainedSpec() ? ofSpec(service.getRetainedSpec()) : 0;
                yield OBJECT + ofSpec(service.getSpec()) + ofSpec(service.getPreviousSpec()) + retained;
            }
            case Revision revision ->
                OBJECT
                        + ofSpec(revision.getSpec())
                        + ofBytes(revision.getStack())
                        + ofBytes(revision.getRecord())
                        + Stream.of(
                                        revision.getStack(),
                                        revision.getRecord().getBefore(),
                                        revision.getRecord().getAfter(),
                                        revision.getRecord().getReplaced())
                                .flatMap(stack -> stack.getServicesList().stream())
                                .mapToLong(HeapCost::ofSpec)
                                .sum();
            case Node node ->
                NODE + ofBytes(node.getDescription()) + ofLabeled(node.getSpec().getAnnotations());
            case Cluster cluster ->
                OBJECT
                        + ofBytes(cluster.getAccess())
                        + cluster.getMigrationJournal().size()
                        + Stream.concat(cluster.getPluginsList().stream(), cluster.getDisabledPluginsList().stream())
                                .mapToLong(plugin -> OBJECT + ofBytes(plugin))
                                .sum();
            case Secret secret -> ofObject(secret.getSpec(), secret.getSpec().getAnnotations());
            case Config config -> ofObject(config.getSpec(), config.getSpec().getAnnotations());
            case Network network ->
                ofObject(network.getSpec(), network.getSpec().getAnnotations());
            case Volume volume -> ofObject(volume.getSpec(), volume.getSpec().getAnnotations());
            case PluginResource resource ->
                OBJECT
                        + ofBytes(resource.getValue())
                        + 2 * ELEMENT * countValues(resource.getValue())
                        + resource.getEventsList().stream()
                                .mapToLong(event -> ofBytes(event) + 2 * ELEMENT * (1 + event.getAttributesCount()))
                                .sum();
            default ->
                throw new IllegalArgumentException(
                        "not an object of the cluster: " + object.getClass().getName());
        };
    }

    /** Returns the cost of one finished task of a service. */
    public static long ofTask(ServiceSpec spec) {
        return ofTask(spec.getTask(), spec.getAnnotations(), spec.getEndpoint(), 0);
    }

    /** Returns how much more a task of the service costs until the task has finished. */
    public static long extraWhileActive(ServiceSpec spec) {
        return extraWhileActive(spec.getTask(), spec.getEndpoint());
    }

    /** Returns the memory that the leader needs to replace tasks of the service during an update or a rollback. */
    public static long ofUpdate(ServiceSpec spec, long slots) {
        long inUpdate = spec.hasUpdate() ? replacedAtOnce(spec.getUpdate(), slots) : 0;
        long inRollback = spec.hasRollback() ? replacedAtOnce(spec.getRollback(), slots) : 0;
        return REPLACEMENT * Math.max(inUpdate, inRollback);
    }

    private static long replacedAtOnce(UpdateConfig config, long slots) {
        return config.getParallelism() <= 0 ? slots : Math.min(config.getParallelism(), slots);
    }

    private static long extraWhileActive(TaskSpec spec, EndpointSpec endpoint) {
        return ACTIVE_TASK + ACTIVE_ATTACHMENT * countAttachments(spec, endpoint);
    }

    private static long ofTask(Task task) {
        EndpointSpec endpoint = task.getEndpoint().getSpec();
        boolean active = task.getDesiredState().getNumber() <= TaskState.COMPLETE_VALUE;
        return (active ? extraWhileActive(task.getSpec(), endpoint) : 0)
                + ofTask(task.getSpec(), task.getServiceAnnotations(), endpoint, task.getSerializedSize());
    }

    /** A new task costs as much as it will after it has started, because nothing can refuse that growth. */
    private static long ofTask(TaskSpec spec, Annotations annotations, EndpointSpec endpoint, long actualSize) {
        long expectedSize = TASK_STATUS_SIZE
                + ATTACHMENT_SIZE * countAttachments(spec, endpoint)
                + spec.getSerializedSize()
                + annotations.getSerializedSize()
                + 2L * endpoint.getSerializedSize();
        return Math.max(MIN_TASK, 2 * Math.max(expectedSize, actualSize));
    }

    /** Published ports attach a task to the ingress network. */
    private static long countAttachments(TaskSpec spec, EndpointSpec endpoint) {
        return (long) spec.getNetworksCount() + Math.min(1, endpoint.getPortsCount());
    }

    /** A specification is not shared with other objects, so the stored object and its copy both have the elements. */
    private static long ofSpec(ServiceSpec spec) {
        return ofBytes(spec) + 2 * ELEMENT * countElements(spec.getTask(), spec.getAnnotations(), spec.getEndpoint());
    }

    private static long countElements(TaskSpec spec, Annotations annotations, EndpointSpec endpoint) {
        ContainerSpec container = spec.getContainer();
        long strings = (long) container.getEnvCount()
                + container.getArgsCount()
                + container.getCommandCount()
                + container.getHostsCount()
                + container.getLabelsCount()
                + container.getSysctlsCount()
                + spec.getPlacement().getConstraintsCount()
                + annotations.getLabelsCount();
        for (PreStartStep step : spec.getPreStartList()) {
            strings += (long) step.getCommandCount() + step.getEnvCount();
        }
        long messages = (long) container.getMountsCount()
                + container.getSecretsCount()
                + container.getConfigsCount()
                + spec.getPreStartCount()
                + endpoint.getPortsCount();
        return strings + 2 * messages;
    }

    private static long countValues(PluginValue value) {
        return 1
                + Stream.concat(
                                value.getList().getItemsList().stream(),
                                value.getRecord().getFieldsMap().values().stream())
                        .mapToLong(HeapCost::countValues)
                        .sum();
    }

    private static long ofObject(Message spec, Annotations annotations) {
        return OBJECT + ofBytes(spec) + 2 * ELEMENT * annotations.getLabelsCount();
    }

    private static long ofLabeled(Annotations annotations) {
        return ofBytes(annotations) + 2 * ELEMENT * annotations.getLabelsCount();
    }

    private static long ofBytes(Message part) {
        return PER_SERIALIZED_BYTE * part.getSerializedSize();
    }
}
