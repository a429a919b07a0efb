package org.skep.shell.commands.stack;

import java.io.IOException;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import org.skep.api.ErrorCodes;
import org.skep.api.SkepException;
import org.skep.api.command.Session;
import org.skep.api.file.IoReasons;
import org.skep.api.runtime.ImageBuild;
import org.skep.api.runtime.ImagePusher;
import org.skep.api.runtime.NodeImages;
import org.skep.api.runtime.ResolvedImage;
import org.skep.api.runtime.SwarmImageName;
import org.skep.compose.Build;
import org.skep.compose.ExtractedProject;
import org.skep.compose.Project;
import org.skep.compose.Service;
import org.skep.control.Control;
import org.skep.control.Stacks;
import org.skep.control.access.Permission;
import org.skep.protocol.ImageName;
import org.skep.protocol.ServiceSpec;
import org.skep.shell.commands.compose.project.ProjectImages;
import org.skep.shell.commands.registry.DigestResolver;

/**
 * Builds the images of a stack on this node, and stores them in the swarm.
 *
 * @param archive holds the project's files, if the project came as an archive
 */
record StackImageBuilder(
        NodeImages engine, ImagePusher pusher, Control control, ExtractedProject archive, Session session) {

    private static final String IGNORE_FILE = ".dockerignore";

    /** Returns the project with the digests of the built images. */
    Project buildAll(Project project) throws InterruptedException {
        Map<String, ImageBuild> builds = new LinkedHashMap<>();
        project.services().forEach((key, service) -> {
            if (service.build().isPresent()) {
                builds.put(key, prepare(project, key, service));
            }
        });
        if (builds.isEmpty()) {
            print("warning: --build has no effect, because no service has a build section");
        }
        Map<String, ResolvedImage> byService = new HashMap<>();
        Map<String, ResolvedImage> byImage = new HashMap<>();
        for (Map.Entry<String, ImageBuild> build : builds.entrySet()) {
            print("Building " + build.getKey());
            build(build.getValue());
            SwarmImageName name = SwarmImageName.parse(build.getValue().tags().get(0));
            print("Storing " + name);
            ResolvedImage stored = pusher.push(name, this::print);
            byService.put(build.getKey(), stored);
            ServiceSpec spec = project.services().get(build.getKey()).spec();
            byImage.put(ImageName.tagged(image(spec)), stored);
        }
        byService.forEach(this::checkStillStored);
        // A service without a build section can name the image of another service.
        Map<String, Service> services = new LinkedHashMap<>(project.services());
        services.replaceAll((key, service) -> {
            ResolvedImage stored = byService.getOrDefault(key, byImage.get(ImageName.tagged(image(service.spec()))));
            return stored == null ? service : pin(service, DigestResolver.specOf(stored));
        });
        Map<String, String> built = new HashMap<>();
        byImage.forEach((image, stored) -> built.put(image, stored.reference()));
        services.replaceAll((key, service) -> pinSteps(service, built));
        return project.withServices(services);
    }

    private void build(ImageBuild build) throws InterruptedException {
        try {
            engine.build(build, this::print);
        } catch (SkepException e) {
            throw new SkepException(
                    e.kind(),
                    e.code(),
                    archive.withProjectPaths(e.getMessage()),
                    archive.withProjectPaths(e.hint()),
                    e);
        }
    }

    /** An image is unused until the deploy, so a prune can remove the image during a later build. */
    private void checkStillStored(String key, ResolvedImage image) {
        try {
            control.images().resolve(image.reference(), false);
        } catch (SkepException e) {
            if (!e.code().equals(ErrorCodes.NOT_FOUND)) {
                throw e;
            }
            throw SkepException.state(
                    ErrorCodes.NOT_FOUND,
                    "cannot deploy " + key + ": its image " + image.reference() + " was removed during the build",
                    "run the command again");
        }
    }

    /** Returns the project with the images that an earlier deploy has built, for a deploy that does not build. */
    static Project keepBuiltImages(Project project, Control control) {
        Set<String> buildable = ProjectImages.buildable(project.services()).stream()
                .map(ImageName::tagged)
                .collect(Collectors.toSet());
        if (buildable.isEmpty()) {
            return project;
        }
        Map<String, ServiceSpec> deployed = new HashMap<>();
        control.services()
                .list()
                .forEach(service ->
                        deployed.put(service.getSpec().getAnnotations().getName(), service.getSpec()));
        Map<String, String> built = new HashMap<>();
        Map<String, ServiceSpec> builtSpecs = new HashMap<>();
        Map<String, Service> services = new LinkedHashMap<>(project.services());
        services.replaceAll((key, service) -> {
            String image = image(service.spec());
            ServiceSpec current = deployed.get(service.spec().getAnnotations().getName());
            // An image that the file names in the swarm's registry is resolved like any other image.
            boolean wasBuilt = current != null
                    && buildable.contains(ImageName.tagged(image))
                    && !SwarmImageName.hasHost(image)
                    && SwarmImageName.hasHost(image(current))
                    && image.equals(current.getAnnotations().getLabelsOrDefault(Stacks.IMAGE_LABEL, ""));
            if (wasBuilt && service.build().isPresent()) {
                built.put(ImageName.tagged(image), image(current));
                builtSpecs.put(ImageName.tagged(image), current);
            }
            return wasBuilt ? pin(service, current) : service;
        });
        // A new service that names a built image must not pull that name from a public registry.
        services.replaceAll((key, service) -> {
            ServiceSpec source = builtSpecs.get(ImageName.tagged(image(service.spec())));
            return source == null || service.build().isPresent() ? service : pin(service, source);
        });
        services.replaceAll((key, service) -> pinSteps(service, built));
        return project.withServices(services);
    }

    private static Service pin(Service service, ServiceSpec pinned) {
        return service.withSpec(ImageOptions.withPinnedImage(pinned, service.spec()));
    }

    /**
     * Pins the pre-start steps that name a built image. A name in the swarm's registry is left to {@link ImageOptions},
     * so that deploys with and without a build have the same result.
     *
     * @param built the stored images, by their tagged names in the Compose file
     */
    private static Service pinSteps(Service service, Map<String, String> built) {
        UnaryOperator<String> pinned =
                image -> SwarmImageName.hasHost(image) ? image : built.getOrDefault(ImageName.tagged(image), image);
        return service.withSpec(ImageOptions.withStepImages(service.spec(), pinned));
    }

    private ImageBuild prepare(Project project, String key, Service service) {
        control.hostAccess().buildImage(key);
        String image = image(service.spec());
        SwarmImageName name =
                SwarmImageName.parse(SwarmImageName.hasHost(image) ? image : repository(project.name() + "-" + key));
        if (image.contains("@")) {
            throw SkepException.user(
                    "IMAGE_INVALID", "cannot build " + key + ": its image has a digest", "remove the digest");
        }
        Build build = service.build().orElseThrow();
        List<String> tags = new ArrayList<>(List.of(name.toString()));
        if (service.imageNamed()) {
            // The Dockerfile of another service may start from this name.
            tags.add(image);
        }
        tags.addAll(build.tags());
        return new ImageBuild(
                tags,
                context(key, build),
                build.dockerfile(),
                build.inline(),
                build.target(),
                build.args(),
                build.labels(),
                Set.copyOf(build.cacheFrom()),
                build.extraHosts(),
                build.network(),
                build.shmSize(),
                build.noCache(),
                build.pull());
    }

    /** Names of services allow capitals and sequences of separators, but names of repositories do not. */
    private static String repository(String name) {
        return name.toLowerCase(Locale.ROOT).replaceAll("[_-]{2,}", "-");
    }

    private String context(String key, Build build) {
        if (build.remote()) {
            return build.context();
        }
        if (archive.isExtracted()) {
            return contextInArchive(key, build);
        }
        if (!build.context().startsWith("/")) {
            throw SkepException.user(
                    "NO_CONTEXT",
                    "cannot build " + key + ": a single Compose file on standard input has no build context",
                    "send the whole project with \"tar c .\"");
        }
        if (!Permission.HOST_FILES.isGrantedTo(session.role())) {
            throw SkepException.user(
                    "FILE_FORBIDDEN",
                    "building from files on this host requires the admin role",
                    "send the whole project with \"tar c .\"");
        }
        return build.context();
    }

    /** Checks each file that the builder opens by its name, because a symbolic link could lead to a host's file. */
    private String contextInArchive(String key, Build build) {
        try {
            Path directory = archive.locate(build.context());
            // The builder resolves the other paths against the real directory, not against a link to it.
            Path context = archive.locate(".").relativize(directory);
            Path dockerfile = context.resolve(build.dockerfile().isEmpty() ? "Dockerfile" : build.dockerfile());
            archive.locate(dockerfile.toString());
            archive.locate(dockerfile.normalize() + IGNORE_FILE);
            archive.locate(context.resolve(IGNORE_FILE).toString());
            return directory.toString();
        } catch (IOException | InvalidPathException e) {
            throw SkepException.user(
                    "NO_CONTEXT",
                    "cannot build " + key + ": " + IoReasons.of(e),
                    "the archive must contain the build context and the Dockerfile");
        }
    }

    private static String image(ServiceSpec spec) {
        return spec.getTask().getContainer().getImage();
    }

    private void print(String line) {
        session.err().println(line);
        session.err().flush();
    }
}
