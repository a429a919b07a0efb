package org.skep.files;

import com.google.protobuf.ByteString;
import java.io.InputStream;
import org.skep.protocol.file.FileReference;
import org.skep.protocol.file.FileRequest;

/**
 * Artifact store: the files, such as plug-in jars and release archives, that managers hold for all nodes. Each manager
 * keeps the files that the cluster state references, fetches missing files from other managers, and deletes the rest.
 * An OSGi service on managers. Thread-safe.
 */
public interface SwarmFiles {

    /**
     * Stores a file on this manager only. The file is deleted after ten minutes unless the cluster state references it.
     */
    FileReference keep(InputStream content);

    /**
     * Replicates a stored file to a majority of the managers. The caller must add a reference to the file to the
     * cluster state within ten minutes.
     *
     * @throws org.skep.api.SkepException {@code TOO_FEW_COPIES} if fewer than a majority of the managers stored the
     *     file
     */
    void share(FileReference file) throws InterruptedException;

    /**
     * Reads a chunk of this manager's copy of a file. Returns no bytes at the end of the file.
     *
     * @throws org.skep.api.SkepException {@code FILE_MISSING}
     */
    ByteString read(FileRequest request);
}
