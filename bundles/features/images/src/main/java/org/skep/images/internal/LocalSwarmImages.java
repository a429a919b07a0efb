package org.skep.images.internal;

import java.io.InputStream;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.BooleanSupplier;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ReferenceCardinality;
import org.osgi.service.component.annotations.ReferencePolicy;
import org.skep.api.runtime.RegistryCredentials;
import org.skep.api.runtime.SwarmImageName;
import org.skep.images.SwarmImages;
import org.skep.store.ManagerContent;
import org.skep.store.Store;

/** Implements {@link SwarmImages} with the components that run while this node is a manager. */
@Component
public final class LocalSwarmImages implements SwarmImages, ManagerContent {

    @Reference(cardinality = ReferenceCardinality.OPTIONAL, policy = ReferencePolicy.DYNAMIC)
    private volatile ManagerImages manager;

    @Reference(cardinality = ReferenceCardinality.OPTIONAL, policy = ReferencePolicy.DYNAMIC)
    private volatile NodeRegistry registry;

    @Reference(cardinality = ReferenceCardinality.OPTIONAL, policy = ReferencePolicy.DYNAMIC)
    private volatile Store state;

    private ManagerImages manager() {
        return Optional.ofNullable(manager)
                .orElseThrow(() -> state == null ? RegistryErrors.notAManager() : RegistryErrors.noPluginHost());
    }

    private ManagerImageStore store() {
        return manager().store();
    }

    /** Fails while the image store is stopped, because a demotion would otherwise delete images without a check. */
    @Override
    public List<String> findLastCopies(String nodeId, Set<String> remaining) throws InterruptedException {
        Store current = state;
        return current != null
                        && current.view()
                                .pluginResources()
                                .withIdPrefix(ImageReplicator.RESOURCE_PREFIX)
                                .isEmpty()
                ? List.of()
                : manager().findLastCopies(nodeId, remaining);
    }

    @Override
    public List<SwarmImages.StoredImage> list() throws InterruptedException {
        return store().catalog().list();
    }

    @Override
    public SwarmImages.Copies countCopies() throws InterruptedException {
        return new CopyCounter(store()).count();
    }

    @Override
    public List<SwarmImageName> load(InputStream archive, Optional<SwarmImageName> name) throws InterruptedException {
        return new ImageArchiveLoader(store()).load(archive, name);
    }

    @Override
    public void remove(SwarmImageName name, boolean force) throws InterruptedException {
        store().catalog().remove(name, force);
    }

    @Override
    public List<SwarmImages.StoredImage> prune(boolean includeTagged, boolean dryRun) throws InterruptedException {
        return store().catalog().prune(includeTagged, dryRun);
    }

    @Override
    public RegistryCredentials credentials(BooleanSupplier isValid) {
        NodeRegistry current = registry;
        manager();
        if (current == null) {
            throw RegistryErrors.notAManager();
        }
        return current.userCredentials(isValid);
    }
}
