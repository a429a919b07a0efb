package org.skep.control;

import java.util.List;
import org.skep.protocol.Volume;
import org.skep.protocol.VolumeSpec;
import org.skep.protocol.control.RemoveVolumeRequest;
import org.skep.protocol.control.UpdateVolumeRequest;

/** Manages swarm-wide volume definitions: a name, a driver and its options. References are a name or an ID. */
public interface Volumes {

    /** Docker's label for volumes that were created without a name. */
    String ANONYMOUS = "com.docker.volume.anonymous";

    List<Volume> list();

    Volume get(String reference);

    /**
     * Creates a volume, with a random name if the name is empty. If a volume exists with the same name, driver and
     * options, returns the existing volume.
     */
    Volume create(VolumeSpec spec);

    /**
     * Removes a volume and deletes its node-local data, except for engine volumes that Skep did not create.
     *
     * @return one line for each node on which data could not be deleted
     */
    default List<String> remove(String reference) {
        return remove(RemoveVolumeRequest.newBuilder().setReference(reference).build());
    }

    List<String> remove(RemoveVolumeRequest request);

    /**
     * Asks the nodes for their copies of the volumes, and returns the volumes with those locations.
     *
     * @param onlyUnused whether to leave out the volumes that are in use
     */
    List<Volume> findCopies(List<Volume> volumes, boolean onlyUnused);

    Volume update(UpdateVolumeRequest request);

    /** Starts to move a volume's data, and returns the volumes that move. Their {@code move} field shows the progress. */
    List<Volume> move(String reference, String node);
}
