package org.skep.control.server.volume;

import org.skep.api.SkepException;
import org.skep.control.server.ManagerDriverRegistry;
import org.skep.control.support.ErrorValues;
import org.skep.protocol.BindMounts;
import org.skep.protocol.Driver;
import org.skep.protocol.Mount;
import org.skep.protocol.ServiceSpec;
import org.skep.store.View;

/** Validates the driver and options of the named volumes that a service mounts. */
public record VolumeMountValidator(ManagerDriverRegistry drivers) {

    public void check(ServiceSpec spec, View view) {
        for (Mount mount : spec.getTask().getContainer().getMountsList()) {
            Driver requested = mount.getVolumeOptions().getDriverConfig();
            if (mount.getType() == Mount.Type.VOLUME && !mount.getSource().isEmpty()) {
                view.volumes()
                        .named(mount.getSource())
                        .ifPresentOrElse(
                                volume -> checkSameDriver(
                                        mount.getSource(),
                                        volume.getSpec().getDriver().getName(),
                                        requested.getName()),
                                () -> drivers.checkVolume(requested));
            }
        }
    }

    private static void checkSameDriver(String volume, String driver, String requested) {
        if (!requested.isEmpty() && !driver.equals(requested)) {
            throw SkepException.user(
                    "INVALID_MOUNT",
                    "volume " + volume + " has the driver " + driver + ", not " + ErrorValues.sanitize(requested),
                    "omit volume-driver");
        }
    }

    /** A stored value stays valid, so that its service can still be updated. */
    public static void checkRelocateLabel(ServiceSpec before, ServiceSpec after) {
        String label = BindMounts.RELOCATE_LABEL;
        String value = after.getAnnotations().getLabelsOrDefault(label, BindMounts.EMPTY);
        if (!value.equals(BindMounts.EMPTY)
                && !value.equals(before.getAnnotations().getLabelsOrDefault(label, null))) {
            throw SkepException.user(
                    "INVALID_LABEL",
                    "invalid value \"" + ErrorValues.sanitize(value) + "\" of label " + label + " of service "
                            + after.getAnnotations().getName(),
                    "use " + label + "=" + BindMounts.EMPTY + ", or remove the label");
        }
    }
}
