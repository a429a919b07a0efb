package org.skep.volumes.oldcopy;

import org.skep.control.server.volume.VolumeMoveValidator;
import org.skep.control.server.volume.VolumeNodes;
import org.skep.protocol.Ids;
import org.skep.protocol.Names;
import org.skep.protocol.Node;
import org.skep.protocol.Volume;
import org.skep.protocol.reach.ReachRequest;
import org.skep.protocol.volume.KeptVolume;
import org.skep.protocol.volume.OldCopyStep;
import org.skep.rules.volume.OldCopies;
import org.skep.store.View;

/** Gives an old copy another name on its node. */
public record OldCopyRenamer(VolumeNodes nodes) {
    /** Makes room for a move or a restore of the volume. The node's data stays an old copy. */
    public void setAside(View view, Volume volume, Node node) throws InterruptedException {
        KeptVolume kept = new OldCopies(view)
                .describe(volume).toBuilder()
                        .setName("old-copy-" + Ids.random())
                        .build();
        send(
                node,
                OldCopyStep.newBuilder()
                        .setRename(Names.of(volume))
                        .setNewName(kept.getName())
                        .setKept(kept));
    }

    void rename(Node node, String name, String newName) throws InterruptedException {
        send(node, OldCopyStep.newBuilder().setRename(name).setNewName(newName));
    }

    private void send(Node node, OldCopyStep.Builder step) throws InterruptedException {
        if (!OldCopies.canRename(node)) {
            throw VolumeMoveValidator.refused(
                    "node " + Names.of(node) + " cannot rename its old copy of volume " + step.getRename(),
                    "upgrade the node, or choose another node");
        }
        nodes.change(node, ReachRequest.newBuilder().setOldCopy(step));
    }
}
