package org.skep.images.internal;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.Future;
import java.util.stream.Collectors;
import org.skep.api.SkepException;
import org.skep.images.SwarmImages;
import org.skep.protocol.image.BlobChunk;
import org.skep.protocol.image.BlobRequest;
import org.skep.rpc.UnaryResponse;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Counts the managers that have a complete copy of each image. */
record CopyCounter(ManagerImageStore store) {

    private static final Logger LOG = LoggerFactory.getLogger(CopyCounter.class);

    /** See {@link SwarmImages#countCopies}. */
    SwarmImages.Copies count() throws InterruptedException {
        CatalogSnapshot catalog = new CatalogSnapshot(store.catalog().swarm().view(), List.of());
        Set<Blob> allBlobs =
                catalog.manifests().stream().flatMap(catalog::blobs).collect(Collectors.toSet());
        // Send all requests first, so that the timeouts of unreachable managers overlap.
        List<Map<Blob, Future<BlobChunk>>> responsesByPeer = store.peers().get().stream()
                .map(peer -> requestSizes(peer, allBlobs))
                .toList();
        List<Set<Blob>> blobsByManager = new ArrayList<>();
        blobsByManager.add(findLocal(allBlobs));
        for (Map<Blob, Future<BlobChunk>> responses : responsesByPeer) {
            blobsByManager.add(awaitPresent(responses, false));
        }
        Map<String, Integer> copies = new HashMap<>();
        for (StoredManifest manifest : catalog.manifests()) {
            copies.put(manifest.digest(), (int) blobsByManager.stream()
                    .filter(present -> catalog.blobs(manifest).allMatch(present::contains))
                    .count());
        }
        return new SwarmImages.Copies(blobsByManager.size(), Map.copyOf(copies));
    }

    Set<Blob> findLocal(Set<Blob> blobs) {
        return blobs.stream()
                .filter(blob -> store.blobs().size(blob.digest()).equals(OptionalLong.of(blob.size())))
                .collect(Collectors.toSet());
    }

    static Map<Blob, Future<BlobChunk>> requestSizes(ManagerPeer peer, Set<Blob> blobs) {
        Map<Blob, Future<BlobChunk>> responses = new HashMap<>();
        for (Blob blob : blobs) {
            BlobRequest request =
                    BlobRequest.newBuilder().setDigest(blob.digest()).build();
            responses.put(blob, peer.readBlob(request));
        }
        return responses;
    }

    /** @param presentIfUnknown whether a blob counts as present if the manager does not respond */
    static Set<Blob> awaitPresent(Map<Blob, Future<BlobChunk>> responses, boolean presentIfUnknown)
            throws InterruptedException {
        Set<Blob> present = new HashSet<>();
        for (Map.Entry<Blob, Future<BlobChunk>> response : responses.entrySet()) {
            Blob blob = response.getKey();
            try {
                if (UnaryResponse.await(response.getValue()).getBlobSize() == blob.size()) {
                    present.add(blob);
                }
            } catch (SkepException e) {
                LOG.debug("A manager did not confirm its copy of {}: {}", blob.digest(), e.line());
                if (presentIfUnknown && !e.code().equals(RegistryErrors.BLOB_UNKNOWN)) {
                    present.add(blob);
                }
            }
        }
        return present;
    }
}
