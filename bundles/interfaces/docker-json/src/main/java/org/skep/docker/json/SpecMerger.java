package org.skep.docker.json;

import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.MapEntry;
import com.google.protobuf.Message;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Merges a client's update into the stored spec. Fields that the client did not change keep their exact stored value,
 * including details that JSON cannot express, such as an absent versus an empty message.
 */
final class SpecMerger {

    private SpecMerger() {}

    /**
     * Returns the spec to store.
     *
     * @param current the stored spec
     * @param roundTripped the stored spec after a conversion to JSON and back, once for each form in which a client may
     *     have read it; a field that equals one of these counts as unchanged
     * @param sent the spec in the client's request
     */
    @SuppressWarnings("unchecked")
    static <M extends Message> M merge(M current, List<M> roundTripped, M sent) {
        if (roundTripped.contains(sent)) {
            return current;
        }
        Message.Builder result = current.toBuilder();
        for (FieldDescriptor field : sent.getDescriptorForType().getFields()) {
            if (roundTripped.stream().anyMatch(variant -> fieldEquals(field, variant, sent))) {
                continue;
            }
            if (field.hasPresence()
                    && field.getJavaType() == FieldDescriptor.JavaType.MESSAGE
                    && current.hasField(field)
                    && sent.hasField(field)) {
                result.setField(
                        field,
                        merge(
                                (Message) current.getField(field),
                                roundTripped.stream()
                                        .filter(variant -> variant.hasField(field))
                                        .map(variant -> (Message) variant.getField(field))
                                        .toList(),
                                (Message) sent.getField(field)));
            } else {
                copy(field, sent, result);
            }
        }
        return (M) result.build();
    }

    static boolean fieldEquals(FieldDescriptor field, Message one, Message other) {
        if (field.hasPresence() && !(one.hasField(field) && other.hasField(field))) {
            return one.hasField(field) == other.hasField(field);
        }
        Object first = one.getField(field);
        Object second = other.getField(field);
        // The order of map entries is irrelevant.
        return field.isMapField() ? map(first).equals(map(second)) : first.equals(second);
    }

    private static Map<Object, Object> map(Object entries) {
        Map<Object, Object> map = new HashMap<>();
        for (Object entry : (List<?>) entries) {
            map.put(((MapEntry<?, ?>) entry).getKey(), ((MapEntry<?, ?>) entry).getValue());
        }
        return map;
    }

    private static void copy(FieldDescriptor field, Message from, Message.Builder to) {
        if (field.hasPresence() && !from.hasField(field)) {
            to.clearField(field);
        } else {
            to.setField(field, from.getField(field));
        }
    }
}
