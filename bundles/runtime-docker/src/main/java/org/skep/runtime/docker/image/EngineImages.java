package org.skep.runtime.docker.image;

import com.github.dockerjava.api.command.BuildImageCmd;
import com.github.dockerjava.api.command.InspectImageResponse;
import com.github.dockerjava.api.exception.NotFoundException;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ReferenceCardinality;
import org.osgi.service.component.annotations.ReferencePolicy;
import org.skep.api.SkepException;
import org.skep.api.file.IoReasons;
import org.skep.api.node.EngineAddress;
import org.skep.api.node.NodeConfig;
import org.skep.api.runtime.ImageBuild;
import org.skep.api.runtime.ImagePusher;
import org.skep.api.runtime.NodeImages;
import org.skep.api.runtime.ResolvedImage;
import org.skep.api.runtime.SwarmImageName;
import org.skep.api.runtime.SwarmRegistry;
import org.skep.runtime.docker.client.EngineClient;
import org.skep.runtime.docker.client.EngineGateway;

/** Finds, pulls, builds and pushes images in this node's engine. */
@Component(service = {NodeImages.class, ImagePusher.class})
public final class EngineImages implements NodeImages, ImagePusher {

    private static final Duration PULL_IDLE_TIMEOUT = Duration.ofSeconds(90);
    private static final String DEFAULT_DOCKERFILE = "Dockerfile";

    /** The name in the archive of a Dockerfile that is inline or outside the context. */
    private static final String EXTERNAL_DOCKERFILE = ".dockerfile.skep";

    private final EngineGateway engine;
    private final SwarmImageTransfer swarmImages;
    private final Optional<PulledImages> pulled;

    @Reference(cardinality = ReferenceCardinality.OPTIONAL, policy = ReferencePolicy.DYNAMIC)
    private volatile SwarmRegistry registry;

    @Activate
    public EngineImages(@Reference NodeConfig config, @Reference EngineClient client) {
        this(client, EngineAddress.of(config), PulledImages.of(config));
    }

    EngineImages(EngineClient client, EngineAddress address) {
        this(client, address, Optional.empty());
    }

    private EngineImages(EngineClient client, EngineAddress address, Optional<PulledImages> pulled) {
        this.pulled = pulled;
        engine = new EngineGateway(client, address);
        swarmImages = new SwarmImageTransfer(engine, () -> Optional.ofNullable(registry));
    }

