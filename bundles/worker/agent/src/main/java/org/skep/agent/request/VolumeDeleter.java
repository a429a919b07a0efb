package org.skep.agent.request;

import java.util.Set;
import org.skep.agent.support.DependencyUnavailableException;
import org.skep.agent.support.InterruptibleWork;
import org.skep.agent.task.KeptVolumes;
import org.skep.api.SkepException;
import org.skep.api.volume.VolumeDescription;
import org.skep.protocol.reach.VolumeAnswer;
import org.skep.protocol.reach.VolumeDeletion;
import org.skep.protocol.volume.OldCopyStep;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Deletes or renames this host's data of volumes, at the leader's request. */
public record VolumeDeleter(KeptVolumes volumes) {
    private static final Logger LOG = LoggerFactory.getLogger(VolumeDeleter.class);

    public VolumeAnswer delete(VolumeDeletion volume) throws InterruptedException {
        VolumeDescription description = new VolumeDescription(volume.getName(), volume.getOptionsMap());
        return respond(volume.getName(), () -> volumes.delete(volume.getDriver(), description, volume.getExternal()));
    }

    public VolumeAnswer perform(OldCopyStep step) throws InterruptedException {
        return respond(step.getExpire() + step.getRename() + step.getKeep(), () -> volumes.perform(step));
    }

    private static VolumeAnswer respond(String name, InterruptibleWork.Work<Set<String>> change)
            throws InterruptedException {
        try {
            return VolumeAnswer.newBuilder().addAllTaskIds(change.run()).build();
        } catch (SkepException | DependencyUnavailableException e) {
            return problem(e.getMessage());
        } catch (RuntimeException | LinkageError e) {
            LOG.warn("cannot change volume {}", name, e);
            return problem("its driver failed; see the skepd log on that node");
        }
    }

    private static VolumeAnswer problem(String text) {
        return VolumeAnswer.newBuilder().setProblem(text).build();
    }
}
