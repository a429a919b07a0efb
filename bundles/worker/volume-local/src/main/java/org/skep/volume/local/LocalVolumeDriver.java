package org.skep.volume.local;

import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ReferenceCardinality;
import org.osgi.service.component.annotations.ReferencePolicy;
import org.osgi.service.component.annotations.ReferencePolicyOption;
import org.skep.api.mount.Mounter;
import org.skep.api.mount.SystemMounter;
import org.skep.api.node.NodeConfig;
import org.skep.api.volume.VolumeDescription;
import org.skep.api.volume.VolumeDriver;

/**
 * The {@code local} volume driver. By default, a volume is a directory on each node. Docker's options {@code type},
 * {@code o} and {@code device} select a tmpfs, bind or NFS volume. If tasks run as containers, the agent passes new directories and all other types to the engine.
 */
@Component(property = "skep.driver=local")
public final class LocalVolumeDriver implements VolumeDriver {

    private final VolumeDriver directories;
    private final VolumeDriver tmpfs;
    private final VolumeDriver bind = new BindVolumes();
    private final VolumeDriver engineOnly = new EngineOnlyVolumes();
    private final NfsVolumes nfs = new NfsVolumes();

    @Activate
    public LocalVolumeDriver(@Reference NodeConfig config) {
        this(config.stateDir(), new SystemMounter());
    }

    LocalVolumeDriver(Path stateDir, Mounter mounter) {
        directories = new DirectoryVolumes(stateDir.resolve("volumes"));
        tmpfs = new TmpfsVolumes(stateDir.resolve("mounts").resolve("tmpfs"), mounter);
    }

    @Reference(
            target = "(skep.driver=nfs)",
            cardinality = ReferenceCardinality.OPTIONAL,
            policy = ReferencePolicy.DYNAMIC,
            policyOption = ReferencePolicyOption.GREEDY)
    void bindNfs(VolumeDriver driver) {
        nfs.setDriver(driver);
    }

    void unbindNfs(VolumeDriver driver) {
        nfs.unsetDriver(driver);
    }

    @Override
    public void validate(Map<String, String> options) {
        delegate(options).validate(options);
    }

    @Override
    public Path mount(VolumeDescription volume, String taskId) throws InterruptedException {
        return delegate(volume.options()).mount(volume, taskId);
    }

    @Override
    public Optional<Path> find(VolumeDescription volume) {
        return delegate(volume.options()).find(volume);
    }

    @Override
    public void unmount(VolumeDescription volume, String taskId) {
        delegate(volume.options()).unmount(volume, taskId);
    }

    @Override
    public void remove(VolumeDescription volume) {
        delegate(volume.options()).remove(volume);
    }

    private VolumeDriver delegate(Map<String, String> options) {
        String type = LocalOptions.of(options).type();
        return switch (type) {
            case "" -> directories;
            case "tmpfs" -> tmpfs;
            case "none" -> bind;
            case "nfs", "nfs4" -> nfs;
            default -> engineOnly;
        };
    }
}
