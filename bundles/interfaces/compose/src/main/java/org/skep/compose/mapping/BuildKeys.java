package org.skep.compose.mapping;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import org.skep.compose.Build;
import org.skep.compose.schema.KeyTable;
import org.skep.compose.schema.KeyValueParser;
import org.skep.compose.schema.MappingParser;
import org.skep.compose.schema.ScalarParser;
import org.skep.compose.schema.SchemaKey;
import org.skep.compose.schema.StringListParser;
import org.skep.compose.schema.ValueParser;
import org.skep.compose.schema.ValuePath;
import org.skep.compose.tree.YamlNode;
import org.skep.compose.tree.YamlNode.Mapping;
import org.skep.compose.tree.YamlNode.Scalar;

/** The keys of a service's {@code build} section. */
public final class BuildKeys {

    /** Matches a context that the builder downloads itself. */
    private static final String USE_DOCKER_BUILD = "use `docker build`, and set `image`";

    /** The result needs the project's declarations, because a build can use top-level secrets. */
    static final ValueParser<Function<ProjectDeclarations, Build>> PARSER = new MappingParser<>(
            KeyTable.<Draft>of(
                    SchemaKey.withPath(
                            "context",
                            ScalarParser.STRING,
                            Draft::context,
                            "Build context: a directory, or the URL of a Git repository."),
                    SchemaKey.of(
                            "dockerfile",
                            ScalarParser.STRING,
                            (build, path) -> build.dockerfile = path,
                            "Path of the Dockerfile in the context. Default: `Dockerfile`."),
                    SchemaKey.of(
                            "dockerfile_inline",
                            ScalarParser.STRING,
                            (build, text) -> build.inline = text,
                            "Text of an inline Dockerfile."),
                    SchemaKey.of(
                            "args",
                            KeyValueParser.VARIABLES,
                            (build, args) -> build.args.putAll(args),
                            "Build arguments. An argument without a value is taken from your environment."),
                    SchemaKey.of(
                            "target",
                            ScalarParser.STRING,
                            (build, stage) -> build.target = stage,
                            "Build stage to build."),
                    SchemaKey.of(
                            "labels",
                            KeyValueParser.LABELS,
                            (build, labels) -> build.labels.putAll(labels),
                            "Labels of the image."),
                    SchemaKey.of(
                            "cache_from",
                            StringListParser.INSTANCE,
                            (build, images) -> build.cacheFrom.addAll(images),
                            "Images to use as cache sources."),
                    SchemaKey.of(
                            "tags",
                            StringListParser.INSTANCE,
                            (build, tags) -> build.tags.addAll(tags),
                            "Additional tags for the image."),
                    SchemaKey.of(
                            "extra_hosts",
                            ExtraHostsParser.INSTANCE,
                            (build, hosts) -> build.extraHosts.addAll(hosts),
                            "Additional `/etc/hosts` entries for build steps."),
                    SchemaKey.of(
                            "network",
                            ScalarParser.STRING,
                            (build, network) -> build.network = network,
                            "Network for build steps."),
                    SchemaKey.of(
                            "shm_size",
                            ScalarParser.SIZE,
                            (build, size) -> build.shmSize = size,
                            "Size of `/dev/shm` for build steps."),
                    SchemaKey.of(
                            "no_cache",
                            ScalarParser.BOOLEAN,
                            (build, enabled) -> build.noCache = enabled,
                            "Do not use the build cache."),
                    SchemaKey.of(
                            "pull",
                            ScalarParser.BOOLEAN,
                            (build, enabled) -> build.pull = enabled,
                            "Always pull newer base images."),
                    SchemaKey.of(
                            "secrets",
                            FileReferenceKeys.BUILD_SECRETS,
                            (build, secrets) -> build.secrets.addAll(secrets),
                            "Top-level secrets for `RUN --mount=type=secret`."),
                    new SchemaKey<>(
                            "additional_contexts",
                            KeyValueParser.LABELS,
                            Draft::contexts,
                            "Named contexts: a directory, a URL, `docker-image://IMAGE`, or `service:NAME` for the image of another service."),
                    SchemaKey.unsupported("ssh", USE_DOCKER_BUILD),
                    SchemaKey.unsupported("cache_to", USE_DOCKER_BUILD),
                    SchemaKey.unsupported("entitlements", USE_DOCKER_BUILD),
                    SchemaKey.unsupported("privileged", USE_DOCKER_BUILD),
                    SchemaKey.unsupported("no_cache_filter", USE_DOCKER_BUILD),
                    SchemaKey.unsupported(
                            "platforms",
                            "an image is built for the service's \"platform\", or else for the node that builds it"),
                    SchemaKey.unsupported("isolation", "it applies only to Windows"),
                    SchemaKey.unsupported("ulimits", "build steps use the engine's limits"),
                    SchemaKey.ignored("provenance", "Ignored. No provenance attestation is generated."),
                    SchemaKey.ignored("sbom", "Ignored. No SBOM is generated.")),
            Draft::new,
            (draft, where) -> Optional.of(project -> draft.build(where, project)),
            node -> MappingParser.mapping((Scalar) node, "context", ((Scalar) node).text()));

    private BuildKeys() {}

    private static final class Draft {
        private String context = "";
        private String dockerfile = "";
        private String inline = "";
        private String target = "";
        private String network = "";
        private final Map<String, String> args = new LinkedHashMap<>();
        private final Map<String, String> labels = new LinkedHashMap<>();
        private final List<String> cacheFrom = new ArrayList<>();
        private final List<String> tags = new ArrayList<>();
        private final List<String> extraHosts = new ArrayList<>();
        private final Map<String, String> contexts = new LinkedHashMap<>();
        private final List<FileReferenceKeys.Entry> secrets = new ArrayList<>();
        private long shmSize;
        private boolean noCache;
        private boolean pull;

        void context(String path, ValuePath where) {
            context = Build.isRemote(path) ? path : where.resolve(path).orElse("");
        }

        /** A path is relative to the Compose file that has the entry. */
        void contexts(YamlNode node, ValuePath where) {
            KeyValueParser.LABELS.read(node, where).orElse(Map.of()).forEach((name, value) -> {
                ValuePath entry =
                        where.element(((Mapping) node).fields().get(name).value());
                contexts.put(
                        name, Build.isDirectory(value) ? entry.resolve(value).orElse("") : value);
            });
        }

        Build build(ValuePath where, ProjectDeclarations project) {
            Map<String, Build.Secret> secretsById = new LinkedHashMap<>();
            for (FileReferenceKeys.Entry entry : secrets) {
                String id = entry.file().getName().isEmpty()
                        ? entry.source()
                        : entry.file().getName();
                project.findBuildSecret(entry.source(), entry.where()).ifPresent(secret -> secretsById.put(id, secret));
            }
            return new Build(
                    context.isEmpty() ? where.resolve(".").orElse("") : context,
                    dockerfile,
                    inline,
                    target,
                    Map.copyOf(args),
                    Map.copyOf(labels),
                    List.copyOf(cacheFrom),
                    List.copyOf(tags),
                    List.copyOf(extraHosts),
                    network,
                    shmSize,
                    noCache,
                    pull,
                    Map.copyOf(contexts),
                    Map.copyOf(secretsById));
        }
    }
}
