package org.skep.images.internal;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.skep.api.runtime.SwarmImageName;
import org.skep.api.swarm.Resource;
import org.skep.api.swarm.SwarmView;
import org.skep.images.SwarmImages;

/** The stored manifests with their tags and users, at one point in time. */
final class CatalogSnapshot {

    private final Map<String, StoredManifest> manifests = new TreeMap<>();

    // These maps have the key of a manifest as their key.
    private final Map<String, List<StoredTag>> tags;
    private final Map<String, List<ImageUse>> uses = new HashMap<>();
    private final Map<String, List<StoredManifest>> parents = new HashMap<>();

    CatalogSnapshot(SwarmView view, List<ImageUse> allUses) {
        for (StoredManifest manifest : ImageCatalog.manifests(view)) {
            manifests.put(manifest.key(), manifest);
            manifest.childKeys().forEach(child -> append(parents, child, manifest));
        }
        tags = view.resources(StoredTag.TYPE).stream()
                .map(Resource::value)
                .collect(Collectors.groupingBy(StoredTag::manifestKey));
        for (ImageUse use : allUses) {
            ImageCatalog.manifestKey(view, use.image().repository(), use.image().reference())
                    .ifPresent(key -> append(uses, key, use));
        }
    }

    private static <T> void append(Map<String, List<T>> map, String key, T value) {
        map.computeIfAbsent(key, absent -> new ArrayList<>()).add(value);
    }

    Collection<StoredManifest> manifests() {
        return manifests.values();
    }

    List<StoredTag> tags(StoredManifest manifest) {
        return tags.getOrDefault(manifest.key(), List.of());
    }

    List<ImageUse> uses(StoredManifest manifest) {
        return uses.getOrDefault(manifest.key(), List.of());
    }

    /** Returns the indexes that contain the manifest. */
    List<StoredManifest> parents(StoredManifest manifest) {
        return parents.getOrDefault(manifest.key(), List.of());
    }

    List<StoredManifest> children(StoredManifest index) {
        return index.childKeys().stream()
                .map(manifests::get)
                .filter(Objects::nonNull)
                .toList();
    }

    /** Returns the manifests that have no user, are not to be kept, and are in no index that remains. */
    List<StoredManifest> unused(Predicate<StoredManifest> keep) {
        return manifests.values().stream()
                .filter(manifest -> !isNeeded(manifest, keep))
                .toList();
    }

    private boolean isNeeded(StoredManifest manifest, Predicate<StoredManifest> keep) {
        return keep.test(manifest)
                || !uses(manifest).isEmpty()
                || parents(manifest).stream().anyMatch(parent -> isNeeded(parent, keep));
    }

    /** Describes manifests for users. An untagged manifest in an index counts as a part of that index. */
    List<SwarmImages.StoredImage> describe(Collection<StoredManifest> selected) {
        List<SwarmImages.StoredImage> images = new ArrayList<>();
        for (StoredManifest manifest : selected) {
            tags(manifest).forEach(tag -> images.add(describe(manifest, tag.tag())));
            if (tags(manifest).isEmpty() && parents(manifest).isEmpty()) {
                images.add(describe(manifest, ""));
            }
        }
        images.sort(Comparator.comparing(
                        (SwarmImages.StoredImage image) -> image.name().repository())
                .thenComparing(SwarmImages.StoredImage::pushedAt, Comparator.reverseOrder()));
        return images;
    }

    private SwarmImages.StoredImage describe(StoredManifest manifest, String tag) {
        List<String> services = uses(manifest).stream()
                .filter(ImageUse::current)
                .map(ImageUse::service)
                .distinct()
                .sorted()
                .toList();
        return new SwarmImages.StoredImage(
                new SwarmImageName(manifest.repository(), tag, manifest.digest()),
                blobs(manifest).distinct().mapToLong(Blob::size).sum(),
                manifest.platforms(),
                manifest.pushedAt(),
                services,
                uses(manifest).stream().anyMatch(use -> !use.current()));
    }

    /** Returns the blobs of a manifest and of its children. */
    Stream<Blob> blobs(StoredManifest manifest) {
        return Stream.concat(
                manifest.allBlobs().stream(), children(manifest).stream().flatMap(this::blobs));
    }
}
