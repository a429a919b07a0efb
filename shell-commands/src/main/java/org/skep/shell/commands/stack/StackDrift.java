package org.skep.shell.commands.stack;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.skep.command.support.field.SpecChanges;
import org.skep.command.support.stack.StackImages;
import org.skep.protocol.ServiceSpec;
import org.skep.protocol.stack.StackChange;

/** Describes how the services of a stack differ from a revision. */
final class StackDrift {

    private StackDrift() {}

    /** @param rollback the changes that would restore the revision */
    static Map<String, String> of(List<StackChange> rollback) {
        Map<String, String> drift = new TreeMap<>();
        for (StackChange change : rollback) {
            String difference = switch (change.getAction()) {
                case CREATE -> "removed";
                case REMOVE -> "added";
                case UPDATE -> String.join(", ", changedFields(change.getAfter(), change.getBefore()));
                default -> "";
            };
            if (change.getNoun().equals("service") && !difference.isEmpty()) {
                drift.put(change.getName(), difference);
            }
        }
        return drift;
    }

    private static List<String> changedFields(ServiceSpec declared, ServiceSpec current) {
        if (!withoutDigest(declared).equals(withoutDigest(current))) {
            return SpecChanges.between(declared, current);
        }
        ServiceSpec.Builder sameImage = declared.toBuilder();
        sameImage.getTaskBuilder().getContainerBuilder().setImage(StackImages.image(current));
        sameImage
                .getTaskBuilder()
                .getPlacementBuilder()
                .clearPlatforms()
                .addAllPlatforms(current.getTask().getPlacement().getPlatformsList());
        return SpecChanges.between(sameImage.build(), current);
    }

    private static String withoutDigest(ServiceSpec spec) {
        return StackImages.image(spec).replaceFirst("@.*", "");
    }
}
