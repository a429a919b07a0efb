package org.skep.runtime.docker.image;

import com.github.dockerjava.api.command.BuildImageCmd;
import com.github.dockerjava.api.model.AuthConfig;
import com.github.dockerjava.api.model.AuthConfigurations;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.Map;
import org.skep.api.SkepException;
import org.skep.api.runtime.ImageBuild;
import org.skep.runtime.docker.client.EngineGateway;

/** Builds images with the engine's classic builder, which needs no other program. */
record ClassicBuilder(EngineGateway engine) {

    /** The name in the archive of a Dockerfile that is inline or outside the context. */
    private static final String EXTERNAL_DOCKERFILE = ".dockerfile.skep";

    /** @param logins by registry address */
    void build(ImageBuild build, Map<String, AuthConfig> logins, BuildProgress progress) throws InterruptedException {
        if (!build.contexts().isEmpty()) {
            throw needsBuildKit(build, "additional_contexts");
        }
        AuthConfigurations auths = new AuthConfigurations();
        auths.getConfigs().putAll(logins);
        BuildImageCmd command = engine.call(client -> client.buildImageCmd())
                .withTags(new HashSet<>(build.tags()))
                .withLabels(build.labels())
                .withCacheFrom(build.cacheFrom())
                .withExtraHosts(new HashSet<>(build.extraHosts()))
                .withNoCache(build.fresh())
                .withPull(build.pull())
                .withBuildAuthConfigs(auths)
                .withRemove(true)
                .withForcerm(true);
        build.args().forEach(command::withBuildArg);
        if (!build.target().isEmpty()) {
            command.withTarget(build.target());
        }
        if (!build.platform().isEmpty()) {
            command.withPlatform(build.platform());
        }
        if (!build.network().isEmpty()) {
            command.withNetworkMode(build.network());
        }
        if (build.shmSize() > 0) {
            command.withShmsize(build.shmSize());
        }
        String hint = "this build ran without BuildKit; if the Dockerfile needs BuildKit, " + remedy(build);
        if (build.remote()) {
            command.withRemote(URI.create(build.context()));
            (build.dockerfile().isEmpty() ? command : command.withDockerfilePath(build.dockerfile())).exec(progress);
            progress.await(build, hint);
            return;
        }
        try (InputStream archive = archive(command, BuildFiles.read(build))) {
            command.withTarInputStream(archive).exec(progress);
            progress.await(build, hint);
        } catch (IOException e) {
            throw BuildFiles.unreadable(build, e);
        }
    }

    private static InputStream archive(BuildImageCmd command, BuildFiles files) throws IOException {
        ImageBuild build = files.build();
        files.dockerfile().findBuildKitFeature().ifPresent(feature -> {
            throw needsBuildKit(
                    build, (build.inline().isEmpty() ? files.dockerfilePath() + ":" : "dockerfile_inline:") + feature);
        });
        Path context = Path.of(build.context());
        boolean inContext = build.inline().isEmpty() && files.dockerfilePath().startsWith(context);
        String nameInArchive =
                inContext ? context.relativize(files.dockerfilePath()).toString() : EXTERNAL_DOCKERFILE;
        // A Dockerfile that is not in the context is added to the archive. Ignore rules for that Dockerfile and for the
        // ignore file make the engine remove both from the context, so that COPY does not include them.
        String extraIgnoreRules = inContext ? "" : "\n" + EXTERNAL_DOCKERFILE + "\n" + BuildContext.IGNORE_FILE;
        command.withDockerfilePath(nameInArchive);
        return new BuildContext(
                        files.directory(),
                        files.ignoreRules() + extraIgnoreRules,
                        nameInArchive,
                        files.dockerfileText().getBytes(StandardCharsets.UTF_8))
                .open();
    }

    private static SkepException needsBuildKit(ImageBuild build, String feature) {
        return SkepException.user("BUILDKIT_NEEDED", feature + " requires BuildKit", remedy(build));
    }

    private static String remedy(ImageBuild build) {
        return Buildx.supports(build)
                ? "install Buildx on this host (package docker-buildx or docker-buildx-plugin)"
                : "set build.network to default, host or none";
    }
}
