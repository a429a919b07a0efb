package org.skep.agent.volume;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Instant;
import org.skep.api.file.DurableFile;
import org.skep.protocol.Ids;
import org.skep.protocol.Times;
import org.skep.protocol.volume.VolumeMarker;

/**
 * The file with a volume's {@link VolumeMarker}. The file is beside the volume's directory, so tasks cannot change it,
 * and it is deleted with the volume.
 */
public record MarkerFile(Path volume) {

    private Path path() {
        return volume.resolveSibling("_skep");
    }

    public VolumeMarker read() throws IOException {
        try {
            return VolumeMarker.parseFrom(Files.readAllBytes(path()));
        } catch (NoSuchFileException e) {
            return VolumeMarker.getDefaultInstance();
        }
    }

    /** Writes nothing if the marker is unchanged. An empty marker needs no space on the disk. */
    public void write(VolumeMarker marker) throws IOException {
        if (marker.equals(read())) {
            return;
        }
        if (marker.equals(VolumeMarker.getDefaultInstance())) {
            DurableFile.delete(path());
        } else {
            DurableFile.write(path(), marker.toByteArray());
        }
    }

    /** Call this before the data is replaced, so that a crash cannot leave other data in the series. */
    public void clear() throws IOException {
        write(VolumeMarker.getDefaultInstance());
    }

    void setOutdated(boolean outdated) throws IOException {
        VolumeMarker marker = read();
        if (outdated != marker.hasOutdatedAt()) {
            VolumeMarker.Builder changed = marker.toBuilder().clearOutdatedAt();
            write((outdated ? changed.setOutdatedAt(Times.timestamp(Instant.now())) : changed).build());
        }
    }

    /** Returns the series for a new snapshot, and begins a series if the data has none. */
    public String seriesForBackup() throws IOException {
        VolumeMarker.Builder marker = read().toBuilder();
        if (marker.getSeries().isEmpty()) {
            marker.setSeries(Ids.random().substring(0, 12));
        }
        write(marker.setSavedContent(marker.getSavedContent() || NodeVolumes.hasContent(volume))
                .build());
        return marker.getSeries();
    }

    /** The data on which a task starts is current. If the saved content is gone, a new series begins. */
    public void taskStarts() throws IOException {
        if (read().getSavedContent() && !NodeVolumes.hasContent(volume)) {
            clear();
        }
        setOutdated(false);
    }
}
