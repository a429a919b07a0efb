package org.skep.builds;

import com.google.protobuf.ByteString;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.skep.api.SkepException;
import org.skep.api.runtime.ImageBuild;
import org.skep.api.runtime.NodeImages;
import org.skep.command.support.feature.BuildOverrides;
import org.skep.compose.Build;
import org.skep.compose.Service;
import org.skep.protocol.ImageName;

/** Orders the builds of a project, so that each build sees the results that it depends on. Use an instance once. */
final class BuildPlanner {

    private final Map<String, Service> services;
    private final BuildHost host;
    private final BuildContexts files;
    private final NodeImages engine;
    private final BuildOverrides overrides;

    /** The finished steps in build order, by definition. */
    private final Map<Definition, BuildStep> steps = new LinkedHashMap<>();

    /** The selected services and their dependencies. The images of other services must keep their tags. */
    private final Set<String> needed = new HashSet<>();

    /** Services with equal definitions share one build. */
    private record Definition(Build build, String platform) {}

    /** @param services all services of the project, by key */
    BuildPlanner(
            Map<String, Service> services,
            BuildHost host,
            BuildContexts files,
            NodeImages engine,
            BuildOverrides overrides) {
        this.services = services;
        this.host = host;
        this.files = files;
        this.engine = engine;
        this.overrides = overrides;
    }

    /** Returns the builds of the selected services, and the builds whose images those builds read. */
    List<BuildStep> plan(Collection<String> selected) {
        // The Dockerfile of a remote context is unknown, so depends_on is the only evidence of its order.
        Set<String> ordered = new LinkedHashSet<>();
        selected.forEach(key -> addAfterDependsOn(key, ordered));
        ordered.removeIf(key -> !selected.contains(key) || !isBuilt(key));
        needed.addAll(ordered);
        // A dependency that is found late can belong to a step that is already planned.
        int planned;
        do {
            planned = needed.size();
            steps.clear();
            ordered.forEach(key -> visit(key, List.of()));
        } while (needed.size() > planned);
        return List.copyOf(steps.values());
    }

    private void addAfterDependsOn(String key, Set<String> ordered) {
        if (services.containsKey(key) && !ordered.contains(key)) {
            services.get(key).dependsOn().keySet().forEach(dependency -> addAfterDependsOn(dependency, ordered));
            ordered.add(key);
        }
    }

    private boolean isBuilt(String key) {
        return services.containsKey(key) && services.get(key).build().isPresent();
    }

    private Stream<String> builtServices() {
        return services.keySet().stream().filter(this::isBuilt);
    }

    private Build section(String key) {
        return services.get(key).build().orElseThrow();
    }

    private Definition definition(String key) {
        return new Definition(section(key).withoutTags(), platform(key));
    }

    /** Returns the service's {@code platform}, or an empty string for the platform of the engine. */
    private String platform(String key) {
        return services.get(key).spec().getTask().getPlacement().getPlatformsList().stream()
                .filter(platform -> !platform.getArchitecture().isEmpty())
                .map(platform -> platform.getOs() + "/" + platform.getArchitecture())
                .findFirst()
                .orElse("");
    }

    private List<String> tags(String key) {
        return Stream.concat(host.imageNames(key).stream(), section(key).tags().stream())
                .toList();
    }

    /** Makes the spellings of one image name equal. */
    static String normalize(String image) {
        return ImageName.tagged(image).replaceFirst("^(docker\\.io/)?(library/)?", "");
    }

