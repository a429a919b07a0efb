package org.skep.images.internal;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.skep.api.ErrorCodes;
import org.skep.api.SkepException;
import org.skep.api.runtime.SwarmImageName;
import org.skep.api.swarm.Resource;
import org.skep.api.swarm.Swarm;
import org.skep.api.swarm.SwarmTransaction;
import org.skep.api.swarm.SwarmView;
import org.skep.images.SwarmImages;

/**
 * The replicated manifests and tags. They are plug-in resources, so any manager can change them, and backups include
 * them.
 *
 * @param uses supplies the references in this manager's state. It is called after the state has caught up with the
 *     leader.
 */
record ImageCatalog(Swarm swarm, Supplier<List<ImageUse>> uses) {

    /** An untagged manifest this young may be a part of an index that is still being pushed. */
    private static final Duration MIN_EXPIRY_AGE = Duration.ofHours(1);

    static List<StoredManifest> manifests(SwarmView view) {
        return view.resources(StoredManifest.TYPE).stream().map(Resource::value).toList();
    }

    /** @param reference a tag or a digest */
    static Optional<String> manifestKey(SwarmView view, String repository, String reference) {
        return SwarmImageName.isDigest(reference)
                ? Optional.of(StoredManifest.key(repository, reference))
                : view.get(StoredTag.TYPE, StoredTag.key(repository, reference))
                        .or(() -> view.get(StoredTag.SOURCE_TYPE, StoredTag.key(repository, reference)))
                        .map(StoredTag::manifestKey);
    }

    private static Optional<StoredManifest> find(SwarmView view, String repository, String reference) {
        return manifestKey(view, repository, reference).flatMap(key -> view.get(StoredManifest.TYPE, key));
    }

    /** The content of a digest cannot change, so a lookup by digest also works without a leader. */
    Optional<StoredManifest> find(String repository, String reference) throws InterruptedException {
        Optional<StoredManifest> local =
                SwarmImageName.isDigest(reference) ? find(swarm.localView(), repository, reference) : Optional.empty();
        return local.isPresent() ? local : find(swarm.view(), repository, reference);
    }

    /** Returns the sorted tags of a repository. */
    List<String> tags(String repository) throws InterruptedException {
        SwarmView view = swarm.view();
        if (manifests(view).stream().noneMatch(manifest -> manifest.repository().equals(repository))) {
            throw SkepException.user(RegistryErrors.NAME_UNKNOWN, "no such repository: " + repository, "");
        }
        return view.resources(StoredTag.TYPE).stream()
                .map(Resource::value)
                .filter(tag -> tag.repository().equals(repository))
                .map(StoredTag::tag)
                .sorted()
                .toList();
    }

    /** @param reference the manifest's digest, or the tag to point at the manifest */
    void put(StoredManifest manifest, String reference) throws InterruptedException {
        swarm.update(tx -> {
            for (String child : manifest.children()) {
                if (find(tx, manifest.repository(), child).isEmpty()) {
                    throw RegistryErrors.manifestBlobUnknown(child);
                }
            }
            tx.put(StoredManifest.TYPE, manifest.key(), manifest);
            if (!SwarmImageName.isDigest(reference)) {
                StoredTag tag = new StoredTag(manifest.repository(), reference, manifest.digest());
                tx.put(StoredTag.TYPE, tag.key(), tag);
            }
        });
    }

    List<SwarmImages.StoredImage> list() throws InterruptedException {
        CatalogSnapshot catalog = snapshot(swarm.view());
        return catalog.describe(catalog.manifests());
    }

    private CatalogSnapshot snapshot(SwarmView view) {
        return new CatalogSnapshot(view, uses.get());
    }

