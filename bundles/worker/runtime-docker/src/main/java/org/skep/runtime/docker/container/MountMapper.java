package org.skep.runtime.docker.container;

import com.github.dockerjava.api.model.AccessMode;
import com.github.dockerjava.api.model.Bind;
import com.github.dockerjava.api.model.BindOptions;
import com.github.dockerjava.api.model.BindPropagation;
import com.github.dockerjava.api.model.Driver;
import com.github.dockerjava.api.model.Mount;
import com.github.dockerjava.api.model.MountType;
import com.github.dockerjava.api.model.PropagationMode;
import com.github.dockerjava.api.model.SELContext;
import com.github.dockerjava.api.model.TmpfsOptions;
import com.github.dockerjava.api.model.Volume;
import com.github.dockerjava.api.model.VolumeOptions;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.skep.api.runtime.RuntimeVolume;
import org.skep.api.runtime.TaskMount;
import org.skep.runtime.docker.client.EngineGateway.Requirement;

/** Converts a task mount to the engine's mount settings. */
record MountMapper(TaskMount mount) {

    /** Engine 19.03. */
    private static final String NON_RECURSIVE_API = "1.40";

    /** Engine 23.0. Older engines silently ignore {@code CreateMountpoint}. */
    private static final String CREATE_SOURCE_API = "1.42";

    /** Engine 25.0. Older engines silently ignore the options for recursive read-only mounts. */
    private static final String READ_ONLY_RECURSION_API = "1.44";

    List<Requirement> requirements() {
        List<Requirement> all = new ArrayList<>();
        if (mount.volume().isPresent() && !mount.source().isEmpty()) {
            all.add(new Requirement(EngineVolumes.SUBPATH_API, "--mount volume-subpath"));
        }
        if (mount.binding().createSource() && legacyBind().isEmpty()) {
            all.add(new Requirement(CREATE_SOURCE_API, "--mount bind-create-src"));
        }
        switch (mount.binding().recursion()) {
            case ENABLED -> {
                // Every engine mounts recursively by default.
            }
            case DISABLED -> all.add(new Requirement(NON_RECURSIVE_API, "--mount bind-recursive=disabled"));
            case WRITABLE -> all.add(new Requirement(READ_ONLY_RECURSION_API, "--mount bind-recursive=writable"));
            case READONLY -> all.add(new Requirement(READ_ONLY_RECURSION_API, "--mount bind-recursive=readonly"));
        }
        return all;
    }

    /**
     * Expresses a bind mount with {@code bind-create-src} in the {@code Binds} syntax, which every engine supports.
     * Empty for any other mount, and if the mount has options that this syntax cannot express.
     */
    Optional<Bind> legacyBind() {
        boolean fitsBindsSyntax = mount.binding().recursion() == TaskMount.Recursion.ENABLED
                && mount.binding().consistency().isEmpty()
                && !(mount.source() + mount.target()).contains(":");
        return mount.type() == TaskMount.Type.BIND && mount.binding().createSource() && fitsBindsSyntax
                ? Optional.of(new Bind(
                        mount.source(),
                        new Volume(mount.target()),
                        mount.readOnly() ? AccessMode.ro : AccessMode.rw,
                        SELContext.none,
                        null,
                        hasCustomPropagation()
                                ? PropagationMode.valueOf(mount.propagation().name())
                                : PropagationMode.DEFAULT))
                : Optional.empty();
    }

    /**
     * Returns a tmpfs mount in the {@code Tmpfs} syntax, if the mount has options that require that syntax, such as
     * {@code exec}.
     */
    Optional<String> legacyTmpfs() {
        if (mount.tmpfsOptions().isEmpty()) {
            return Optional.empty();
        }
        String size = mount.tmpfsSizeBytes() == 0 ? "" : ",size=" + mount.tmpfsSizeBytes();
        String mode = mount.tmpfsMode() == 0 ? "" : ",mode=" + Integer.toOctalString(mount.tmpfsMode());
        return Optional.of((mount.readOnly() ? "ro," : "rw,") + mount.tmpfsOptions() + size + mode);
    }

    /**
     * The default propagation is not sent, because engines reject an explicit rprivate for a directory that contains
     * their data root.
     */
    private boolean hasCustomPropagation() {
        return mount.propagation() != TaskMount.Propagation.RPRIVATE;
    }

