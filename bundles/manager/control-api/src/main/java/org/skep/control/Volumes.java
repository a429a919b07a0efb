package org.skep.control;

import static org.skep.control.LeaderStub.reference;

import java.util.List;
import org.skep.protocol.HostPaths;
import org.skep.protocol.Volume;
import org.skep.protocol.control.ControlGrpc;
import org.skep.protocol.control.DataRowList;
import org.skep.protocol.control.ListDataRowsRequest;
import org.skep.protocol.control.ListRequest;
import org.skep.protocol.control.OldCopyList;
import org.skep.protocol.control.OldCopyRequest;
import org.skep.protocol.control.RemoveVolumeRequest;
import org.skep.protocol.control.VolumeList;
import org.skep.protocol.volume.DataRow;
import org.skep.protocol.volume.OldCopy;

/** Reads and removes swarm-wide volume definitions: a name, a driver and its options. */
public final class Volumes extends ObjectReader<Volume> {

    /** Docker's label for volumes that were created without a name. */
    public static final String ANONYMOUS = "com.docker.volume.anonymous";

    public Volumes(LeaderStub api) {
        super(api, ControlGrpc.getListVolumesMethod(), VolumeList::getVolumesList, ControlGrpc.getGetVolumeMethod());
    }

    /** Removes a volume and deletes its node-local data, except for engine volumes that Skep did not create. */
    public void remove(String reference) {
        api.call(leader -> leader.removeVolume(
                RemoveVolumeRequest.newBuilder().setReference(reference).build()));
    }

    @Override
    public List<Volume> list() {
        return listWithHostPaths().stream().filter(HostPaths::isVolume).toList();
    }

    /** Returns the rows of the data table. */
    public List<DataRow> data(ListDataRowsRequest selection) {
        return api.list(ControlGrpc.getListDataRowsMethod(), selection, DataRowList::getRowsList);
    }

    public List<OldCopy> oldCopies() {
        return api.list(
                ControlGrpc.getListOldCopiesMethod(), ListRequest.getDefaultInstance(), OldCopyList::getCopiesList);
    }

    public void removeOldCopy(String id) {
        api.call(leader ->
                leader.removeOldCopy(OldCopyRequest.newBuilder().setId(id).build()));
    }

    /** Also returns the records of host paths. */
    public List<Volume> listWithHostPaths() {
        return super.list();
    }
}
