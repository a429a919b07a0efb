package org.skep.volume.local;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.skep.api.mount.MountedVolumes;
import org.skep.api.mount.Mounter;
import org.skep.api.mount.Origin;
import org.skep.api.volume.VolumeDescription;
import org.skep.api.volume.VolumeDriver;

/**
 * Volumes with {@code type=tmpfs}. The tasks on a node share one tmpfs per volume, which is unmounted when the last of
 * these tasks ends.
 */
final class TmpfsVolumes implements VolumeDriver {

    private static final String TMPFS = "tmpfs";
    private static final Pattern ALLOWED_OPTION = Pattern.compile("(size|nr_blocks|nr_inodes)=\\d{1,18}[kKmMgG%]?"
            + "|mode=[0-7]{3,4}|[ug]id=\\d{1,10}|rw|(no)?(exec|suid|dev|atime)|relatime");

    private final MountedVolumes volumes;

    TmpfsVolumes(Path root, Mounter mounter) {
        volumes = new MountedVolumes(root, mounter);
    }

    @Override
    public void validate(Map<String, String> options) {
        mountSource(options);
    }

    @Override
    public Path mount(VolumeDescription volume, String taskId) throws InterruptedException {
        return volumes.mount(volume.name(), mountSource(volume.options()), taskId);
    }

    @Override
    public void unmount(VolumeDescription volume, String taskId) {
        volumes.unmount(volume.name(), taskId);
    }

    @Override
    public void remove(VolumeDescription volume) {
        volumes.remove(volume.name());
    }

    /** Validates the options, and returns the file system type, source and options to mount. Ignores {@code device}. */
    private static Origin mountSource(Map<String, String> values) {
        List<String> options = LocalOptions.of(values).options();
        for (String option : options) {
            if (!ALLOWED_OPTION.matcher(option).matches()) {
                throw LocalOptions.invalid(
                        "o", option, "type=tmpfs takes options such as size=100m,mode=1777,uid=1000");
            }
        }
        return new Origin(TMPFS, TMPFS, options);
    }
}
