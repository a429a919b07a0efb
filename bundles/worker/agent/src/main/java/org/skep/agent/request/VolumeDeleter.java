package org.skep.agent.request;

import java.util.Set;
import org.skep.agent.support.DependencyUnavailableException;
import org.skep.agent.task.TaskAttachments;
import org.skep.api.SkepException;
import org.skep.api.volume.VolumeDescription;
import org.skep.protocol.reach.VolumeAnswer;
import org.skep.protocol.reach.VolumeDeletion;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Deletes this host's local data of volumes that are removed from the swarm. */
public record VolumeDeleter(TaskAttachments attachments) {

    private static final Logger LOG = LoggerFactory.getLogger(VolumeDeleter.class);

    VolumeAnswer delete(VolumeDeletion volume) throws InterruptedException {
        try {
            Set<String> taskIdsUsingVolume = attachments.deleteVolumeIfUnused(
                    volume.getDriver(),
                    new VolumeDescription(volume.getName(), volume.getOptionsMap()),
                    volume.getExternal());
            return VolumeAnswer.newBuilder().addAllTaskIds(taskIdsUsingVolume).build();
        } catch (SkepException | DependencyUnavailableException e) {
            return problem(e.getMessage());
        } catch (RuntimeException | LinkageError e) {
            LOG.warn("cannot delete volume {}", volume.getName(), e);
            return problem("its driver failed; see the skepd log on that node");
        }
    }

    private static VolumeAnswer problem(String text) {
        return VolumeAnswer.newBuilder().setProblem(text).build();
    }
}
