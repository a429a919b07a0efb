package org.skep.runtime.docker.container;

import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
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
    private Optional<String> legacyBind() {
        boolean fitsBindsSyntax = mount.binding().recursion() == TaskMount.Recursion.ENABLED
                && mount.binding().consistency().isEmpty()
                && !(mount.source() + mount.target()).contains(":");
        return mount.type() == TaskMount.Type.BIND && mount.binding().createSource() && fitsBindsSyntax
                ? Optional.of(mount.source() + ":" + mount.target() + (mount.readOnly() ? ":ro" : ":rw")
                        + (hasCustomPropagation() ? "," + propagation() : ""))
                : Optional.empty();
    }

    /**
     * Returns a tmpfs mount in the {@code Tmpfs} syntax, if the mount has options that require that syntax, such as
     * {@code exec}.
     */
    private Optional<String> legacyTmpfs() {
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

    private String propagation() {
        return mount.propagation().name().toLowerCase(Locale.ROOT);
    }

    void addTo(ObjectNode hostConfig) {
        Optional<String> bind = legacyBind();
        Optional<String> tmpfs = legacyTmpfs();
        if (bind.isPresent()) {
            hostConfig.withArrayProperty("Binds").add(bind.get());
        } else if (tmpfs.isPresent()) {
            hostConfig.withObjectProperty("Tmpfs").put(mount.target(), tmpfs.get());
        } else {
            write(hostConfig.withArrayProperty("Mounts").addObject());
        }
    }

    private void write(ObjectNode json) {
        json.put("Target", mount.target())
                .put("ReadOnly", mount.readOnly())
                .put("Consistency", mount.binding().consistency());
        if (mount.type() == TaskMount.Type.TMPFS) {
            json.put("Type", "tmpfs")
                    .putObject("TmpfsOptions")
                    .put("SizeBytes", mount.tmpfsSizeBytes())
                    .put("Mode", mount.tmpfsMode());
        } else if (mount.volume().isPresent()) {
            RuntimeVolume volume = mount.volume().get();
            json.put("Type", "volume").put("Source", volume.name());
            writeVolumeOptions(json.putObject("VolumeOptions"), volume);
        } else if (mount.populate() && !mount.readOnly()) {
            // To populate the source directory, mount an anonymous volume that is bound to it. The engine fills an
            // empty volume from the image. Removing the container removes the volume, but not the directory.
            // Engines reject read-only anonymous volumes, so a read-only volume is not populated.
            json.put("Type", "volume")
                    .putObject("VolumeOptions")
                    .putObject("DriverConfig")
                    .put("Name", "local")
                    .putPOJO("Options", Map.of("type", "none", "o", "bind", "device", mount.source()));
        } else {
            json.put("Type", "bind").put("Source", mount.source());
            writeBindOptions(json.putObject("BindOptions"));
        }
    }

    private void writeVolumeOptions(ObjectNode options, RuntimeVolume volume) {
        options.put("NoCopy", !mount.populate())
                .put("Subpath", mount.source())
                .putPOJO("Labels", EngineVolumes.labels(volume));
        // Without a driver, the engine uses an existing volume of any driver.
        if (!volume.driver().equals(EngineVolumes.LOCAL_DRIVER)
                || !volume.options().isEmpty()) {
            options.putObject("DriverConfig").put("Name", volume.driver()).putPOJO("Options", volume.options());
        }
    }

    private void writeBindOptions(ObjectNode options) {
        TaskMount.Recursion recursion = mount.binding().recursion();
        options.put("CreateMountpoint", mount.binding().createSource())
                .put("NonRecursive", recursion == TaskMount.Recursion.DISABLED)
                .put("ReadOnlyNonRecursive", recursion == TaskMount.Recursion.WRITABLE)
                .put("ReadOnlyForceRecursive", recursion == TaskMount.Recursion.READONLY)
                .put("Propagation", hasCustomPropagation() ? propagation() : "");
    }
}
