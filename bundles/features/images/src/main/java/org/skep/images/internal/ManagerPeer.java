package org.skep.images.internal;

import java.util.concurrent.Future;
import org.skep.protocol.image.BlobChunk;
import org.skep.protocol.image.BlobRequest;
import org.skep.protocol.image.ManifestRequest;
import org.skep.protocol.image.ManifestSummary;
import org.skep.protocol.image.TakeBlobsRequest;
import org.skep.protocol.image.TakeBlobsResponse;

/** The image store of another manager. A failed call completes with a {@link org.skep.api.SkepException}. */
interface ManagerPeer {

    String nodeId();

    /** Fails with {@code MANIFEST_UNKNOWN} if the swarm does not store the manifest. */
    Future<ManifestSummary> findManifest(ManifestRequest request);

    /** Fails with {@code BLOB_UNKNOWN} if the manager does not have the blob. */
    Future<BlobChunk> readBlob(BlobRequest request);

    /** Completes when the manager has stored the blobs. */
    Future<TakeBlobsResponse> take(TakeBlobsRequest request);
}
