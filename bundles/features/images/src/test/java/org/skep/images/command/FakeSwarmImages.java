package org.skep.images.command;

import java.io.InputStream;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import org.skep.api.runtime.RegistryCredentials;
import org.skep.api.runtime.SwarmImageName;
import org.skep.images.SwarmImages;

/** Returns preset images and records the calls. */
final class FakeSwarmImages implements SwarmImages {

    public final List<SwarmImages.StoredImage> images = new ArrayList<>();
    public final Map<String, Integer> copies = new HashMap<>();
    public final List<String> calls = new ArrayList<>();

    /** The condition of the last login. */
    public BooleanSupplier isLoginValid = () -> true;

    @Override
    public List<SwarmImages.StoredImage> list() {
        return images;
    }

    @Override
    public SwarmImages.Copies countCopies() {
        return new SwarmImages.Copies(3, copies);
    }

    @Override
    public List<SwarmImageName> load(InputStream archive, Optional<SwarmImageName> name) {
        calls.add("load");
        return name.stream().toList();
    }

    @Override
    public void remove(SwarmImageName name, boolean force) {
        calls.add("remove " + name + " force=" + force);
    }

    @Override
    public List<SwarmImages.StoredImage> prune(boolean includeTagged, boolean dryRun) {
        calls.add("prune all=" + includeTagged + " dryRun=" + dryRun);
        return images;
    }

    @Override
    public RegistryCredentials credentials(BooleanSupplier isValid) {
        isLoginValid = isValid;
        return new RegistryCredentials("127.0.0.1:1", "skep", "password", "");
    }
}
