package org.skep.images.internal;

import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.skep.api.SkepException;
import org.skep.api.runtime.SwarmImageName;
import org.skep.api.swarm.Resource;
import org.skep.api.swarm.ResourceType;
import org.skep.api.swarm.Swarm;
import org.skep.api.swarm.SwarmTransaction;
import org.skep.api.swarm.SwarmView;
import org.skep.command.support.feature.StoredBuild;
import org.skep.command.support.feature.SwarmBuilds;
import org.skep.protocol.ImageOwner;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Implements {@link SwarmBuilds} with plug-in resources. */
@Component(service = SwarmBuilds.class)
public final class BuildCatalog implements SwarmBuilds {

    private static final Logger LOG = LoggerFactory.getLogger(BuildCatalog.class);
    private static final ResourceType<StoredBuild> BUILD = ResourceType.of("build", StoredBuild.class);
    private static final Duration RESERVATION_LIFETIME = Duration.ofHours(6);
    private static final int SHORT_COMMIT_LENGTH = 7;
    private static final int SHORT_DIGEST_LENGTH = 12;

    private final Swarm swarm;

    @Activate
    public BuildCatalog(@Reference ManagerImages manager) {
        this(manager.store().catalog().swarm());
    }

    BuildCatalog(Swarm swarm) {
        this.swarm = swarm;
    }

    private static String key(String stack, String inputs) {
        return stack + "@" + inputs;
    }

    @Override
    public Optional<StoredBuild> find(String stack, String inputs) throws InterruptedException {
        return swarm.view().get(BUILD, key(stack, inputs));
    }

    @Override
    public void save(StoredBuild build) throws InterruptedException {
        String key = key(build.stack(), build.inputs());
        swarm.update(tx -> {
            // Any number of inputs can result in one image, so only the latest inputs are kept.
            for (Resource<StoredBuild> other : tx.resources(BUILD)) {
                if (!other.name().equals(key)
                        && other.value().stack().equals(build.stack())
                        && other.value().digests().equals(build.digests())) {
                    tx.delete(BUILD, other.name());
                }
            }
            tx.put(BUILD, key, build);
        });
    }

    @Override
    public void publish(String stack, SwarmImageName image, Optional<String> commit) throws InterruptedException {
        StoredTag tag = new StoredTag(image.repository(), image.tag(), image.digest());
        swarm.update(tx -> {
            if (!isStored(tx, tag.manifestKey())) {
                throw ImageCatalog.notFound(image);
            }
            tx.put(StoredTag.TYPE, tag.key(), tag);
            tx.put(ImageOwner.TYPE, image.repository(), new ImageOwner(stack));
            if (!sources(tx).containsKey(new SwarmImageName(image.repository(), "", image.digest()))) {
                StoredTag source = new StoredTag(image.repository(), newSource(tx, image, commit), image.digest());
                tx.put(StoredTag.SOURCE_TYPE, source.key(), source);
            }
        });
    }

    /** One commit has several images if the working tree or a base image has changed. */
    private static String newSource(SwarmView view, SwarmImageName image, Optional<String> commit) {
        String digest = image.digest().substring("sha256:".length());
        if (commit.isEmpty()) {
            return digest.substring(0, SHORT_DIGEST_LENGTH);
        }
        String name = commit.get().substring(0, SHORT_COMMIT_LENGTH);
        boolean taken = ImageCatalog.manifestKey(view, image.repository(), name)
                .filter(key -> isStored(view, key))
                .isPresent();
        return taken ? name + "-" + digest.substring(0, SHORT_COMMIT_LENGTH) : name;
    }

    private static boolean isStored(SwarmView view, String manifestKey) {
        return view.get(StoredManifest.TYPE, manifestKey).isPresent();
    }

    @Override
    public Map<SwarmImageName, String> sources() throws InterruptedException {
        return sources(swarm.view());
    }

    private static Map<SwarmImageName, String> sources(SwarmView view) {
        Map<SwarmImageName, String> sources = new HashMap<>();
        view.resources(StoredTag.SOURCE_TYPE).stream()
                .map(Resource::value)
                .forEach(source ->
                        sources.put(new SwarmImageName(source.repository(), "", source.digest()), source.tag()));
        return sources;
    }

    /** Removes the sources, builds and owners whose images have been removed. */
    static void removeOrphans(SwarmTransaction tx) {
        for (Resource<StoredTag> source : tx.resources(StoredTag.SOURCE_TYPE)) {
            if (!isStored(tx, source.value().manifestKey())) {
                tx.delete(StoredTag.SOURCE_TYPE, source.name());
            }
        }
        for (Resource<StoredBuild> build : tx.resources(BUILD)) {
            if (build.value().digests().entrySet().stream()
                    .noneMatch(image -> isStored(tx, StoredManifest.key(image.getKey(), image.getValue())))) {
                tx.delete(BUILD, build.name());
            }
        }
        updateOwners(tx);
    }

    private static void updateOwners(SwarmTransaction tx) {
        Set<String> repositories = ImageCatalog.manifests(tx).stream()
                .map(StoredManifest::repository)
                .collect(Collectors.toSet());
        tx.resources(ImageOwner.TYPE).stream()
                .filter(owner -> !repositories.contains(owner.name()))
                .forEach(owner -> tx.delete(ImageOwner.TYPE, owner.name()));
        // Version 0.7.0 has stored the stack only with the build.
        for (Resource<StoredBuild> build : tx.resources(BUILD)) {
            build.value().digests().keySet().stream()
                    .filter(repository -> repositories.contains(repository)
                            && tx.get(ImageOwner.TYPE, repository).isEmpty())
                    .forEach(repository -> tx.put(
                            ImageOwner.TYPE,
                            repository,
                            new ImageOwner(build.value().stack())));
        }
    }

    @Override
    public Reservation reserve(Set<String> repositories) throws InterruptedException {
        Reservations.Entry entry = new Reservations.Entry(
                UUID.randomUUID().toString(),
                List.copyOf(repositories),
                swarm.now().plus(RESERVATION_LIFETIME));
        swarm.update(tx -> Reservations.write(
                tx,
                Stream.concat(Reservations.current(tx, swarm.now()).stream(), Stream.of(entry))
                        .toList()));
        return () -> release(entry.id());
    }

    private void release(String id) {
        try {
            swarm.update(tx -> Reservations.write(
                    tx,
                    Reservations.current(tx, swarm.now()).stream()
                            .filter(entry -> !entry.id().equals(id))
                            .toList()));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } catch (SkepException e) {
            LOG.warn("Cannot end the reservation of a deploy's images, which will expire instead: {}", e.line());
        }
    }
}
