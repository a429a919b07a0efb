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
 * @param helper is tried if that fails, because volumes of Skep 0.4 may rely on a negotiated version
 */
record KernelMounter(Mounter direct, Mounter helper, String server) implements Mounter {

    @Override
    public void mount(Origin origin, Path directory) throws InterruptedException {
        List<String> options = new ArrayList<>(origin.options());
        options.removeIf(option -> option.startsWith("retry="));
        options.add("addr=" + resolve());
        try {
            direct.mount(new Origin(origin.type(), origin.source(), options), directory);
        } catch (MountException first) {
            // An outage must not change the version, because the locks of versions 3 and 4 may ignore each other.
            if (first.getMessage().matches(".*(no answer|timed out|No route|unreachable).*")) {
                throw first;
            }
            try {
                helper.mount(origin, directory);
            } catch (MountException second) {
                throw new MountException(first.getMessage() + "; with mount.nfs: " + second.getMessage());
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
