package org.skep.agent.secret;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import org.skep.api.mount.Mounter;
import org.skep.api.mount.Origin;
import org.skep.api.mount.SystemMounter;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Mounts a tmpfs that the kernel never writes to swap space. That requires root and Linux 6.4. */
public record UnswappedMount(Mounter mounter, Path mountInfo) {

    private static final Logger LOG = LoggerFactory.getLogger(UnswappedMount.class);
    private static final int MOUNT_POINT = 4;

    /** The sandbox sets SKEPD_TMPFS and deletes that directory, which a mount would prevent. */
    public static Optional<UnswappedMount> ofHost() {
        return System.getenv("SKEPD_TMPFS") == null
                ? Optional.of(new UnswappedMount(new SystemMounter(), Path.of("/proc/self/mountinfo")))
                : Optional.empty();
    }

    /** Without the mount, the directory stays on the host's ordinary tmpfs. */
    void mount(Path directory) throws IOException, InterruptedException {
        try {
            if (isVisibleToTheHost(directory.toRealPath())) {
                mounter.mount(
                        new Origin("tmpfs", "skep-secrets", List.of("noswap", "nosuid", "nodev", "mode=700")),
                        directory);
            }
        } catch (Mounter.MountException e) {
            LOG.info("the kernel can write the secrets in {} to swap space: {}", directory, e.getMessage());
        }
    }

    /** In a container, {@code /run} is a slave mount. The engine would not see a mount below it. */
    private boolean isVisibleToTheHost(Path directory) throws IOException {
        return Files.readAllLines(mountInfo, StandardCharsets.ISO_8859_1).reversed().stream()
                .map(line -> List.of(line.split(" ")))
                .filter(fields ->
                        (directory + "/").startsWith(fields.get(MOUNT_POINT).replaceFirst("/?$", "/")))
                .max(Comparator.comparingInt(fields -> fields.get(MOUNT_POINT).length()))
                .filter(fields -> fields.stream().noneMatch(field -> field.startsWith("master:")))
                .isPresent();
    }

    void unmount(Path directory) throws IOException, InterruptedException {
        try {
            if (mounter.mounted(directory.toRealPath()).isPresent()) {
                mounter.unmount(directory.toRealPath());
            }
        } catch (Mounter.MountException e) {
            throw new IOException("cannot unmount " + directory + ": " + e.getMessage(), e);
        }
    }
}
