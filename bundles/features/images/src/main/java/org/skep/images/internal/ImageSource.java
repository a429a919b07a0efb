package org.skep.images.internal;

import java.io.IOException;
import java.io.OutputStream;
import java.util.Optional;
import java.util.OptionalLong;
import org.skep.api.ErrorCodes;
import org.skep.api.SkepException;
import org.skep.api.runtime.SwarmImageName;
import org.skep.protocol.image.ManifestSummary;

/** Read access to the stored images. */
interface ImageSource {

    /** @param reference a tag or a digest */
    Optional<ManifestSummary> findManifest(String repository, String reference) throws InterruptedException;

    /** Returns the manifest of an image that can be pulled. A restored backup has records of images without blobs. */
    default ManifestSummary requireImage(SwarmImageName image) throws InterruptedException {
        ManifestSummary manifest =
                findManifest(image.repository(), image.reference()).orElseThrow(() -> ImageCatalog.notFound(image));
        if (blobSize(manifest.getDigest()).isEmpty()) {
            throw SkepException.state(
                    ErrorCodes.NOT_FOUND,
                    "no manager has the content of the image " + image,
                    "push, load or build the image again");
        }
        return manifest;
    }

    /** Returns empty if no manager has the blob. */
    OptionalLong blobSize(String digest) throws InterruptedException;

    void copyBlob(String digest, long offset, long length, OutputStream target)
            throws IOException, InterruptedException;
}