    /** See {@link SwarmImages#remove}. */
    void remove(SwarmImageName name, boolean force) throws InterruptedException {
        swarm.update(tx -> {
            StoredManifest manifest =
                    find(tx, name.repository(), name.reference()).orElseThrow(() -> notFound(name));
            CatalogSnapshot catalog = snapshot(tx);
            boolean inIndex = !catalog.parents(manifest).isEmpty();
            boolean isTag = name.digest().isEmpty()
                    && catalog.tags(manifest).stream().anyMatch(tag -> tag.tag().equals(name.tag()));
            if (isTag && (catalog.tags(manifest).size() > 1 || inIndex)) {
                List<ImageUse> usesOfTag = catalog.uses(manifest).stream()
                        .filter(use -> use.image().equals(name))
                        .toList();
                requireUnused(name, usesOfTag, force);
                tx.delete(StoredTag.TYPE, StoredTag.key(name.repository(), name.tag()));
                return;
            }
            if (inIndex) {
                throw SkepException.state(
                        ErrorCodes.IN_USE,
                        "image " + name + " is a part of the multi-platform image "
                                + catalog.parents(manifest).get(0).key(),
                        "remove that image instead");
            }
            requireUnused(name, catalog.uses(manifest), force);
            delete(tx, catalog, manifest);
            catalog.children(manifest).stream()
                    .filter(child -> catalog.tags(child).isEmpty()
                            && catalog.uses(child).isEmpty()
                            && catalog.parents(child).stream().allMatch(manifest::equals))
                    .forEach(child -> delete(tx, catalog, child));
        });
    }

    static SkepException notFound(SwarmImageName name) {
        return SkepException.user(
                ErrorCodes.NOT_FOUND, "the swarm does not store the image " + name, "\"image ls\" lists the images");
    }

    private static void requireUnused(SwarmImageName name, List<ImageUse> users, boolean force) {
        Optional<ImageUse> current = users.stream().filter(ImageUse::current).findFirst();
        if (current.isPresent()) {
            throw SkepException.state(
                    ErrorCodes.IN_USE,
                    "image " + name + " is in use by service " + current.get().service(),
                    "update or remove the service first");
        }
        if (!users.isEmpty() && !force) {
            throw SkepException.state(
                    ErrorCodes.IN_USE,
                    "image " + name + " is in use by an earlier revision of service "
                            + users.get(0).service(),
                    "use --force if you will not roll back to that revision");
        }
    }

    private static void delete(SwarmTransaction tx, CatalogSnapshot catalog, StoredManifest manifest) {
        catalog.tags(manifest).forEach(tag -> tx.delete(StoredTag.TYPE, tag.key()));
        tx.delete(StoredManifest.TYPE, manifest.key());
    }

    /** See {@link SwarmImages#prune}. */
    List<SwarmImages.StoredImage> prune(boolean includeTagged, boolean dryRun) throws InterruptedException {
        return swarm.compute(tx -> {
            Set<String> reserved = Reservations.repositories(tx, swarm.now());
            CatalogSnapshot catalog = snapshot(tx);
            List<StoredManifest> unused = catalog.unused(manifest -> reserved.contains(manifest.repository())
                    || !includeTagged && !catalog.tags(manifest).isEmpty());
            if (!dryRun) {
                unused.forEach(manifest -> delete(tx, catalog, manifest));
                BuildCatalog.removeOrphans(tx);
            }
            return catalog.describe(unused);
        });
    }

    /** Removes the untagged images that have no user and were not pushed recently. */
    void removeExpired() throws InterruptedException {
        if (swarm.localView().resources(StoredManifest.TYPE).isEmpty()) {
            return;
        }
        Instant cutoff = swarm.now().minus(MIN_EXPIRY_AGE);
        swarm.update(tx -> {
            Set<String> reserved = Reservations.repositories(tx, swarm.now());
            CatalogSnapshot catalog = snapshot(tx);
            Predicate<StoredManifest> keep = manifest -> reserved.contains(manifest.repository())
                    || !catalog.tags(manifest).isEmpty()
                    || manifest.pushedAt().isAfter(cutoff);
            catalog.unused(keep).forEach(manifest -> delete(tx, catalog, manifest));
            BuildCatalog.removeOrphans(tx);
        });
    }
}
