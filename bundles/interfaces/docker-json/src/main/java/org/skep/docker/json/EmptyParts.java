package org.skep.docker.json;

import static org.skep.protocol.ContainerSpec.HEALTHCHECK_FIELD_NUMBER;
import static org.skep.protocol.ContainerSpec.PRIVILEGES_FIELD_NUMBER;
import static org.skep.protocol.ResourceRequirements.LIMITS_FIELD_NUMBER;
import static org.skep.protocol.ResourceRequirements.RESERVATIONS_FIELD_NUMBER;
import static org.skep.protocol.ServiceSpec.ENDPOINT_FIELD_NUMBER;
import static org.skep.protocol.TaskSpec.LOG_DRIVER_FIELD_NUMBER;
import static org.skep.protocol.TaskSpec.PLACEMENT_FIELD_NUMBER;
import static org.skep.protocol.TaskSpec.RESOURCES_FIELD_NUMBER;

import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import org.skep.protocol.ServiceSpec;
import org.skep.protocol.TaskSpec;

/**
 * Normalizes a service spec by removing empty nested messages. Such messages have no effect, but they make the spec
 * differ from the stored spec, which would cause the tasks to be replaced.
 */
public final class EmptyParts {

    private EmptyParts() {}

    /**
     * Builds the spec without its empty nested messages.
     *
     * @param before the previous spec; an empty message is kept if the previous spec has the same field set
     */
    public static ServiceSpec drop(ServiceSpec.Builder spec, ServiceSpec before) {
        TaskSpec previousTask = before.getTask();
        TaskSpec.Builder task = spec.getTaskBuilder();
        if (task.hasResources() || previousTask.hasResources()) {
            drop(
                    task.getResourcesBuilder(),
                    previousTask.getResources(),
                    LIMITS_FIELD_NUMBER,
                    RESERVATIONS_FIELD_NUMBER);
        }
        drop(
                task.getContainerBuilder(),
                previousTask.getContainer(),
                HEALTHCHECK_FIELD_NUMBER,
                PRIVILEGES_FIELD_NUMBER);
        drop(task, previousTask, RESOURCES_FIELD_NUMBER, PLACEMENT_FIELD_NUMBER, LOG_DRIVER_FIELD_NUMBER);
        drop(spec, before, ENDPOINT_FIELD_NUMBER);
        return spec.build();
    }

    private static void drop(Message.Builder after, Message before, int... fieldNumbers) {
        for (int fieldNumber : fieldNumbers) {
            FieldDescriptor field = after.getDescriptorForType().findFieldByNumber(fieldNumber);
            if (after.hasField(field)
                    && !before.hasField(field)
                    && ((Message) after.getField(field)).getSerializedSize() == 0) {
                after.clearField(field);
            }
        }
    }
}
