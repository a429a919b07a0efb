package org.skep.images.internal;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ReferenceCardinality;
import org.osgi.service.component.annotations.ReferencePolicy;
import org.skep.api.SkepException;
import org.skep.api.runtime.SwarmImageName;
import org.skep.api.swarm.ResourceType;
import org.skep.images.ImageBackups;
import org.skep.protocol.ServiceSpec;
import org.skep.protocol.extension.PluginResource;
import org.skep.protocol.extension.PluginResources;
import org.skep.store.View;

/** Implements {@link ImageBackups}. Reads the catalog from a given state, which may be a backup. */
@Component
public final class CatalogBackups implements ImageBackups {

    @Reference(cardinality = ReferenceCardinality.OPTIONAL, policy = ReferencePolicy.DYNAMIC)
    private volatile ManagerImages manager;

    private ManagerImageStore store() {
        return Optional.ofNullable(manager)
                .orElseThrow(RegistryErrors::notAManager)
                .store();
    }

    @Override
    public Selection select(View state) throws InterruptedException {
        Set<StoredManifest> selected = new HashSet<>();
        List<String> missing = new ArrayList<>();
        for (ImageUse use : Set.copyOf(ImageUse.all(state))) {
            List<StoredManifest> manifests = manifests(state, use.image());
            if (!manifests.isEmpty() && fetch(manifests)) {
                selected.addAll(manifests);
            } else if (use.current()) {
                missing.add(use.image() + " of service " + use.service());
            }
        }
        Set<String> keys = selected.stream().map(StoredManifest::key).collect(Collectors.toSet());
        Set<String> omitted = state.pluginResources().withIdPrefix(ImageReplicator.RESOURCE_PREFIX).stream()
                .filter(resource ->
                        manifestKey(resource).filter(key -> !keys.contains(key)).isPresent())
                .map(PluginResource::getId)
                .collect(Collectors.toSet());
        return new Selection(fileNames(selected), omitted, missing);
    }

    /** Returns whether this manager has all blobs afterwards. */
    private boolean fetch(List<StoredManifest> manifests) throws InterruptedException {
        ManagerImageStore store = store();
        try {
            for (StoredManifest manifest : manifests) {
                for (Blob blob : manifest.allBlobs()) {
                    store.fetch(blob, store.peers().get());
                }
            }
            return true;
        } catch (SkepException e) {
            return false;
        }
    }

    @Override
    public Set<String> missingBlobs(View backup, List<ServiceSpec> services) throws InterruptedException {
        return fileNames(missingImages(backup, services).stream()
                .flatMap(image -> manifests(backup, image).stream())
                .toList());
    }

    private List<SwarmImageName> missingImages(View backup, List<ServiceSpec> services) throws InterruptedException {
        List<SwarmImageName> missing = new ArrayList<>();
        for (ServiceSpec service : services) {
            for (ImageUse use : ImageUse.of(service, /* current= */ true)) {
                SwarmImageName image = use.image();
                List<StoredManifest> saved = manifests(backup, image);
                if (store().catalog()
                                .find(image.repository(), image.reference())
                                .isPresent()
                        && fetch(saved)) {
                    continue;
                }
                if (saved.isEmpty()) {
                    throw ImageCatalog.notFound(image);
                }
                missing.add(image);
            }
        }
        return missing;
    }

    @Override
    public void restore(View backup, List<ServiceSpec> services, Path blobs) throws IOException, InterruptedException {
        for (SwarmImageName image : Set.copyOf(missingImages(backup, services))) {
            List<StoredManifest> manifests = manifests(backup, image);
            for (StoredManifest manifest : manifests) {
                boolean isImage = manifest.equals(manifests.getLast());
                push(manifest, isImage ? image.reference() : manifest.digest(), blobs);
            }
        }
    }

    private void push(StoredManifest manifest, String reference, Path blobs) throws IOException, InterruptedException {
        for (Blob blob : manifest.blobs()) {
            try (InputStream content = Files.newInputStream(blobs.resolve(BlobDirectory.hex(blob.digest())));
                    BlobDirectory.Upload upload = store().startUpload()) {
                upload.append(content);
                upload.commit(Optional.of(blob.digest()));
            }
        }
        store().putManifest(
                        manifest.repository(),
                        reference,
                        manifest.mediaType(),
                        Files.readAllBytes(blobs.resolve(BlobDirectory.hex(manifest.digest()))));
    }

    /** Returns the manifests of an image, with an index after its children. */
    private static List<StoredManifest> manifests(View state, SwarmImageName image) {
        String tag = StoredTag.key(image.repository(), image.reference());
        return withChildren(
                        state,
                        get(state, StoredTag.TYPE, tag)
                                .or(() -> get(state, StoredTag.SOURCE_TYPE, tag))
                                .map(StoredTag::manifestKey)
                                .orElse(StoredManifest.key(image.repository(), image.reference())))
                .toList();
    }

    private static Stream<StoredManifest> withChildren(View state, String key) {
        return get(state, StoredManifest.TYPE, key).stream()
                .flatMap(manifest -> Stream.concat(
                        manifest.childKeys().stream().flatMap(child -> withChildren(state, child)),
                        Stream.of(manifest)));
    }

    private static <T extends Record> Optional<T> get(View state, ResourceType<T> type, String name) {
        return state.pluginResources()
                .get(ImageReplicator.RESOURCE_PREFIX + type.kind() + "/" + name)
                .map(resource -> PluginResources.decode(resource, type).value());
    }

    /** Returns the manifest that a resource is or names. */
    private static Optional<String> manifestKey(PluginResource resource) {
        return resource.getKind().equals(StoredManifest.TYPE.kind())
                ? Optional.of(resource.getName())
                : Stream.of(StoredTag.TYPE, StoredTag.SOURCE_TYPE)
                        .filter(type -> type.kind().equals(resource.getKind()))
                        .map(type ->
                                PluginResources.decode(resource, type).value().manifestKey())
                        .findFirst();
    }

    private static Set<String> fileNames(Collection<StoredManifest> manifests) {
        return manifests.stream()
                .flatMap(manifest -> manifest.allBlobs().stream())
                .map(blob -> BlobDirectory.hex(blob.digest()))
                .collect(Collectors.toSet());
    }
}
