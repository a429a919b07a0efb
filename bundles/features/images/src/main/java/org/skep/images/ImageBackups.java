package org.skep.images;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import org.skep.protocol.ServiceSpec;
import org.skep.store.View;

/** Exports and imports stored images for backups of the swarm. An OSGi service on all nodes, which works on managers. */
public interface ImageBackups {

    /**
     * @param blobs the names of the files in the directory {@code images/} of the state directory
     * @param omittedResourceIds the records of the images that are left out
     * @param missing the images of current services that no manager could provide
     */
    record Selection(Set<String> blobs, Set<String> omittedResourceIds, List<String> missing) {}

    /** Selects the images that services and revisions use, and copies their blobs to this manager if necessary. */
    Selection select(View state) throws InterruptedException;

    /** Returns the names of the blobs that {@link #restore} requires. */
    Set<String> missingBlobs(View backup, List<ServiceSpec> services) throws InterruptedException;

    /** Stores the images of the services again, unless the swarm still has the images. */
    void restore(View backup, List<ServiceSpec> services, Path blobs) throws IOException, InterruptedException;
}
