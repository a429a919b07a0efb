package org.skep.agent.task;

import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import org.skep.agent.support.DriverRegistry;
import org.skep.api.file.IoReasons;
import org.skep.api.runtime.FileOwner;
import org.skep.protocol.Task;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Changes the owner of a new, empty volume to the task's root user, which has another host UID if the engine remaps
 * users.
 */
record VolumeOwnership(DriverRegistry drivers) {

    private static final Logger LOG = LoggerFactory.getLogger(VolumeOwnership.class);
    private static final FileOwner ROOT_USER = new FileOwner(0, 0);

    /** @throws org.skep.api.SkepException if the engine is unavailable */
    void chownIfNew(Path volume, Task task) {
        try {
            if (!isNew(volume)) {
                return;
            }
            FileOwner owner = drivers.runtime()
                    .map(runtime -> runtime.driver().onHost(ROOT_USER))
                    .orElse(ROOT_USER);
            if (!owner.equals(ROOT_USER)) {
                Files.setAttribute(volume, "unix:uid", (int) owner.uid());
                Files.setAttribute(volume, "unix:gid", (int) owner.gid());
            }
        } catch (IOException e) {
            LOG.warn("task {} may not be able to write to {}: {}", task.getId(), volume, IoReasons.of(e));
        }
    }

    /** Whether the volume is an empty directory that the host's root user owns. */
    private static boolean isNew(Path volume) throws IOException {
        if (!Files.isDirectory(volume)
                || !Files.getAttribute(volume, "unix:uid").equals(0)) {
            return false;
        }
        try (DirectoryStream<Path> content = Files.newDirectoryStream(volume)) {
            return !content.iterator().hasNext();
        }
    }
}