    /** Returns the local image's ID, volume paths and size, or empty if the engine does not have the image. */
    @Override
    public Optional<Present> find(String image) throws InterruptedException {
        String localName = SwarmImageTransfer.localName(image);
        try {
            InspectImageResponse found =
                    engine.call(client -> client.inspectImageCmd(localName).exec());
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
        // The swarm has a copy now, so the image may be removed from this node once it has lost its tag.
        String localName = SwarmImageTransfer.localName(stored.reference());
        find(localName).ifPresent(present -> pulled.ifPresent(images -> images.add(present.id(), localName)));
        return stored;
    }

    @Override
    public void build(ImageBuild build, Consumer<String> output) throws InterruptedException {
        for (String tag : build.tags()) {
            SwarmImageName.of(tag).ifPresent(name -> SwarmImageTransfer.rejectReservedTag("build", name));
        }
        engine.probe();
        BuildImageCmd command = engine.call(client -> client.buildImageCmd())
                .withTags(new HashSet<>(build.tags()))
                .withLabels(build.labels())
                .withCacheFrom(build.cacheFrom())
                .withExtraHosts(new HashSet<>(build.extraHosts()))
                .withNoCache(build.fresh())
                .withPull(build.pull())
                .withRemove(true)
                .withForcerm(true);
        build.args().forEach(command::withBuildArg);
        if (!build.target().isEmpty()) {
            command.withTarget(build.target());
        }
        if (!build.network().isEmpty()) {
            command.withNetworkMode(build.network());
        }
        if (build.shmSize() > 0) {
            command.withShmsize(build.shmSize());
        }
        if (build.remote()) {
            command.withRemote(URI.create(build.context()));
            run(build.dockerfile().isEmpty() ? command : command.withDockerfilePath(build.dockerfile()), build, output);
            return;
        }
        try (InputStream archive = archive(command, build)) {
            run(command.withTarInputStream(archive), build, output);
        } catch (IOException e) {
            throw SkepException.external(
                    "CONTEXT_UNREADABLE", "cannot read " + build.context() + ": " + IoReasons.of(e), "", e);
        }
    }

    private static void run(BuildImageCmd command, ImageBuild build, Consumer<String> output)
            throws InterruptedException {
        try (BuildProgress progress = new BuildProgress(output)) {
            command.exec(progress);
            progress.await(build.tags().get(0));
        }
    }

    private static InputStream archive(BuildImageCmd command, ImageBuild build) throws IOException {
        Path directory = Path.of(build.context());
        if (!Files.isDirectory(directory)) {
            throw SkepException.user("NO_CONTEXT", "build context " + directory + " is not a directory", "");
        }
        Path dockerfile = directory
                .resolve(build.dockerfile().isEmpty() ? DEFAULT_DOCKERFILE : build.dockerfile())
                .normalize();
        if (build.inline().isEmpty() && !Files.isRegularFile(dockerfile)) {
            throw SkepException.user("NO_DOCKERFILE", "cannot find the Dockerfile " + dockerfile, "");
        }
        String dockerfileContent = build.inline().isEmpty() ? Files.readString(dockerfile) : build.inline();
        rejectBuildKitFeatures(build, dockerfile, dockerfileContent);
        boolean inContext = build.inline().isEmpty() && dockerfile.startsWith(directory);
        String nameInArchive = inContext ? directory.relativize(dockerfile).toString() : EXTERNAL_DOCKERFILE;
        // A Dockerfile that is not in the context is added to the archive. Ignore rules for that Dockerfile and for the
        // ignore file make the engine remove both from the context, so that COPY does not include them.
        String extraIgnoreRules = inContext ? "" : "\n" + EXTERNAL_DOCKERFILE + "\n" + BuildContext.IGNORE_FILE;
        String ignoreFileContent = readIgnoreFile(directory, dockerfile) + extraIgnoreRules;
        command.withDockerfilePath(nameInArchive);
        return new BuildContext(
                        directory, ignoreFileContent, nameInArchive, dockerfileContent.getBytes(StandardCharsets.UTF_8))
                .open();
    }

    private static String readIgnoreFile(Path directory, Path dockerfile) throws IOException {
        Path dockerfileIgnoreFile = dockerfile.resolveSibling(dockerfile.getFileName() + BuildContext.IGNORE_FILE);
        Path contextIgnoreFile = directory.resolve(BuildContext.IGNORE_FILE);
        return Files.isRegularFile(dockerfileIgnoreFile)
                ? Files.readString(dockerfileIgnoreFile)
                : Files.isRegularFile(contextIgnoreFile) ? Files.readString(contextIgnoreFile) : "";
    }

    private static void rejectBuildKitFeatures(ImageBuild build, Path file, String dockerfileContent) {
        BuildKitFeatures.find(dockerfileContent).ifPresent(feature -> {
            String where = build.inline().isEmpty() ? file + ":" : "dockerfile_inline:";
            String options = (build.dockerfile().isEmpty() ? "" : " -f " + file)
                    + (build.target().isEmpty() ? "" : " --target " + build.target())
                    + build.args().keySet().stream()
                            .sorted()
                            .map(name -> " --build-arg " + name)
                            .collect(Collectors.joining());
            throw SkepException.user(
                    "BUILDKIT_NEEDED",
                    where + feature + " requires BuildKit, which only the Docker CLI supports",
                    "docker build -t " + build.tags().get(0) + options + " " + build.context());
        });
    }
}
