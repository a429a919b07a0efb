package org.skep.api.runtime;

import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * The options of an image build. An empty string means the default.
 *
 * @param tags the image's tags; messages use the first one
 * @param context a directory on this host, or the URL of a repository
 * @param dockerfile the path of the Dockerfile, absolute or relative to the context
 * @param inline the content of an inline Dockerfile
 * @param target the build stage to stop at
 * @param args the build arguments
 * @param cacheFrom images to use as cache sources
 * @param extraHosts host entries for the build steps, as {@code NAME:ADDRESS}
 * @param network the network for the build steps
 * @param shmSize the size of {@code /dev/shm} in bytes; 0 for the default
 * @param fresh whether to disable the build cache
 * @param pull whether to pull newer base images
 * @param contexts additional contexts by name: a directory on this host, a URL, or {@code docker-image://IMAGE}
 * @param secrets the content of the build secrets, by ID
 * @param secretFiles files on this host that must not be in any context, because {@code COPY} would put them in a layer
 * @param platform the platform of the image, such as {@code linux/arm64}
 * @param proxyCredentials whether the steps get the user names and passwords of the host's proxies
 */
public record ImageBuild(
        List<String> tags,
        String context,
        String dockerfile,
        String inline,
        String target,
        Map<String, String> args,
        Map<String, String> labels,
        Set<String> cacheFrom,
        List<String> extraHosts,
        String network,
        long shmSize,
        boolean fresh,
        boolean pull,
        Map<String, String> contexts,
        Map<String, byte[]> secrets,
        Set<String> secretFiles,
        String platform,
        boolean proxyCredentials) {

    /** The prefix of an additional context that is an image. */
    public static final String IMAGE_CONTEXT = "docker-image://";

    public ImageBuild {
        tags = List.copyOf(tags);
        args = Map.copyOf(args);
        labels = Map.copyOf(labels);
        cacheFrom = Set.copyOf(cacheFrom);
        extraHosts = List.copyOf(extraHosts);
        contexts = Map.copyOf(contexts);
        secrets = Map.copyOf(secrets);
        secretFiles = Set.copyOf(secretFiles);
    }

    /** Creates a build whose steps get the credentials of the host's proxies. */
    public ImageBuild(
            List<String> tags,
            String context,
            String dockerfile,
            String inline,
            String target,
            Map<String, String> args,
            Map<String, String> labels,
            Set<String> cacheFrom,
            List<String> extraHosts,
            String network,
            long shmSize,
            boolean fresh,
            boolean pull,
            Map<String, String> contexts,
            Map<String, byte[]> secrets,
            Set<String> secretFiles,
            String platform) {
        this(
                tags,
                context,
                dockerfile,
                inline,
                target,
                args,
                labels,
                cacheFrom,
                extraHosts,
                network,
                shmSize,
                fresh,
                pull,
                contexts,
                secrets,
                secretFiles,
                platform,
                true);
    }

    /** Creates a build for the platform of the engine. */
    public ImageBuild(
            List<String> tags,
            String context,
            String dockerfile,
            String inline,
            String target,
            Map<String, String> args,
            Map<String, String> labels,
            Set<String> cacheFrom,
            List<String> extraHosts,
            String network,
            long shmSize,
            boolean fresh,
            boolean pull,
            Map<String, String> contexts,
            Map<String, byte[]> secrets,
            Set<String> secretFiles) {
        this(
                tags,
                context,
                dockerfile,
                inline,
                target,
                args,
                labels,
                cacheFrom,
                extraHosts,
                network,
                shmSize,
                fresh,
                pull,
                contexts,
                secrets,
                secretFiles,
                "",
                true);
    }

    /** Creates a build without additional contexts and secrets. */
    public ImageBuild(
            List<String> tags,
            String context,
            String dockerfile,
            String inline,
            String target,
            Map<String, String> args,
            Map<String, String> labels,
            Set<String> cacheFrom,
            List<String> extraHosts,
            String network,
            long shmSize,
            boolean fresh,
            boolean pull) {
        this(
                tags,
                context,
                dockerfile,
                inline,
                target,
                args,
                labels,
                cacheFrom,
                extraHosts,
                network,
                shmSize,
                fresh,
                pull,
                Map.of(),
                Map.of(),
                Set.of());
    }

    /** Whether the context is a URL that the engine fetches, instead of a local directory. */
    public boolean remote() {
        return !context.startsWith("/")
                && (context.contains("://") || context.startsWith("git@") || context.startsWith("github.com/"));
    }
}
