package org.skep.docker.api.swarm;

import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.skep.docker.api.http.ApiVersion;
import org.skep.protocol.NetworkAttachmentConfig;
import org.skep.protocol.ResourceRequirements;
import org.skep.protocol.ServiceSpec;
import org.skep.protocol.UpdateConfig;

/**
 * Preserves the fields of a service that only Skep has: dependencies, strategies and host access. A Docker client that
 * reads a service and sends the service back drops these fields, but does not intend to clear the fields.
 */
final class ExtensionFieldMerger {

    /** Skep's extension fields in SwarmKit messages have numbers from this one up. */
    private static final int FIRST_EXTENSION_FIELD = 1000;

    /** SwarmKit fields that clients before API 1.52 do not have. */
    private static final Set<FieldDescriptor> UNSUPPORTED_BY_CLIENTS = Set.of(
            NetworkAttachmentConfig.getDescriptor().findFieldByName("addresses"),
            ResourceRequirements.getDescriptor().findFieldByName("swap_bytes"),
            ResourceRequirements.getDescriptor().findFieldByName("memory_swappiness"));

    private ExtensionFieldMerger() {}

    /** Returns the requested spec, plus the fields of the current spec that the Docker API cannot express. */
    static ServiceSpec merge(ServiceSpec current, ServiceSpec requested) {
        return (ServiceSpec) merge((Message) current, requested);
    }

    /** Like the other method, but a client that has the fields for swap can also clear them. */
    static ServiceSpec merge(ServiceSpec current, ServiceSpec requested, ApiVersion client) {
        ServiceSpec.Builder preserved = current.toBuilder();
        if (!client.isBefore(52) && current.getTask().hasResources()) {
            preserved.getTaskBuilder().getResourcesBuilder().clearSwapBytes().clearMemorySwappiness();
        }
        return merge(preserved.build(), requested);
    }

    private static Message merge(Message current, Message requested) {
        Message.Builder result = requested.toBuilder();
        current.getAllFields().forEach((field, value) -> {
            if (field.getNumber() >= FIRST_EXTENSION_FIELD || UNSUPPORTED_BY_CLIENTS.contains(field)) {
                if (isEmpty(requested, field)) {
                    result.setField(field, value);
                }
            } else if (field.getJavaType() == FieldDescriptor.JavaType.MESSAGE && !field.isMapField()) {
                if (field.isRepeated()) {
                    mergeElements((List<?>) value, field, requested, result);
                } else {
                    mergeMessage((Message) value, field, requested, result);
                }
            }
        });
        return result.build();
    }

    private static boolean isEmpty(Message message, FieldDescriptor field) {
        return field.isRepeated() ? message.getRepeatedFieldCount(field) == 0 : !message.hasField(field);
    }

    private static void mergeMessage(
            Message current, FieldDescriptor field, Message requested, Message.Builder result) {
        if (requested.hasField(field) && current.equals(requested.getField(field))) {
            return;
        }
        // If the request omits this message, its extension fields are normally preserved. The exceptions are a oneof
        // member, which another member replaces, and an update config, which clients omit to restore the defaults.
        boolean dropIfOmitted = field.getContainingOneof() != null || current instanceof UpdateConfig;
        if (requested.hasField(field) || !dropIfOmitted) {
            Message merged = merge(current, (Message) requested.getField(field));
            if (requested.hasField(field) || !merged.getAllFields().isEmpty()) {
                result.setField(field, merged);
            }
        }
    }

    /**
     * Restores the extension fields of list elements. A requested element is replaced by the current element that
     * equals it in all fields that clients support.
     */
    private static void mergeElements(
            List<?> current, FieldDescriptor field, Message requested, Message.Builder result) {
        List<Object> unmatched = new ArrayList<>(current);
        for (int i = 0; i < requested.getRepeatedFieldCount(field); i++) {
            Message element = (Message) requested.getRepeatedField(field, i);
            Optional<Object> match = unmatched.stream()
                    .filter(before -> merge((Message) before, element).equals(before))
                    .findFirst();
            if (match.isPresent()) {
                // Use each current element only once, because two elements can look equal to clients, such as one port
                // on two host addresses.
                unmatched.remove(match.get());
                result.setRepeatedField(field, i, match.get());
            }
        }
    }
}
