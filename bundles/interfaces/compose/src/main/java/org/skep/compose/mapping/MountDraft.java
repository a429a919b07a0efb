package org.skep.compose.mapping;

import java.util.Locale;
import java.util.Optional;
import org.skep.compose.schema.ValuePath;
import org.skep.compose.tree.ProblemCollector;
import org.skep.protocol.Mount;
import org.skep.protocol.Mount.BindOptions;
import org.skep.protocol.Mount.BindOptions.Propagation;
import org.skep.protocol.Mount.TmpfsOptions;
import org.skep.protocol.Mount.VolumeOptions;
import org.skep.protocol.VolumeSpec;

/** Collects the keys of one mount and builds the mount. */
final class MountDraft {

    /** The values of the {@code type} key. */
    enum Type {
        VOLUME,
        BIND,
        TMPFS,
        NPIPE,
        CLUSTER,
        IMAGE
    }

    private final Mount.Builder mount = Mount.newBuilder();
    private final BindOptions.Builder bind = BindOptions.newBuilder().setCreatemountpoint(true);
    private Type type = Type.VOLUME;
    private ValuePath where;

    BindOptions.Builder bind() {
        return bind;
    }

    VolumeOptions.Builder volume() {
        return mount.getVolumeOptionsBuilder();
    }

    TmpfsOptions.Builder tmpfs() {
        return mount.getTmpfsOptionsBuilder();
    }

    void type(Type type) {
        this.type = type;
    }

    void source(String source) {
        mount.setSource(source);
    }

    void target(String target) {
        mount.setTarget(target);
    }

    void readOnly(boolean enabled) {
        mount.setReadonly(enabled);
    }

    void recursive(String mode) {
        bind.setNonrecursive(mode.equals("disabled"))
                .setReadonlynonrecursive(mode.equals("writable"))
                .setReadonlyforcerecursive(mode.equals("readonly"));
    }

    /** Applies the options of the short syntax, such as {@code nocopy,rshared}. */
    void options(String options, ValuePath where) {
        for (String option : options.split(",")) {
            switch (option) {
                case "", "rw", "consistent", "cached", "delegated" -> {}
                case "nocopy" -> volume().setNocopy(true);
                case "private", "rprivate", "shared", "rshared", "slave", "rslave" ->
                    bind.setPropagation(Propagation.valueOf(option.toUpperCase(Locale.ROOT)));
                case "z", "Z" ->
                    where.problems()
                            .warnOnce(
                                    where.position(),
                                    "the mount option " + option
                                            + " has no effect: on hosts that run SELinux, label the files yourself");
                default ->
                    where.parent()
                            .warn("the option " + ProblemCollector.quote(option)
                                    + " has no effect: use ro, rw or nocopy");
            }
        }
    }

    Optional<MountDraft> validate(ValuePath where) {
        this.where = where;
        if (!mount.getTarget().startsWith("/")) {
            where.error("the target " + ProblemCollector.quote(mount.getTarget())
                    + " is not an absolute path in the container");
            return Optional.empty();
        }
        return Optional.of(this);
    }

    /** Returns empty after reporting a problem if the mount is invalid. */
    Optional<Mount> build(ProjectDeclarations project) {
        return switch (type) {
            case BIND -> buildBindMount();
            case VOLUME -> buildVolumeMount(project);
            case TMPFS -> Optional.of(mount.setType(Mount.Type.TMPFS).build());
            case NPIPE, CLUSTER, IMAGE -> {
                where.error("mounts of type " + type.name().toLowerCase(Locale.ROOT)
                        + " are not supported: use volume, bind or tmpfs");
                yield Optional.empty();
            }
        };
    }

    private Optional<Mount> buildBindMount() {
        if (mount.getSource().isEmpty()) {
            where.error("a bind mount requires a source path on the host");
            return Optional.empty();
        }
        return where.resolve(mount.getSource()).flatMap(path -> {
            if (!path.startsWith("/")) {
                where.error("the path " + ProblemCollector.quote(mount.getSource())
                        + " must be absolute, because the project directory does not exist on the hosts;"
                        + " to give the tasks a file of the project, use \"configs\"");
                return Optional.empty();
            }
            return Optional.of(mount.setType(Mount.Type.BIND)
                    .setSource(path)
                    .setBindOptions(bind)
                    .build());
        });
    }

    private Optional<Mount> buildVolumeMount(ProjectDeclarations project) {
        mount.setType(Mount.Type.VOLUME);
        if (mount.getSource().isEmpty()) {
            return Optional.of(mount.build());
        }
        return project.findVolume(mount.getSource(), where).map(volume -> {
            VolumeSpec spec = volume.spec();
            if (spec.hasDriver()) {
                volume().setDriverConfig(spec.getDriver());
            }
            return mount.setSource(spec.getAnnotations().getName()).build();
        });
    }
}
