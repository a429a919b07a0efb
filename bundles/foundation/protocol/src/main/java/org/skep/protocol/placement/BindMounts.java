package org.skep.protocol.placement;

import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.skep.protocol.Mount;
import org.skep.protocol.ServiceSpec;

/** The rules for bind mounts that depend only on a service's specification. */
public final class BindMounts {
    /** With this label, the replacement of a task creates missing directories, as a new replica does. */
    private static final String RELOCATE_LABEL = "skep.bind.relocate";

    private static final String EMPTY = "empty";

    /** Each host has its own sockets, devices and temporary files, which are not a service's data. */
    private static final Pattern SYSTEM_PATH =
            Pattern.compile("/|/(dev|proc|sys|run|tmp|var/run|var/lib/docker/(containers|volumes)|lib/modules)/?"
                    + "|/(dev|proc|sys|run|var/run)/(?!media/).*|/var/lib/docker/?|.*\\.sock"
                    + "|/etc/(localtime|timezone|machine-id|hostname|hosts|resolv\\.conf|os-release)");

    private BindMounts() {}

    public static boolean isSystemPath(String path) {
        return SYSTEM_PATH.matcher(path).matches();
    }

    /** Returns whether the mount is a bind mount that a task can store data in. */
    public static boolean holdsData(Mount mount) {
        return mount.getType() == Mount.Type.BIND && !mount.getReadonly() && !isSystemPath(mount.getSource());
    }

    public static boolean mayStartEmpty(ServiceSpec spec) {
        return spec.getAnnotations().getLabelsOrDefault(RELOCATE_LABEL, "").equals(EMPTY);
    }

    public static String startEmptyAdvice(String service) {
        return "to start without the data, run \"service update --label-add " + RELOCATE_LABEL + "=" + EMPTY + " "
                + service + "\"";
    }

    /** Returns the paths with data of a service whose tasks may run on any node. */
    public static Stream<String> unconstrainedPaths(ServiceSpec spec) {
        boolean isPlaced = spec.hasGlobal()
                || spec.hasGlobalJob()
                || spec.getTask().getPlacement().getConstraintsCount() > 0
                || mayStartEmpty(spec);
        return spec.getTask().getContainer().getMountsList().stream()
                .filter(mount -> !isPlaced && holdsData(mount))
                .map(Mount::getSource);
    }

    /** Returns a warning for each such path that the service did not mount before. */
    public static Stream<String> warnings(ServiceSpec before, ServiceSpec after) {
        return unconstrainedPaths(after)
                .filter(path -> unconstrainedPaths(before).noneMatch(path::equals))
                .map(path -> "service " + after.getAnnotations().getName() + " writes to the bind mount " + path
                        + ", whose data Skep neither moves nor backs up; use a named volume, or add a placement"
                        + " constraint");
    }
}
