package org.skep.compose.mapping;

import com.google.protobuf.Descriptors.FieldDescriptor;
import java.util.Set;
import java.util.function.Predicate;
import org.skep.protocol.ContainerSpec;
import org.skep.protocol.PreStartStep;
import org.skep.protocol.PreStartSteps;
import org.skep.protocol.StepOverrides;
import org.skep.protocol.TaskSpec;

/**
 * Stores the settings of a pre-start step that the step would not get from its service.
 *
 * @param hasKey whether the step itself has a key
 */
record StepDifferences(TaskSpec step, TaskSpec service, Predicate<String> hasKey) {

    PreStartStep.Builder addTo(PreStartStep.Builder result) {
        ContainerSpec own = step.getContainer();
        boolean hasImage = hasKey.test("image");
        result.addAllCommand(own.getArgsList())
                .setImage(hasImage ? own.getImage() : "")
                .setUser(hasImage || hasKey.test("user") ? own.getUser() : "")
                .setDir(hasImage || hasKey.test("working_dir") ? own.getDir() : "")
                .setPrivileged(hasKey.test("privileged") && own.getHost().getPrivileged());
        Set<String> inherited = Set.copyOf(service.getContainer().getEnvList());
        own.getEnvList().stream()
                .filter(variable -> !inherited.contains(variable))
                .forEach(result::addEnv);
        StepOverrides overrides = overrides(result.getPrivileged());
        return overrides.equals(StepOverrides.getDefaultInstance()) ? result : result.setOverrides(overrides);
    }

    private StepOverrides overrides(boolean privileged) {
        ContainerSpec own = step.getContainer();
        ContainerSpec.Builder inherited = service.getContainer().toBuilder().clearCommand();
        if (hasKey.test("image")) {
            inherited.clearGroups();
        }
        if (privileged) {
            inherited.getHostBuilder().setPrivileged(true);
        }
        StepOverrides.Builder overrides = StepOverrides.newBuilder();
        for (FieldDescriptor field : PreStartSteps.OVERRIDABLE_FIELDS) {
            if (!own.getField(field).equals(inherited.getField(field))) {
                overrides.addContainerFields(field.getName());
                if (own.getAllFields().containsKey(field)) {
                    overrides.getContainerBuilder().setField(field, own.getField(field));
                }
            }
        }
        own.getLabelsMap().forEach((name, value) -> {
            if (!value.equals(inherited.getLabelsMap().get(name))) {
                overrides.getContainerBuilder().putLabels(name, value);
            }
        });
        if (!step.getResources().equals(service.getResources())) {
            overrides.setResources(step.getResources());
        }
        return overrides.build();
    }
}
