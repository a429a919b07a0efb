package org.skep.api.runtime;

import java.util.Objects;
import java.util.Optional;

/**
 * A mount inside a task.
 *
 * @param source the absolute host path for {@link Type#BIND}; empty for {@link Type#TMPFS}; the path within the volume for {@link Type#VOLUME}, which is empty for the whole volume. The volume of a volume driver reaches the
 *     runtime as a bind mount of the path that the driver returned.
 * @param tmpfsSizeBytes the size limit; 0 for no limit
 * @param tmpfsMode the permission bits; 0 for the default
 * @param populate whether an empty volume is filled with the image's content at {@code target}
 * @param binding the options for {@link Type#BIND}
 * @param tmpfsOptions options other than size and mode, such as {@code exec,uid=1000}
 * @param volume the volume for {@link Type#VOLUME}
 */
public record TaskMount(
        Type type,
        String source,
        String target,
        boolean readOnly,
        Propagation propagation,
        long tmpfsSizeBytes,
        int tmpfsMode,
        boolean populate,
        Binding binding,
        String tmpfsOptions,
        Optional<RuntimeVolume> volume) {

    /** Creates a bind or tmpfs mount. */
    public TaskMount(
            Type type,
            String source,
            String target,
            boolean readOnly,
            Propagation propagation,
            long tmpfsSizeBytes,
            int tmpfsMode,
            boolean populate,
            Binding binding,
            String tmpfsOptions) {
        this(
                type,
                source,
                target,
                readOnly,
                propagation,
                tmpfsSizeBytes,
                tmpfsMode,
                populate,
                binding,
                tmpfsOptions,
                Optional.empty());
    }

    /** Creates a mount of one of the runtime's own volumes. */
    public static TaskMount of(
            RuntimeVolume volume, String subpath, String target, boolean readOnly, boolean populate) {
        return new TaskMount(
                Type.VOLUME,
                subpath,
                target,
                readOnly,
                Propagation.RPRIVATE,
                0,
                0,
                populate,
                Binding.DEFAULT,
                "",
                Optional.of(volume));
    }

    /** Creates a mount without additional tmpfs options. */
    public TaskMount(
            Type type,
            String source,
            String target,
            boolean readOnly,
            Propagation propagation,
            long tmpfsSizeBytes,
            int tmpfsMode,
            boolean populate,
            Binding binding) {
        this(type, source, target, readOnly, propagation, tmpfsSizeBytes, tmpfsMode, populate, binding, "");
    }

    /** Creates a mount with the default bind options. */
    public TaskMount(
            Type type,
            String source,
            String target,
            boolean readOnly,
            Propagation propagation,
            long tmpfsSizeBytes,
            int tmpfsMode,
            boolean populate) {
        this(type, source, target, readOnly, propagation, tmpfsSizeBytes, tmpfsMode, populate, Binding.DEFAULT);
    }

    public TaskMount {
        Objects.requireNonNull(binding);
        Objects.requireNonNull(volume);
        Objects.requireNonNull(tmpfsOptions);
        Objects.requireNonNull(type);
        Objects.requireNonNull(source);
        Objects.requireNonNull(target);
        Objects.requireNonNull(propagation);
    }

    public enum Type {
        BIND,
        TMPFS,
        /** Only for a runtime that has {@link RuntimeDriver#volumes}. */
        VOLUME
    }

    public enum Propagation {
        RPRIVATE,
        PRIVATE,
        RSHARED,
        SHARED,
        RSLAVE,
        SLAVE
    }

    /**
     * The options of a bind mount.
     *
     * @param recursion how submounts are handled
     * @param createSource whether to create the source directory if it does not exist
     * @param consistency empty, {@code consistent}, {@code cached} or {@code delegated}; has no effect on Linux
     */
    public record Binding(Recursion recursion, boolean createSource, String consistency) {

        public static final Binding DEFAULT = new Binding(Recursion.ENABLED, false, "");

        public Binding {
            Objects.requireNonNull(recursion);
            Objects.requireNonNull(consistency);
        }
    }

    public enum Recursion {
        /** Submounts are included. In a read-only mount, they are read-only if the kernel supports that. */
        ENABLED,
        /** Submounts are not included. */
        DISABLED,
        /** Submounts are included, and are not made read-only. */
        WRITABLE,
        /** Submounts are included and read-only. The task fails if the kernel does not support that. */
        READONLY
    }
}
