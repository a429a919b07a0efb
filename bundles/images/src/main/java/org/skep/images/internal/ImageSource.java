package org.skep.images.internal;

import java.io.IOException;
import java.io.OutputStream;
import java.util.Optional;
import java.util.OptionalLong;
import org.skep.protocol.image.ManifestSummary;

/** Read access to the stored images. */
interface ImageSource {

    /** @param reference a tag or a digest */
    Optional<ManifestSummary> findManifest(String repository, String reference) throws InterruptedException;

    /** Returns empty if no manager has the blob. */
    OptionalLong blobSize(String digest) throws InterruptedException;

    void copyBlob(String digest, long offset, long length, OutputStream target)
            throws IOException, InterruptedException;
}
