package org.skep.volume.nfs;

import java.net.InetAddress;
import java.net.UnknownHostException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.skep.api.mount.Mounter;
import org.skep.api.mount.Origin;

/**
 * Mounts an export as Docker Engine does: without {@code mount.nfs}, and therefore with the kernel's default version.
 *
 * @param helper is tried if that fails, because existing volumes may rely on a negotiated version
 * @param previousVersion the protocol version that is tried first
 */
record KernelMounter(Mounter direct, Mounter helper, String server, String type, Optional<String> previousVersion)
        implements Mounter {

    /** The kernel has a default version only for mount(2), which util-linux 2.39 and later do not use by default. */
    static final List<String> COMMAND = List.of("env", "LIBMOUNT_FORCE_MOUNT2=always", "mount", "-i");

    @Override
    public void mount(Origin origin, Path directory) throws InterruptedException {
        List<String> options = new ArrayList<>(origin.options());
        options.removeIf(option -> option.startsWith("retry="));
        options.add("addr=" + resolve());
        previousVersion.ifPresent(version -> options.add("vers=" + version));
        try {
            direct.mount(new Origin(previousVersion.isPresent() ? "nfs" : type, origin.source(), options), directory);
        } catch (MountException first) {
            // An outage must not change the version, because the locks of versions 3 and 4 may ignore each other.
            if (first.getMessage().matches(".*(no answer|timed out|No route|unreachable).*")) {
                throw first;
            }
            try {
                helper.mount(origin, directory);
            } catch (MountException second) {
                // Without mount.nfs, the second attempt lacks the server's address.
                throw new MountException(
                        second.getMessage().matches(".*(helper program|remote address).*")
                                ? first.getMessage() + "; without the package nfs-common, add nfsvers=4 or nolock"
                                : first.getMessage() + "; with mount.nfs: " + second.getMessage());
            }
        }
    }

    private String resolve() {
        try {
            return InetAddress.getByName(server).getHostAddress();
        } catch (UnknownHostException e) {
            throw new MountException("cannot resolve " + server);
        }
    }

    @Override
    public void unmount(Path directory) throws InterruptedException {
        helper.unmount(directory);
    }

    @Override
    public Optional<String> mounted(Path directory) {
        return helper.mounted(directory);
    }
}
