package org.skep.runtime.docker.image;

import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.MapperFeature;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.github.dockerjava.api.command.InspectImageResponse;
import com.github.dockerjava.api.exception.BadRequestException;
import com.github.dockerjava.api.exception.NotFoundException;
import com.github.dockerjava.api.model.AuthConfig;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ReferenceCardinality;
import org.osgi.service.component.annotations.ReferencePolicy;
import org.skep.api.SkepException;
import org.skep.api.node.EngineAddress;
import org.skep.api.node.NodeConfig;
import org.skep.api.runtime.ImageBuild;
import org.skep.api.runtime.ImagePusher;
import org.skep.api.runtime.NodeImages;
import org.skep.api.runtime.ResolvedImage;
import org.skep.api.runtime.SwarmImageName;
import org.skep.api.runtime.SwarmRegistry;
import org.skep.archives.GitCheckout;
import org.skep.runtime.docker.client.EngineClient;
import org.skep.runtime.docker.client.EngineGateway;

/** Finds, pulls, builds and pushes images in this node's engine. */
@Component(service = {NodeImages.class, ImagePusher.class})
public final class EngineImages implements NodeImages, ImagePusher {

    private static final Duration PULL_IDLE_TIMEOUT = Duration.ofSeconds(90);

    private final EngineGateway engine;
    private final SwarmImageTransfer swarmImages;
    private final Optional<PulledImages> pulled;
    private final Map<String, String> nodeLabels;
    private final Supplier<Optional<Path>> buildx;
    private final TagLocks tagLocks = new TagLocks();

    @Reference(cardinality = ReferenceCardinality.OPTIONAL, policy = ReferencePolicy.DYNAMIC)
    private volatile SwarmRegistry registry;

    @Activate
    public EngineImages(
            @Reference NodeConfig config, @Reference EngineClient client, @Reference ImageCleanupTimer cleanup) {
        this(client, EngineAddress.of(config), cleanup.pulledImages(), config.labels(), Buildx::find);
    }

    /** @param buildx is called for each build, so that Buildx can be installed while the daemon runs */
    EngineImages(
            EngineClient client,
            EngineAddress address,
            Optional<PulledImages> pulled,
            Map<String, String> nodeLabels,
            Supplier<Optional<Path>> buildx) {
        this.pulled = pulled;
        this.nodeLabels = nodeLabels;
        this.buildx = buildx;
        engine = new EngineGateway(client, address);
        swarmImages = new SwarmImageTransfer(engine, () -> Optional.ofNullable(registry));
    }

    /** Returns the local image's ID, volume paths and size, or empty if the engine does not have the image. */
    @Override
    public Optional<Present> find(String image) throws InterruptedException {
        String localName = SwarmImageTransfer.localName(image);
        try {
            InspectImageResponse found =
                    engine.call(docker -> docker.inspectImageCmd(localName).exec());
            Map<String, ?> volumes =
                    found.getConfig() == null ? null : found.getConfig().getVolumes();
            return Optional.of(new Present(
                    found.getId(),
                    volumes == null ? Set.of() : volumes.keySet(),
                    found.getSize() == null ? 0 : found.getSize()));
        } catch (NotFoundException e) {
            return Optional.empty();
        }
    }

    @Override
    public void pull(String image, String registryAuth) throws InterruptedException {
        new ImagePuller(engine, PULL_IDLE_TIMEOUT, swarmImages, Optional.empty()).pull(image, registryAuth);
    }

    @Override
    public ResolvedImage push(SwarmImageName image, Consumer<String> output) throws InterruptedException {
        ResolvedImage stored = swarmImages.push(image, output);
        recordStored(stored.reference());
        return stored;
    }

    /** The swarm has a copy of the image, so the image may be removed from this node once it has lost its tag. */
    private void recordStored(String image) throws InterruptedException {
        String localName = SwarmImageTransfer.localName(image);
        find(localName).ifPresent(present -> pulled.ifPresent(images -> images.add(present.id(), localName)));
    }

    @Override
    public boolean pullAs(String image, List<String> tags) throws InterruptedException {
        rejectReservedTags(tags);
        try {
            pull(image, "");
        } catch (SkepException e) {
            return false;
        }
        recordStored(image);
        for (String name : tags) {
            String tagged = RegistryClient.withDefaultTag(name);
            int colon = tagged.lastIndexOf(':');
            swarmImages.tag(
                    SwarmImageTransfer.localName(image), tagged.substring(0, colon), tagged.substring(colon + 1));
        }
        return true;
    }

