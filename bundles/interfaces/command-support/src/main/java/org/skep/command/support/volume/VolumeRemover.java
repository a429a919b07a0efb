package org.skep.command.support.volume;

import java.util.function.Predicate;
import org.skep.api.command.Session;
import org.skep.control.Control;
import org.skep.protocol.Names;
import org.skep.protocol.Volume;
import org.skep.protocol.control.RemoveVolumeRequest;
import org.skep.protocol.control.VolumeRemoval;
import org.skep.protocol.volume.VolumeLocation;

/** Removes volumes, and names the nodes on which data was deleted or may be left. */
public record VolumeRemover(Control control, Session session) {

    /** Returns a request that deletes no data besides the copies that the volume lists. */
    public static RemoveVolumeRequest.Builder onlyListedCopies(Volume listed) {
        return RemoveVolumeRequest.newBuilder()
                .setReference(Names.of(listed))
                .setListed(RemoveVolumeRequest.ListedCopies.newBuilder()
                        .addAllNodeIds(listed.getLocationsList().stream()
                                .map(VolumeLocation::getNodeId)
                                .toList()));
    }

    public static RemoveVolumeRequest.Builder allCopies(String reference) {
        return RemoveVolumeRequest.newBuilder().setReference(reference);
    }

    public void remove(RemoveVolumeRequest.Builder request) {
        remove(request, any -> true);
    }

    /** @param shouldWarn selects the reasons for leftover data that cause a warning */
    public void remove(RemoveVolumeRequest.Builder request, Predicate<String> shouldWarn) {
        VolumeRemoval result = control.leader().call(leader -> leader.removeVolume(request.build()));
        if (result.getDeletedOnCount() > 0) {
            session.err()
                    .println("Deleted the data of volume " + request.getReference() + " on "
                            + String.join(", ", result.getDeletedOnList()));
        }
        result.getLeftList().stream()
                .filter(shouldWarn)
                .forEach(reason -> session.err()
                        .println("WARNING! Data of volume " + request.getReference() + " may be left on a node: "
                                + reason));
    }
}
