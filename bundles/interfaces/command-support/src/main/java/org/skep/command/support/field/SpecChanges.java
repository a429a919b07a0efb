package org.skep.command.support.field;

import java.util.List;
import java.util.stream.Stream;
import org.skep.docker.json.TaskFields;
import org.skep.protocol.ServiceSpec;

/** Describes the differences between two service specs in terms of {@code service update} flags. */
public final class SpecChanges {

    private SpecChanges() {}

    /** Never includes values that may be secret. Environment variables are listed by name only. */
    public static List<String> between(ServiceSpec before, ServiceSpec after) {
        Stream<String> flags = ServiceFields.ALL.stream().flatMap(setting -> setting.describeChanges(before, after));
        // No flag sets pre-start steps.
        boolean sameSteps = TaskFields.PRE_START.of(before).equals(TaskFields.PRE_START.of(after));
        Stream<String> steps = sameSteps ? Stream.empty() : Stream.of("pre-start steps");
        List<String> changes = Stream.concat(flags, steps).toList();
        return changes.isEmpty() && !before.equals(after) ? List.of("other settings") : changes;
    }
}
