package org.skep.shell.commands.testing;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import org.skep.api.SkepException;
import org.skep.api.runtime.ImageBuild;
import org.skep.api.runtime.NodeImages;

/** A fake engine that builds any image and pulls any image that is not marked unknown. */
public final class FakeImages implements NodeImages {

    /** IDs by name. */
    public final Map<String, String> localImages = new HashMap<>();

    /** The volumes that every image declares. */
    public final Set<String> volumes = new HashSet<>();

    /** Images that no registry has. */
    public final Set<String> unknown = new HashSet<>();

    public final List<String> pulled = new ArrayList<>();
    public final List<ImageBuild> built = new ArrayList<>();

    /** The tags that are locked. */
    public final Set<String> locked = new HashSet<>();

    /** The inputs of every build. */
    public Inputs inputs = new Inputs(Optional.empty(), Optional.empty());

    @Override
    public Optional<Present> find(String image) {
        return Optional.ofNullable(localImages.get(image)).map(id -> new Present(id, volumes, 4_200_000));
    }

    @Override
    public void pull(String image, String registryAuth) {
        if (unknown.contains(image)) {
            throw SkepException.external("IMAGE_UNAVAILABLE", "no registry has " + image, "", null);
        }
        pulled.add(image + (registryAuth.isEmpty() ? "" : " as " + registryAuth));
        localImages.put(image, "sha256:pulled");
    }

    @Override
    public void build(ImageBuild build, Consumer<String> progress) {
        built.add(build);
        progress.accept("Step 1/1 : FROM busybox");
        build.tags().forEach(tag -> localImages.put(tag, "sha256:built" + built.size()));
    }

    /** Reads the argument {@code FROM} instead of a Dockerfile. */
    @Override
    public Optional<Set<String>> namedImages(ImageBuild build) {
        return Optional.of(baseImages(build));
    }

    @Override
    public Set<String> baseImages(ImageBuild build) {
        return build.args().containsKey("FROM") ? Set.of(build.args().get("FROM")) : Set.of();
    }

    @Override
    public Inputs inputs(ImageBuild build) {
        return new Inputs(inputs.digest().map(digest -> digest + build.args() + build.target()), inputs.commit());
    }

    @Override
    public boolean pullAs(String image, List<String> tags) {
        tags.forEach(tag -> localImages.put(tag, image));
        return true;
    }

    @Override
    public TagLock lockTags(Set<String> tags, Runnable onWait) {
        locked.addAll(tags);
        return () -> locked.removeAll(tags);
    }
}
