package org.skep.images.internal;

import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/** Finds the images that the swarm would lose without a manager. */
record LastCopyFinder(ManagerImageStore store, String ownNodeId) {

    /** See {@link org.skep.store.ManagerContent#findLastCopies}. */
    List<String> find(String nodeId, Set<String> remaining) throws InterruptedException {
        CatalogSnapshot catalog = new CatalogSnapshot(store.catalog().swarm().localView(), List.of());
        Set<Blob> atRisk =
                catalog.manifests().stream().flatMap(catalog::blobs).collect(Collectors.toCollection(HashSet::new));
        for (String manager : remaining) {
            atRisk.removeAll(findPresent(manager, atRisk, false));
        }
        // A blob that no manager has, such as after a restore, is already lost.
        Set<Blob> lost = findPresent(nodeId, atRisk, true);
        List<StoredManifest> affected = catalog.manifests().stream()
                .filter(manifest -> catalog.blobs(manifest).anyMatch(lost::contains))
                .toList();
        return catalog.describe(affected).stream()
                .map(image -> image.name().tag().isEmpty()
                        ? "image " + image.name()
                        : "image " + image.name().withDigest(""))
                .toList();
    }

    private Set<Blob> findPresent(String nodeId, Set<Blob> blobs, boolean presentIfUnknown)
            throws InterruptedException {
        if (nodeId.equals(ownNodeId)) {
            return new CopyCounter(store).findLocal(blobs);
        }
        for (ManagerPeer peer : store.peers().get()) {
            if (peer.nodeId().equals(nodeId)) {
                return CopyCounter.awaitPresent(CopyCounter.requestSizes(peer, blobs), presentIfUnknown);
            }
        }
        // The node has never run as a manager.
        return Set.of();
    }
}
