package org.skep.control.server.authz;

import org.skep.api.ErrorCodes;
import org.skep.api.SkepException;
import org.skep.api.command.StackScope;
import org.skep.control.Stacks;
import org.skep.control.support.ControlErrors;
import org.skep.control.support.ErrorValues;
import org.skep.protocol.Annotations;
import org.skep.protocol.Mount;
import org.skep.protocol.ServiceSpec;
import org.skep.protocol.Volume;
import org.skep.rules.volume.VolumeUse;
import org.skep.store.Table;
import org.skep.store.View;

/**
 * Checks the volumes, images and dependencies that a limited user's service refers to. Networks, secrets and configs
 * are resolved in the {@link StackView}, and need no check.
 */
record ServiceReferenceCheck(View view, StackScope scope) {

    void check(ServiceSpec before, ServiceSpec after) {
        if (!after.getTask().equals(before.getTask())) {
            new ImagePolicy(view, scope).check(after);
            VolumeUse.mounts(after.getTask()).forEach(mount -> checkMount(mount, after.getAnnotations()));
        }
        after.getDependsOnList().stream()
                .filter(dependency -> !before.getDependsOnList().contains(dependency))
                .forEach(dependency -> checkDependency(dependency.getService(), Stacks.nameOf(after.getAnnotations())));
    }

    private void checkMount(Mount mount, Annotations service) {
        Table<Volume> visible = StackView.of(view, scope).volumes();
        if (!VolumeUse.isTemplate(mount)) {
            // The same transaction has created a missing volume.
            if (visible.named(mount.getSource()).isEmpty()) {
                throw ControlErrors.notFound("volume", mount.getSource());
            }
            return;
        }
        VolumeNamePattern names = VolumeNamePattern.of(service.getName(), mount);
        String stack = Stacks.nameOf(service);
        boolean matchesOther = names.volumes(view)
                .anyMatch(volume -> visible.get(volume.getId()).isEmpty());
        // The scheduler creates these volumes in the service's stack, unless the mount has another label.
        if (matchesOther
                || !stack.equals(mount.getVolumeOptions().getLabelsOrDefault(Stacks.LABEL, stack))
                || !new StackNamespace(view, scope).includes(stack, names)) {
            throw SkepException.user(
                    ErrorCodes.FORBIDDEN,
                    "cannot mount the volumes " + ErrorValues.sanitize(mount.getSource())
                            + ": the template can name a volume outside your stacks",
                    "use a name that starts with {{.Service.Name}}");
        }
    }

    /** A deploy may write the required service after its dependent. */
    private void checkDependency(String name, String stack) {
        boolean own = view.services()
                .named(name)
                .map(service -> scope.includes(Stacks.nameOf(service.getSpec().getAnnotations())))
                .orElseGet(() -> new StackNamespace(view, scope).includes(stack, VolumeNamePattern.exactly(name)));
        if (!own) {
            throw ControlErrors.notFound("service", name);
        }
    }
}
