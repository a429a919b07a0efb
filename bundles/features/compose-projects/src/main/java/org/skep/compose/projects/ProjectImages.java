package org.skep.compose.projects;

import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.skep.api.SkepException;
import org.skep.api.runtime.NodeImages;
import org.skep.command.support.feature.BuildOverrides;
import org.skep.command.support.feature.ImageBuilder;
import org.skep.command.support.stack.ProjectEngine;
import org.skep.command.support.stack.StackImages;
import org.skep.compose.Project;
import org.skep.compose.Service;
import org.skep.protocol.ServiceSpec;
import org.skep.shell.feature.Features;

/** Pulls the images of a project, and builds the missing images. */
public record ProjectImages(ProjectEngine engine, Features features) {

    /** Holds the image ID in the container spec, so that containers are recreated when a tag points to a new image. */
    public static final String IMAGE_ID_LABEL = "com.docker.compose.image";

    /** The values of {@code --pull} and {@code pull_policy}. */
    public enum PullPolicy {
        ALWAYS,
        MISSING,
        NEVER,
        BUILD;

        @Override
        public String toString() {
            return name().toLowerCase(Locale.ROOT);
        }

        static PullPolicy of(Service service, Optional<PullPolicy> override) {
            return override.orElseGet(() -> switch (service.pullPolicy()) {
                case "always" -> ALWAYS;
                case "never" -> NEVER;
                case "build" -> BUILD;
                default -> MISSING;
            });
        }
    }

    /**
     * Pulls or builds the images, as each service's pull policy requires. Only an image that the Compose files name
     * with {@code image} can be pulled; other image names are generated.
     *
     * @param all the project's services, because a build can need the image of a service that is not selected
     */
    void ensurePresent(Map<String, Service> services, Map<String, Service> all, Optional<PullPolicy> override)
            throws InterruptedException {
        Set<String> buildable = StackImages.buildable(services);
        Set<String> attemptedPulls = new HashSet<>();
        List<String> toBuild = new ArrayList<>();
        for (Map.Entry<String, Service> entry : services.entrySet()) {
            Service service = entry.getValue();
            PullPolicy policy = PullPolicy.of(service, override);
            boolean present = engine.images().find(image(service)).isPresent();
            boolean canBuild = buildable.contains(image(service));
            if (!present && !canBuild && (policy == PullPolicy.NEVER || !service.imageNamed())) {
                throw SkepException.state(
                        "IMAGE_NOT_FOUND",
                        "image " + image(service) + " of service " + entry.getKey() + " is not on this node",
                        "run \"compose pull\" or \"compose build\" first");
            }
            boolean shouldPull = switch (policy) {
                case ALWAYS -> true;
                case MISSING -> !present;
                case BUILD -> !present && !canBuild;
                case NEVER -> false;
            };
            if (shouldPull && service.imageNamed() && attemptedPulls.add(image(service))) {
                present |= tryPull(entry.getKey(), service, canBuild);
            }
            if (service.build().isPresent() && (policy == PullPolicy.BUILD || !present)) {
                toBuild.add(entry.getKey());
            }
        }
        if (!toBuild.isEmpty()) {
            build(all, toBuild, BuildOverrides.NONE);
        }
    }

    /** Builds the images of the selected services, and the project's images that those builds need. */
    public void build(Map<String, Service> all, Collection<String> selected, BuildOverrides overrides)
            throws InterruptedException {
        features.call(ImageBuilder.class, "compose build", builder -> {
            builder.buildLocally(all, selected, overrides, engine.session());
            return null;
        });
    }

    /**
     * @param buildable whether the image can be built, in which case a failed pull is not an error
     * @return whether the image was pulled
     */
    private boolean tryPull(String serviceName, Service service, boolean buildable) throws InterruptedException {
        try {
            pull(serviceName, service);
            return true;
        } catch (SkepException e) {
            if (!buildable) {
                throw e;
            }
            engine.print("The image of " + serviceName + " has to be built: " + e.getMessage());
            return false;
        }
    }

    /**
     * Pulls each image of the services once, and continues after a failure. As in Docker Compose, a failed pull counts
     * as a failure even if the image can be built.
     *
     * @param buildable the images that the project can build
     * @param ignoreBuildable whether to skip the images that the project can build
     * @return the failures
     */
    public List<SkepException> pullAll(Map<String, Service> services, Set<String> buildable, boolean ignoreBuildable)
            throws InterruptedException {
        Set<String> attemptedPulls = new HashSet<>();
        List<SkepException> failures = new ArrayList<>();
        for (Map.Entry<String, Service> service : services.entrySet()) {
            String image = image(service.getValue());
            boolean canBuild = buildable.contains(image);
            if (isPullable(service.getValue()) && !(ignoreBuildable && canBuild) && attemptedPulls.add(image)) {
                try {
                    pull(service.getKey(), service.getValue());
                } catch (SkepException e) {
                    failures.add(e);
                }
            }
        }
        return failures;
    }

    private static boolean isPullable(Service service) {
        PullPolicy policy = PullPolicy.of(service, Optional.empty());
        return service.imageNamed() && policy != PullPolicy.NEVER && policy != PullPolicy.BUILD;
    }

    /** Adds the image ID to each service whose image is on this node. */
    Project withImageIds(Project project) throws InterruptedException {
        Map<String, Service> services = new LinkedHashMap<>();
        for (Map.Entry<String, Service> entry : project.services().entrySet()) {
            Service service = entry.getValue();
            Optional<NodeImages.Present> image = engine.images().find(image(service));
            ServiceSpec.Builder spec = service.spec().toBuilder();
            image.ifPresent(
                    present -> spec.getTaskBuilder().getContainerBuilder().putLabels(IMAGE_ID_LABEL, present.id()));
            services.put(entry.getKey(), service.withSpec(spec.build()));
        }
        return project.withServices(services);
    }

    private void pull(String serviceName, Service service) throws InterruptedException {
        engine.print("Pulling " + serviceName + " (" + image(service) + ")");
        engine.pull(image(service));
    }

    private static String image(Service service) {
        return service.spec().getTask().getContainer().getImage();
    }
}
