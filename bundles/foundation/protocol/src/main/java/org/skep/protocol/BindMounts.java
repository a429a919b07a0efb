package org.skep.protocol;

import java.util.regex.Pattern;

/** The rules for bind mounts that depend only on a service's specification. */
public final class BindMounts {
    /** Gives all host paths of a service the policy {@code empty}. */
    public static final String RELOCATE_LABEL = "skep.bind.relocate";

    public static final String EMPTY = "empty";

    /** Each host has its own sockets, devices and temporary files, which are not a service's data. */
    private static final Pattern SYSTEM_PATH =
            Pattern.compile("/|/(dev|proc|sys|run|tmp|var/run|var/lib/docker/(containers|volumes)|lib/modules)/?"
                    + "|/(dev|proc|sys|run|var/run)/(?!media/).*|/var/lib/docker/?|.*\\.sock"
                    + "|/etc/(localtime|timezone|machine-id|hostname|hosts|resolv\\.conf|os-release)");

    private static final Pattern HOST_OWNED =
            Pattern.compile("/(bin|boot|dev(?!/shm/)|etc|lib|lib64|proc|sbin|sys|usr)/.*|.*\\.sock");

    private BindMounts() {}

    public static boolean isSystemPath(String path) {
        return SYSTEM_PATH.matcher(HostPaths.normalize(path)).matches();
    }

    /** Returns whether the mount is a bind mount that a task can store data in. */
    public static boolean holdsData(Mount mount) {
        return mount.getType() == Mount.Type.BIND && !mount.getReadonly() && !isSystemPath(mount.getSource());
    }

    /**
     * Returns whether a node creates the mount's source if it is missing. A directory in place of a file of the host,
     * such as {@code /etc/timezone}, would break other programs.
     */
    public static boolean mayCreate(Mount mount) {
        return mount.getBindOptions().getCreatemountpoint()
                && (holdsData(mount)
                        || !HOST_OWNED
                                .matcher(HostPaths.normalize(mount.getSource()))
                                .matches());
    }

    public static boolean mayStartEmpty(ServiceSpec spec) {
        return spec.getAnnotations().getLabelsOrDefault(RELOCATE_LABEL, "").equals(EMPTY);
    }
}
