package org.skep.control.server.service;

import java.util.Optional;
import java.util.stream.Stream;
import org.skep.api.SkepException;
import org.skep.control.support.ErrorValues;
import org.skep.protocol.Mount;
import org.skep.protocol.ServiceSpec;
import org.skep.protocol.VolumeLocations;
import org.skep.rules.CheckedUpdates;
import org.skep.rules.volume.VolumeUse;
import org.skep.store.View;

/** Refuses canaries for a service that cannot run two revisions side by side. */
final class CanaryValidator {
    private CanaryValidator() {}

    static void check(ServiceSpec spec, View view) {
        String count = spec.getAnnotations().getLabelsOrDefault(CheckedUpdates.CANARY_LABEL, "0");
        if (CheckedUpdates.canaries(spec) == 0 && !count.equals("0")) {
            throw SkepException.user(
                    "INVALID_UPDATE_CONFIG",
                    "invalid number of canaries \"" + ErrorValues.sanitize(count) + "\"",
                    "use a number of tasks, such as 1");
        }
        if (CheckedUpdates.canaries(spec) > 0) {
            findObstacle(spec, view).ifPresent(obstacle -> {
                throw SkepException.user(
                        "INVALID_UPDATE_CONFIG",
                        "service " + spec.getAnnotations().getName() + " cannot have canaries: " + obstacle,
                        "set --update-canary 0; --update-max-error-rate also works without canaries");
            });
        }
    }

    private static Optional<String> findObstacle(ServiceSpec spec, View view) {
        if (!spec.hasReplicated()) {
            return Optional.of("the service's mode is not replicated");
        }
        Stream<String> addresses = spec.getTask().getNetworksList().stream()
                .flatMap(network -> network.getAddressesList().stream())
                .map(address -> "only one task can have the fixed address " + address);
        Stream<String> volumes = VolumeUse.mounts(spec.getTask()).stream()
                .filter(mount -> !mount.getReadonly() && isLocal(mount, view))
                .map(mount -> "two revisions would write to the local volume " + mount.getSource());
        return Stream.concat(addresses, volumes).findFirst();
    }

    private static boolean isLocal(Mount mount, View view) {
        return view.volumes()
                .named(mount.getSource())
                .map(volume -> VolumeLocations.isTracked(volume) || VolumeLocations.hasDriverData(volume))
                .orElseGet(
                        () -> VolumeLocations.isTracked(mount.getVolumeOptions().getDriverConfig()));
    }
}
