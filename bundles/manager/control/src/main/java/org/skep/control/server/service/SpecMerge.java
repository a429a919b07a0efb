package org.skep.control.server.service;

import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import java.util.List;
import java.util.Set;
import org.skep.protocol.ServiceSpec;
import org.skep.protocol.TaskSpec;

/** Combines two changes of one service specification, field by field. An absent field or element is null. */
public final class SpecMerge {
    /** The fields that identify the elements of a list. Other lists, such as a command, are one value. */
    private static final Set<String> KEY_FIELDS =
            Set.of("key", "target", "target_port", "protocol", "secret_name", "config_name", "env");

    private static final Set<String> STRING_SETS = Set.of("constraints", "hosts", "capability_add", "capability_drop");
    private static final Set<String> VERSION_FIELDS = Set.of("secret_id", "config_id");

    private SpecMerge() {}

    /** Returns the target with the changes from the base to the current specification, which win conflicts. */
    public static ServiceSpec carry(ServiceSpec base, ServiceSpec target, ServiceSpec current) {
        return combine(base, target, current, false);
    }

    /** Like {@link #carry}, for a target that the base has replaced. Added routes get the protection of the target. */
    public static ServiceSpec carryBack(ServiceSpec base, ServiceSpec target, ServiceSpec current) {
        return combine(base, target, current, true);
    }

    private static ServiceSpec combine(
            ServiceSpec base, ServiceSpec target, ServiceSpec current, boolean targetIsOlder) {
        if (base.getModeCase() != target.getModeCase()) {
            // The service was replaced, and settings of one mode may be invalid in the other mode.
            return target;
        }
        ServiceSpec merged = (ServiceSpec) new Versions<Object>(base, target, current).merge(all -> merge(all, false));
        return merged.toBuilder()
                .setAnnotations(RouteLabelMerge.apply(
                        merged.getAnnotations(),
                        new Versions<>(base, target, current).map(ServiceSpec::getAnnotations),
                        targetIsOlder))
                .build();
    }

    /**
     * Like {@link #carryBack}, but the target wins conflicts in the settings of tasks. A second change of the same setting,
     * such as a new digest of the released image, depends on the first change.
     */
    public static ServiceSpec revert(ServiceSpec base, ServiceSpec target, ServiceSpec current) {
        Object task = new Versions<Object>(base.getTask(), target.getTask(), current.getTask())
                .merge(all -> merge(all, true));
        return carryBack(base, target, current).toBuilder()
                .setTask((TaskSpec) task)
                .build();
    }

    private static Object merge(Versions<Object> all, boolean targetWins) {
        if (!all.stream().allMatch(Message.class::isInstance) || isOneValue(all.map(Message.class::cast))) {
            return targetWins ? all.target() : all.current();
        }
        Versions<Message> messages = all.map(Message.class::cast);
        Message.Builder merged = messages.current().toBuilder();
        for (FieldDescriptor field : merged.getDescriptorForType().getFields()) {
            Object value = messages.map(
                            message -> field.isRepeated() || message.hasField(field) ? message.getField(field) : null)
                    .merge(changed -> mergeField(field, messages.map(message -> message.getField(field)), targetWins));
            merged.clearField(field);
            if (value != null) {
                merged.setField(field, value);
            }
        }
        return merged.build();
    }

    /** The parts of a duration, and of different alternatives such as two modes, do not combine. */
    private static boolean isOneValue(Versions<Message> messages) {
        return messages.current() instanceof com.google.protobuf.Duration
                || messages.current().getDescriptorForType().getOneofs().stream()
                        .anyMatch(oneof -> messages.stream()
                                        .map(message -> message.getOneofFieldDescriptor(oneof))
                                        .distinct()
                                        .count()
                                > 1);
    }

    private static Object mergeField(FieldDescriptor field, Versions<Object> all, boolean targetWins) {
        if (!field.isRepeated()) {
            return merge(all, targetWins && !VERSION_FIELDS.contains(field.getName()));
        }
        return Versions.mergeLists(
                all.map(list -> List.<Object>copyOf((List<?>) list)),
                element -> key(field, element),
                targetWins,
                element -> merge(element, targetWins));
    }

    private static Object key(FieldDescriptor list, Object element) {
        if (element instanceof Message message) {
            return message.getDescriptorForType().getFields().stream()
                    .filter(field -> !field.isRepeated() && KEY_FIELDS.contains(field.getName()))
                    .map(message::getField)
                    .toList();
        }
        if (list.getName().equals("env")) {
            return element.toString().split("=", 2)[0];
        }
        return STRING_SETS.contains(list.getName()) ? element : "";
    }
}
