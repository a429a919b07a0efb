package org.skep.command.support.stack;

import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.skep.api.SkepException;
import org.skep.api.runtime.ResolvedImage;
import org.skep.api.runtime.SwarmImageName;
import org.skep.command.support.feature.SwarmBuilds;
import org.skep.command.support.registry.DigestResolver;
import org.skep.compose.Project;
import org.skep.compose.Service;
import org.skep.control.Control;
import org.skep.control.Stacks;
import org.skep.protocol.ImageName;
import org.skep.protocol.PreStartStep;
import org.skep.protocol.ServiceSpec;

/** Gives the services of a stack the images that its builds have stored. */
public final class StackImages {

    private StackImages() {}

    /** Returns the name under which the swarm stores the image of a service. */
    public static SwarmImageName storedName(Project project, String service) {
        String image = image(project.services().get(service).spec());
        if (image.contains("@")) {
            throw SkepException.user(
                    "IMAGE_INVALID", "cannot build " + service + ": its image has a digest", "remove the digest");
        }
        return SwarmImageName.parse(SwarmImageName.hasHost(image) ? image : repository(project.name() + "-" + service));
    }

    /** Names of services allow capitals and sequences of separators, but names of repositories do not. */
    private static String repository(String name) {
        return name.toLowerCase(Locale.ROOT).replaceAll("[_-]{2,}", "-");
    }

    /** Returns the images that any service of the project can build. Other services may use the same images. */
    public static Set<String> buildable(Map<String, Service> services) {
        return services.values().stream()
                .filter(service -> service.build().isPresent())
                .map(service -> image(service.spec()))
                .collect(Collectors.toSet());
    }

    /** @param byService the stored image of each service that has a build section */
    public static Project withBuiltImages(Project project, Map<String, ResolvedImage> byService) {
        Map<String, ResolvedImage> byImage = new HashMap<>();
        byService.forEach((key, stored) -> {
            byImage.put(ImageName.tagged(image(project.services().get(key).spec())), stored);
            // A concurrent deploy through another manager can move the tag.
            byImage.put(storedName(project, key).toString(), stored);
        });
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

    /** Returns the project with the images that an earlier deploy has built, for a deploy that does not build. */
    public static Project keepBuiltImages(Project project, Control control) {
        Set<String> buildable =
                buildable(project.services()).stream().map(ImageName::tagged).collect(Collectors.toSet());
        if (buildable.isEmpty()) {
            return project;
        }
        Map<String, ServiceSpec> deployed = deployed(project.name(), control);
        Map<String, String> kept = new TreeMap<>();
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
            if (wasBuilt) {
                kept.put(name(current), image(current));
            }
            if (wasBuilt && service.build().isPresent()) {
                built.put(ImageName.tagged(image), image(current));
                builtSpecs.put(ImageName.tagged(image), current);
            }
            return wasBuilt ? pin(service, current) : service;
        });
        MixedBuildCheck.check(project.name(), kept, control);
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
     * Pins the pre-start steps that name a built image.
     *
     * @param built the stored images, by their tagged names in the Compose file
     */
    private static Service pinSteps(Service service, Map<String, String> built) {
        UnaryOperator<String> pinned = image -> built.getOrDefault(ImageName.tagged(image), image);
        return service.withSpec(ImageOptions.withStepImages(service.spec(), pinned));
    }

    /** Returns the repositories in the swarm's registry that a deploy of the project can use. */
    public static Set<String> repositories(Project project, boolean build) {
        Set<String> repositories = new TreeSet<>();
        project.services().forEach((key, service) -> {
            if (build && service.build().isPresent()) {
                repositories.add(storedName(project, key).repository());
            }
            images(service.spec())
                    .flatMap(image -> SwarmImageName.of(image).stream())
                    .forEach(name -> repositories.add(name.repository()));
        });
        return repositories;
    }

    /**
     * Replaces the tag {@code latest} of each built image with the image's source, so that every list of services,
     * tasks and revisions shows the version.
     */
    public static List<ServiceSpec> withSources(
            String stack, List<ServiceSpec> specs, Control control, List<SwarmBuilds> builds)
            throws InterruptedException {
        if (builds.isEmpty() || specs.stream().flatMap(StackImages::images).noneMatch(SwarmImageName::hasHost)) {
            return specs;
        }
        Map<SwarmImageName, String> sources = builds.get(0).sources();
        Map<String, ServiceSpec> deployed = deployed(stack, control);
        return specs.stream()
                .map(spec -> {
                    ServiceSpec current = deployed.getOrDefault(name(spec), ServiceSpec.getDefaultInstance());
                    // A new name for a deployed image would replace the tasks.
                    UnaryOperator<String> rename =
                            image -> images(current).anyMatch(image::equals) ? image : withSource(image, sources);
                    ServiceSpec.Builder renamed = ImageOptions.withStepImages(spec, rename).toBuilder();
                    renamed.getTaskBuilder().getContainerBuilder().setImage(rename.apply(image(spec)));
                    return renamed.build();
                })
                .toList();
    }

    private static String withSource(String image, Map<SwarmImageName, String> sources) {
        return SwarmImageName.of(image)
                .filter(name -> name.tag().equals("latest"))
                .map(name -> new SwarmImageName(
                        name.repository(),
                        sources.getOrDefault(new SwarmImageName(name.repository(), "", name.digest()), name.tag()),
                        name.digest()))
                .filter(name -> !name.digest().isEmpty())
                .map(SwarmImageName::toString)
                .orElse(image);
    }

    private static Map<String, ServiceSpec> deployed(String stack, Control control) {
        Map<String, ServiceSpec> deployed = new HashMap<>();
        control.services().ofStack(stack).forEach(service -> deployed.put(name(service.getSpec()), service.getSpec()));
        return deployed;
    }

    private static Stream<String> images(ServiceSpec spec) {
        return Stream.concat(
                Stream.of(image(spec)),
                spec.getTask().getPreStartList().stream().map(PreStartStep::getImage));
    }

    static String name(ServiceSpec spec) {
        return spec.getAnnotations().getName();
    }

    public static String image(ServiceSpec spec) {
        return spec.getTask().getContainer().getImage();
    }
}
