package org.skep.control.client;

import static org.skep.control.LeaderStub.reference;

import java.util.List;
import org.skep.control.LeaderStub;
import org.skep.control.Volumes;
import org.skep.protocol.Volume;
import org.skep.protocol.VolumeSpec;
import org.skep.protocol.control.FindVolumeCopiesRequest;
import org.skep.protocol.control.ListRequest;
import org.skep.protocol.control.MoveVolumeRequest;
import org.skep.protocol.control.RemoveVolumeRequest;
import org.skep.protocol.control.UpdateVolumeRequest;
import org.skep.protocol.control.VolumeList;

/** Implements {@link Volumes} with calls to the leader. */
record VolumesClient(LeaderStub api) implements Volumes {

    @Override
    public List<Volume> list() {
        return api.list(leader -> leader.listVolumes(ListRequest.getDefaultInstance()), VolumeList::getVolumesList);
    }

    @Override
    public Volume get(String reference) {
        return api.call(leader -> leader.getVolume(reference(reference)));
    }

    @Override
    public Volume create(VolumeSpec spec) {
        return api.call(leader -> leader.createVolume(spec));
    }

    @Override
    public List<String> remove(RemoveVolumeRequest request) {
        return api.call(leader -> leader.removeVolume(request)).getLeftList();
    }

    @Override
    public List<Volume> findCopies(List<Volume> volumes, boolean onlyUnused) {
        FindVolumeCopiesRequest request = FindVolumeCopiesRequest.newBuilder()
                .addAllVolumeIds(volumes.stream().map(Volume::getId).toList())
                .setOnlyUnused(onlyUnused)
                .build();
        return api.list(leader -> leader.findVolumeCopies(request), VolumeList::getVolumesList);
    }

    @Override
    public Volume update(UpdateVolumeRequest request) {
        return api.call(leader -> leader.updateVolume(request));
    }

    @Override
    public List<Volume> move(String reference, String node) {
        MoveVolumeRequest request = MoveVolumeRequest.newBuilder()
                .setReference(reference)
                .setNode(node)
                .build();
        return api.call(leader -> leader.moveVolume(request)).getVolumesList();
    }
}