    private void visit(String key, List<String> chain) {
        Definition definition = definition(key);
        if (steps.containsKey(definition)) {
            return;
        }
        List<String> path = Stream.concat(chain.stream(), Stream.of(key)).toList();
        if (chain.contains(key)) {
            throw invalid(key, "the builds depend on each other: " + String.join(" -> ", path), "");
        }
        List<String> members = builtServices()
                .filter(other -> needed.contains(other) && definition(other).equals(definition))
                .toList();
        List<String> tags = members.stream()
                .flatMap(member -> tags(member).stream())
                .distinct()
                .toList();
        ImageBuild withoutPull = toImageBuild(key, tags, false);
        host.checkImages(key, withoutPull, engine);
        Set<String> baseImages = new TreeSet<>(engine.baseImages(withoutPull));
        // A build that starts from its own name does not depend on its earlier result.
        removeImages(baseImages, tags);
        List<String> dependencies = builtServices()
                .filter(other -> removeImages(baseImages, tags(other))
                        || section(key).contexts().containsValue(Build.SERVICE_CONTEXT + other))
                .toList();

        needed.addAll(dependencies);
        dependencies.forEach(dependency -> visit(dependency, path));
        boolean pull = section(key).pull() || overrides.pull();
        // The builder would also try to pull the project's own images.
        ImageBuild build = toImageBuild(key, tags, pull && dependencies.isEmpty());
        steps.put(definition, new BuildStep(members, build, dependencies, baseImages, pull));
    }

    private static boolean removeImages(Set<String> images, List<String> names) {
        Set<String> normalized = names.stream().map(BuildPlanner::normalize).collect(Collectors.toSet());
        return images.removeIf(image -> normalized.contains(normalize(image)));
    }

    private ImageBuild toImageBuild(String key, List<String> tags, boolean pull) {
        Build build = section(key);
        host.check(key, build);
        files.check(key, build);
        Map<String, String> args = new HashMap<>(build.args());
        args.putAll(overrides.args());
        Map<String, String> contexts = new HashMap<>(build.contexts());
        contexts.replaceAll((name, context) -> additionalContext(key, context));
        Map<String, byte[]> secrets = new HashMap<>();
        build.secrets()
                .forEach((id, secret) -> secrets.put(id, content(key, secret).toByteArray()));
        return new ImageBuild(
                tags,
                build.remote() ? build.context() : files.locateContext(key, build.context()),
                files.locateDockerfile(key, build),
                build.inline(),
                build.target(),
                args,
                build.labels(),
                Set.copyOf(build.cacheFrom()),
                // A project has the format of /etc/hosts, but builders require NAME:ADDRESS.
                build.extraHosts().stream()
                        .map(entry -> entry.replaceFirst("^(\\S+) (.*)", "$2:$1"))
                        .toList(),
                build.network(),
                build.shmSize(),
                build.noCache() || overrides.noCache(),
                pull,
                contexts,
                secrets,
                secretFiles(),
                platform(key),
                host.sharesProxyCredentials());
    }

    private String additionalContext(String key, String context) {
        if (!context.startsWith(Build.SERVICE_CONTEXT)) {
            return Build.isDirectory(context) ? files.locateContext(key, context) : context;
        }
        String other = context.substring(Build.SERVICE_CONTEXT.length());
        if (!isBuilt(other)) {
            throw invalid(
                    key,
                    "its additional context " + context + " is not an active service with a build section",
                    "add the service, or activate its profile");
        }
        return ImageBuild.IMAGE_CONTEXT + tags(other).get(0);
    }

    private static ByteString content(String key, Build.Secret secret) {
        return secret.content()
                .orElseThrow(() -> invalid(
                        key,
                        "its secret " + secret.name() + " has no content",
                        "a build secret needs a \"file\" that exists or an \"environment\" variable that is set"));
    }

    /** Includes the secrets of the other builds, because services often share a context. */
    private Set<String> secretFiles() {
        return builtServices()
                .flatMap(key -> section(key).secrets().values().stream())
                .filter(secret -> !secret.file().isEmpty())
                .flatMap(secret -> files.locateSecret(secret.file()).stream())
                .collect(Collectors.toSet());
    }

    private static SkepException invalid(String key, String reason, String hint) {
        return SkepException.user("COMPOSE_INVALID", "cannot build " + key + ": " + reason, hint);
    }
}
