package org.skep.images.internal;

import java.io.InputStream;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ReferenceCardinality;
import org.osgi.service.component.annotations.ReferencePolicy;
import org.skep.api.runtime.RegistryCredentials;
import org.skep.api.runtime.SwarmImageName;
import org.skep.images.SwarmImages;

/** Implements {@link SwarmImages} with the components that run while this node is a manager. */
@Component(service = SwarmImages.class)
public final class LocalSwarmImages implements SwarmImages {

    @Reference(cardinality = ReferenceCardinality.OPTIONAL, policy = ReferencePolicy.DYNAMIC)
    private volatile ManagerImages manager;

    @Reference(cardinality = ReferenceCardinality.OPTIONAL, policy = ReferencePolicy.DYNAMIC)
    private volatile NodeRegistry registry;

    private ManagerImageStore store() {
        return Optional.ofNullable(manager)
                .orElseThrow(RegistryErrors::notAManager)
                .store();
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
        if (current == null || manager == null) {
            throw RegistryErrors.notAManager();
        }
        return current.userCredentials(isValid);
    }
}
