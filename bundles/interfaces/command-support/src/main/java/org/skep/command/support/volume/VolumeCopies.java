package org.skep.command.support.volume;

import java.time.Instant;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.skep.control.Control;
import org.skep.protocol.Names;
import org.skep.protocol.Volume;
import org.skep.protocol.VolumeLocations;
import org.skep.protocol.control.FindVolumeCopiesRequest;
import org.skep.protocol.control.VolumeList;
import org.skep.protocol.value.DecimalSize;
import org.skep.protocol.value.HumanDurations;
import org.skep.protocol.volume.VolumeData;
import org.skep.protocol.volume.VolumeLocation;

/** Lists the copies of volumes for a prompt. */
public record VolumeCopies(Control control) {

    /** Returns the volumes with the copies that exist now. */
    public List<Volume> find(List<Volume> volumes, boolean onlyUnused) {
        if (volumes.isEmpty()) {
            return volumes;
        }
        FindVolumeCopiesRequest request = FindVolumeCopiesRequest.newBuilder()
                .addAllVolumeIds(volumes.stream().map(Volume::getId).toList())
                .setOnlyUnused(onlyUnused)
                .build();
        return control.leader().list(leader -> leader.findVolumeCopies(request), VolumeList::getVolumesList);
    }

    /** Returns one indented line for each copy, each after a line break. */
    public static String describe(List<Volume> volumes) {
        return volumes.stream()
                .flatMap(volume -> volume.getLocationsCount() == 0
                        ? Stream.of("\n  " + Names.of(volume)
                                + (VolumeLocations.isTracked(volume) ? ": no data found" : ""))
                        : volume.getLocationsList().stream().map(copy -> describe(volume, copy)))
                .collect(Collectors.joining());
    }

    public static String describe(Volume volume, VolumeLocation copy) {
        VolumeData data = copy.getData();
        return "\n  " + Names.of(volume) + " on " + VolumeLocations.nodeName(copy) + ": "
                + (data.hasSizeBytes() ? DecimalSize.print(data.getSizeBytes()) : "unknown size")
                + (data.hasModifiedAt()
                        ? ", modified "
                                + HumanDurations.ago(data.getModifiedAt(), Instant.now())
                                        .toLowerCase(Locale.ROOT)
                        : ", unknown age")
                + (copy.getState() == VolumeLocation.State.CURRENT ? "" : ", not the current data")
                + (data.getExternal() ? ", a volume of the Docker Engine that Skep did not create" : "");
    }
}
