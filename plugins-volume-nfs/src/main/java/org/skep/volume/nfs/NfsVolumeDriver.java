package org.skep.volume.nfs;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Deactivate;
import org.osgi.service.component.annotations.Reference;
import org.skep.api.check.Finding;
import org.skep.api.check.HostCheck;
import org.skep.api.mount.MountedVolumes;
import org.skep.api.mount.Mounter;
import org.skep.api.mount.SystemMounter;
import org.skep.api.node.NodeConfig;
import org.skep.api.volume.VolumeDescription;
import org.skep.api.volume.VolumeDriver;

/** Mounts exports of NFS servers for tasks, below {@code mounts/nfs} of the state directory. */
@Component(property = {"skep.driver=nfs", VolumeDriver.LOCAL_DATA + "=false"})
public final class NfsVolumeDriver implements VolumeDriver, HostCheck {

    private static final Path MOUNT_TABLE = Path.of("/proc/self/mountinfo");

    private final Mounter direct =
            new SystemMounter(KernelMounter.COMMAND, List.of("umount"), MOUNT_TABLE, Duration.ofMinutes(1));
    private final Path root;
    private final Mounter mounter;
    private final MountedVolumes volumes;
    private final ServerMonitor monitor;
    private final ProtocolVersions versions;

    @Activate
    public NfsVolumeDriver(@Reference NodeConfig config) {
        this(config.stateDir().resolve("mounts").resolve("nfs"), new SystemMounter());
    }

    NfsVolumeDriver(Path root, Mounter mounter) {
        this.root = root;
        this.mounter = mounter;
        volumes = new MountedVolumes(root, mounter);
        monitor = new ServerMonitor(volumes);
        versions = new ProtocolVersions(root);
        versions.recordMounted(MOUNT_TABLE);
    }

    @Override
    public void validate(Map<String, String> options) {
        NfsOptions.of(options);
    }

    @Override
    public Path mount(VolumeDescription volume, String taskId) throws InterruptedException {
        NfsOptions options = NfsOptions.of(volume.options());
        Optional<String> previousVersion = options.selectsVersion() ? Optional.empty() : versions.of(volume.name());
        Mounter selected = options.directType()
                .<Mounter>map(type -> new KernelMounter(direct, mounter, options.server(), type, previousVersion))
                .orElse(mounter);
        return monitor.await(
                options.source(),
                volume.name(),
                () -> new MountedVolumes(root, selected).mount(volume.name(), options.origin(), taskId));
    }

    @Override
    public void unmount(VolumeDescription volume, String taskId) {
        volumes.unmount(volume.name(), taskId);
    }

    /** Removes only the mount point. Data on the server is never deleted. */
    @Override
    public void remove(VolumeDescription volume) {
        volumes.remove(volume.name());
        versions.forget(volume.name());
    }

    @Override
    public Map<String, String> problems() {
        return monitor.poll();
    }

    @Override
    public String name() {
        return "nfs";
    }

    @Override
    public List<Finding> run() {
        return problems().values().stream()
                .distinct()
                .sorted()
                .map(problem -> Finding.error(
                        problem,
                        "Tasks that use the export block, and new tasks cannot start.",
                        "Check the server, its export and the network path from this node."))
                .toList();
    }

    @Deactivate
    void close() {
        monitor.close();
    }
}