    Mount build() {
        Mount result = new FullMount(mount.binding().consistency())
                .withTarget(mount.target())
                .withReadOnly(mount.readOnly());
        if (mount.type() == TaskMount.Type.TMPFS) {
            return result.withType(MountType.TMPFS)
                    .withTmpfsOptions(new TmpfsOptions()
                            .withSizeBytes(mount.tmpfsSizeBytes() == 0 ? null : mount.tmpfsSizeBytes())
                            .withMode(mount.tmpfsMode() == 0 ? null : mount.tmpfsMode()));
        }
        if (mount.volume().isPresent()) {
            RuntimeVolume volume = mount.volume().get();
            return result.withType(MountType.VOLUME).withSource(volume.name()).withVolumeOptions(volumeOptions(volume));
        }
        // Engines reject read-only anonymous volumes, so a read-only volume is not populated from the image.
        if (mount.populate() && !mount.readOnly()) {
            // To populate the source directory, mount an anonymous volume that is bound to it. The engine fills an
            // empty volume from the image. Removing the container removes the volume, but not the directory.
            return result.withType(MountType.VOLUME)
                    .withVolumeOptions(new VolumeOptions()
                            .withNoCopy(false)
                            .withDriverConfig(new Driver()
                                    .withName("local")
                                    .withOptions(Map.of("type", "none", "o", "bind", "device", mount.source()))));
        }
        return result.withType(MountType.BIND).withSource(mount.source()).withBindOptions(options());
    }

    private VolumeOptions volumeOptions(RuntimeVolume volume) {
        VolumeOptions options = new FullVolumeOptions(mount.source())
                .withNoCopy(!mount.populate())
                .withLabels(EngineVolumes.labels(volume));
        // Without a driver, the engine uses an existing volume of any driver.
        return volume.driver().equals(EngineVolumes.LOCAL_DRIVER)
                        && volume.options().isEmpty()
                ? options
                : options.withDriverConfig(
                        new Driver().withName(volume.driver()).withOptions(volume.options()));
    }

    private BindOptions options() {
        Map<String, Object> extraFields = new HashMap<>();
        if (mount.binding().createSource()) {
            extraFields.put("CreateMountpoint", true);
        }
        switch (mount.binding().recursion()) {
            case ENABLED -> {
                // Every engine mounts recursively by default.
            }
            case DISABLED -> extraFields.put("NonRecursive", true);
            case WRITABLE -> extraFields.put("ReadOnlyNonRecursive", true);
            case READONLY -> extraFields.put("ReadOnlyForceRecursive", true);
        }
        BindOptions options = new FullBindOptions(extraFields);
        return hasCustomPropagation()
                ? options.withPropagation(BindPropagation.valueOf(propagationConstantName()))
                : options;
    }

    private String propagationConstantName() {
        return switch (mount.propagation()) {
            case RPRIVATE -> "R_PRIVATE";
            case PRIVATE -> "PRIVATE";
            case RSHARED -> "R_SHARED";
            case SHARED -> "SHARED";
            case RSLAVE -> "R_SLAVE";
            case SLAVE -> "SLAVE";
        };
    }

    // These subclasses add fields that the client library lacks.

    private static final class FullMount extends Mount {

        private final transient Map<String, Object> extraFields;

        FullMount(String consistency) {
            extraFields = consistency.isEmpty() ? Map.of() : Map.of("Consistency", consistency);
        }

        @Override
        public Map<String, Object> getRawValues() {
            return extraFields;
        }
    }

    private static final class FullVolumeOptions extends VolumeOptions {
        private final transient Map<String, Object> extraFields;

        FullVolumeOptions(String subpath) {
            extraFields = subpath.isEmpty() ? Map.of() : Map.of("Subpath", subpath);
        }

        @Override
        public Map<String, Object> getRawValues() {
            return extraFields;
        }
    }

    private static final class FullBindOptions extends BindOptions {

        private final transient Map<String, Object> extraFields;

        FullBindOptions(Map<String, Object> extraFields) {
            this.extraFields = extraFields;
        }

        @Override
        public Map<String, Object> getRawValues() {
            return extraFields;
        }
    }
}