    private static void rejectReservedTags(List<String> tags) {
        for (String tag : tags) {
            SwarmImageName.of(tag).ifPresent(name -> SwarmImageTransfer.rejectReservedTag("build", name));
        }
    }

    @Override
    public TagLock lockTags(Set<String> tags, Runnable onWait) throws InterruptedException {
        Set<String> keys = Set.copyOf(tags);
        if (!tagLocks.tryLockAll(keys)) {
            onWait.run();
            tagLocks.lockAll(keys);
        }
        return () -> keys.forEach(tagLocks::unlock);
    }

    @Override
    public Set<String> baseImages(ImageBuild build) {
        Set<String> images = new TreeSet<>(
                build.remote() ? Set.of() : BuildFiles.read(build).dockerfile().images());
        images.removeAll(build.contexts().keySet());
        build.contexts().values().stream()
                .filter(context -> context.startsWith(ImageBuild.IMAGE_CONTEXT))
                .forEach(context -> images.add(context.substring(ImageBuild.IMAGE_CONTEXT.length())));
        return images;
    }

    @Override
    public Optional<Set<String>> namedImages(ImageBuild build) {
        return build.remote()
                ? Optional.empty()
                : Dockerfile.allImages(BuildFiles.read(build).dockerfileText(), build.args());
    }

    @Override
    public Inputs inputs(ImageBuild build) throws InterruptedException {
        if (build.remote()) {
            return new Inputs(Optional.empty(), Optional.empty());
        }
        BuildFiles files = BuildFiles.read(build);
        try {
            return new Inputs(
                    InputDigest.of(files),
                    GitCheckout.containing(files.directory()).map(GitCheckout::commit));
        } catch (IOException e) {
            throw BuildFiles.unreadable(build, e);
        }
    }

    @Override
    public Optional<String> contentDigest(String image) throws InterruptedException {
        return inspect(engine, image).map(InputDigest::ofImage);
    }

    /** Returns empty if the engine has no such image, or the name is invalid. */
    static Optional<JsonNode> inspect(EngineGateway engine, String image) throws InterruptedException {
        String path = "/images/" + RegistryClient.validate(image) + "/json";
        try {
            return Optional.of(engine.call(docker -> engine.raw().get(path, Map.of())));
        } catch (NotFoundException | BadRequestException e) {
            return Optional.empty();
        }
    }

    @Override
    public void build(ImageBuild build, Consumer<String> output) throws InterruptedException {
        build(build, Map.of(), output);
    }

    @Override
    public void build(ImageBuild build, Map<String, String> registryAuths, Consumer<String> output)
            throws InterruptedException {
        rejectReservedTags(build.tags());
        BuildCache cache = new BuildCache(engine, pulled, BuildCache.limit(nodeLabels));
        engine.probe();
        HostDockerConfig host = HostDockerConfig.read();
        Map<String, AuthConfig> logins = new HashMap<>();
        host.logins().forEach((registry, auth) -> logins.put(registry, decodeAuth(auth)));
        registryAuths.forEach((registry, auth) ->
                logins.put(registry.isEmpty() ? AuthConfig.DEFAULT_SERVER_ADDRESS : registry, decodeAuth(auth)));
        Optional<Path> program = buildx.get().filter(found -> Buildx.supports(build));
        BuildProgress progress = new BuildProgress(output);
        List<String> builtImages = new ArrayList<>();
        Instant start = Instant.now();
        try (progress) {
            if (program.isPresent()) {
                new Buildx(
                                program.get(),
                                engine.address(),
                                build.proxyCredentials() ? host.proxies() : host.proxiesWithoutCredentials())
                        .build(build, logins, output);
                builtImages.add(build.tags().get(0));
            } else {
                new ClassicBuilder(engine).build(build, logins, progress);
            }
        } finally {
            builtImages.addAll(progress.stageImages());
            cache.trim(start, builtImages, program.isPresent());
        }
    }

    /** The engine also ignores the case of the keys. */
    private static AuthConfig decodeAuth(String registryAuth) {
        try {
            return JsonMapper.builder()
                    .enable(MapperFeature.ACCEPT_CASE_INSENSITIVE_PROPERTIES)
                    .disable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES)
                    .build()
                    .readValue(Base64.getUrlDecoder().decode(registryAuth), AuthConfig.class);
        } catch (IOException | IllegalArgumentException e) {
            throw SkepException.state(
                    "CREDENTIALS_DAMAGED", "the credentials for the image's registry cannot be read", "log in again");
        }
    }
}
