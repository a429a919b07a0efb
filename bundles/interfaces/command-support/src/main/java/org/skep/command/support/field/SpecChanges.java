package org.skep.command.support.field;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.skep.docker.json.TaskFields;
import org.skep.protocol.Mount;
import org.skep.protocol.MountOrBuilder;
import org.skep.protocol.ServiceSpec;

/** Describes the differences between two service specs in terms of {@code service update} flags. */
public final class SpecChanges {

    private SpecChanges() {}

    /** Never includes values that may be secret. Environment variables are listed by name only. */
    public static List<String> between(ServiceSpec before, ServiceSpec after) {
        ServiceSpec.Builder withNewSources = before.toBuilder();
        List<String> switches = new ArrayList<>();
        for (Mount next : after.getTask().getContainer().getMountsList()) {
            for (Mount.Builder old :
                    withNewSources.getTaskBuilder().getContainerBuilder().getMountsBuilderList()) {
                if (old.getTarget().equals(next.getTarget()) && !old.getSource().equals(next.getSource())) {
                    switches.add(next.getTarget() + ": " + source(old) + " -> " + source(next));
                    old.setType(next.getType()).setSource(next.getSource());
                }
            }
        }
        ServiceSpec rest = withNewSources.build();
        Stream<String> flags = Stream.concat(
                ServiceFields.ALL.stream().flatMap(setting -> setting.describeChanges(rest, after)), switches.stream());
        // No flag sets pre-start steps.
        boolean sameSteps = TaskFields.PRE_START.of(before).equals(TaskFields.PRE_START.of(after));
        Stream<String> steps = sameSteps ? Stream.empty() : Stream.of("pre-start steps");
        List<String> changes = Stream.concat(flags, steps).toList();
        return changes.isEmpty() && !before.equals(after) ? List.of("other settings") : changes;
    }

    private static String source(MountOrBuilder mount) {
        return mount.getType() == Mount.Type.TMPFS
                ? "tmpfs"
                : mount.getSource().isEmpty() ? "anonymous" : mount.getSource();
    }
}
