package org.skep.command.support.stack;

import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import org.skep.api.command.Session;
import org.skep.api.runtime.SwarmImageName;
import org.skep.command.support.registry.DigestResolver;
import org.skep.control.Control;
import org.skep.control.Stacks;
import org.skep.control.access.Principal;
import org.skep.protocol.Platform;
import org.skep.protocol.PreStartStep;
import org.skep.protocol.RegistryLogins;
import org.skep.protocol.ServiceSpec;
import picocli.CommandLine.Option;

/** The options that control how the images of a stack are resolved to digests. */
public final class ImageOptions {

    private static final int MAX_PARALLEL_LOOKUPS = 8;

    /** The values of {@code --resolve-image}. */
    enum ResolveMode {
        ALWAYS,
        CHANGED,
        NEVER;

        @Override
        public String toString() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    @Option(
            names = "--resolve-image",
            paramLabel = "WHEN",
            description = "When to query the registry for image digests: ${COMPLETION-CANDIDATES} (default always)")
    private ResolveMode resolveMode = ResolveMode.ALWAYS;

    @Option(
            names = "--with-registry-auth",
            description = "Let nodes pull the images with the swarm's registry credentials")
    private boolean withRegistryAuth;

    /** Pins the images of the services to digests. A service whose image is not resolved is returned unchanged. */
    public List<ServiceSpec> resolveImages(List<ServiceSpec> services, Control control, Session session)
            throws InterruptedException {
        List<ServiceSpec> specs = withRegistryAuth
                ? services.stream().map(ImageOptions::withRegistryAuth).toList()
                : services;
        if (resolveMode == ResolveMode.NEVER) {
            return specs;
        }
        Map<String, String> deployedImagesByService =
                resolveMode == ResolveMode.CHANGED ? deployedImagesByService(control) : Map.of();
        ExecutorService executor = Executors.newFixedThreadPool(MAX_PARALLEL_LOOKUPS);
        try {
            Map<String, Future<ServiceSpec>> lookupsByImage = new HashMap<>();
            Predicate<ServiceSpec> needsLookup = service -> !image(service)
                    .equals(deployedImagesByService.get(service.getAnnotations().getName()));
            for (ServiceSpec service : specs) {
                if (needsLookup.test(service)) {
                    lookupsByImage.computeIfAbsent(
                            image(service),
                            image -> executor.submit(Principal.inherit(
                                    () -> new DigestResolver(control.images(), session).pin(service))::run));
                }
            }
            Map<String, ServiceSpec> pinnedSpecsByImage = new HashMap<>();
            for (Map.Entry<String, Future<ServiceSpec>> entry : lookupsByImage.entrySet()) {
                pinnedSpecsByImage.put(entry.getKey(), result(entry.getValue()));
            }
            return specs.stream()
                    .map(service -> needsLookup.test(service)
                            ? withPinnedImage(pinnedSpecsByImage.get(image(service)), service)
                            : service)
                    .map(service -> withStepImages(service, image -> pinIfStored(image, control, session)))
                    .toList();
        } finally {
            executor.shutdownNow();
        }
    }

    /** The swarm removes a stored image that has lost its tag, unless a revision names the image's digest. */
    private static String pinIfStored(String image, Control control, Session session) {
        if (!SwarmImageName.hasHost(image)) {
            return image;
        }
        ServiceSpec.Builder spec = ServiceSpec.newBuilder();
        spec.getTaskBuilder().getContainerBuilder().setImage(image);
        return image(new DigestResolver(control.images(), session).pin(spec.build()));
    }

    /** Replaces the image of each pre-start step that has its own image. */
    static ServiceSpec withStepImages(ServiceSpec service, UnaryOperator<String> replacement) {
        ServiceSpec.Builder builder = service.toBuilder();
        for (PreStartStep.Builder step : builder.getTaskBuilder().getPreStartBuilderList()) {
            if (!step.getImage().isEmpty()) {
                step.setImage(replacement.apply(step.getImage()));
            }
        }
        return builder.build();
    }

    private static ServiceSpec result(Future<ServiceSpec> future) throws InterruptedException {
        try {
            return future.get();
        } catch (ExecutionException e) {
            if (e.getCause() instanceof RuntimeException failure) {
                throw failure;
            }
            throw new IllegalStateException(e.getCause());
        }
    }

    private static ServiceSpec withRegistryAuth(ServiceSpec service) {
        ServiceSpec.Builder changed = service.toBuilder();
        changed.getTaskBuilder()
                .getContainerBuilder()
                .getPullOptionsBuilder()
                .setRegistry(RegistryLogins.registryOf(
                        service.getTask().getContainer().getImage()));
        return changed.build();
    }

    private static Map<String, String> deployedImagesByService(Control control) {
        Map<String, String> images = new HashMap<>();
        control.services()
                .list()
                .forEach(service -> images.put(
                        service.getSpec().getAnnotations().getName(),
                        service.getSpec().getAnnotations().getLabelsOrDefault(Stacks.IMAGE_LABEL, "")));
        return images;
    }

    private static String image(ServiceSpec service) {
        return service.getTask().getContainer().getImage();
    }

    /** Copies the pinned image and its platforms. A platform that the Compose file sets takes precedence. */
    static ServiceSpec withPinnedImage(ServiceSpec pinned, ServiceSpec service) {
        ServiceSpec.Builder builder = service.toBuilder();
        builder.getTaskBuilder().getContainerBuilder().setImage(image(pinned));
        List<Platform> platforms = pinned.getTask().getPlacement().getPlatformsList();
        if (service.getTask().getPlacement().getPlatformsCount() == 0 && !platforms.isEmpty()) {
            builder.getTaskBuilder().getPlacementBuilder().addAllPlatforms(platforms);
        }
        return builder.build();
    }
}
