package org.skep.command.support.registry;

import java.util.Optional;
import org.skep.api.SkepException;
import org.skep.api.command.Session;
import org.skep.api.runtime.ResolvedImage;
import org.skep.control.Images;
import org.skep.protocol.ContainerSpec;
import org.skep.protocol.Platform;
import org.skep.protocol.ServiceSpec;

/** Pins an image tag to its current digest, so that all nodes run the same image. */
public record DigestResolver(Images images, Session session) {

    private static final String ARM = "arm";

    /**
     * The error code for an invalid image name. This class prints no warning for it, because the manager rejects the
     * name.
     */
    private static final String IMAGE_INVALID = "IMAGE_INVALID";

    /**
     * Pins the image, and restricts placement to the platforms that the image supports. If the registry cannot be
     * queried, prints a warning and keeps the tag.
     */
    public ServiceSpec pin(ServiceSpec spec) {
        ContainerSpec container = spec.getTask().getContainer();
        ServiceSpec.Builder pinned = spec.toBuilder();
        pinned.getTaskBuilder().getPlacementBuilder().clearPlatforms();
        if (!container.getImage().contains("@")) {
            resolve(container).ifPresent(image -> setImageAndPlatforms(pinned, image));
        }
        // getPlacementBuilder() created a placement. Remove the placement if it is empty and the original spec had no
        // placement.
        return spec.getTask().hasPlacement() || pinned.getTask().getPlacement().getPlatformsCount() > 0
                ? pinned.build()
                : spec.toBuilder()
                        .setTask(pinned.getTask().toBuilder().clearPlacement())
                        .build();
    }

    /** Returns a spec that has only the image and its platforms. */
    public static ServiceSpec specOf(ResolvedImage image) {
        ServiceSpec.Builder spec = ServiceSpec.newBuilder();
        setImageAndPlatforms(spec, image);
        return spec.build();
    }

    private Optional<ResolvedImage> resolve(ContainerSpec container) {
        String image = container.getImage();
        try {
            // Use the swarm's credentials if the pull options name a registry (--with-registry-auth).
            return images.resolve(
                    image, !container.getPullOptions().getRegistry().isEmpty());
        } catch (SkepException e) {
            if (e.code().equals(IMAGE_INVALID)) {
                return Optional.empty();
            }
            session.err()
                    .println("warning: image " + image + " could not be accessed on a registry to record its digest: "
                            + e.getMessage() + "; each node will access " + image
                            + " independently, possibly leading to different nodes running different versions of it");
            return Optional.empty();
        }
    }

    private static void setImageAndPlatforms(ServiceSpec.Builder spec, ResolvedImage image) {
        spec.getTaskBuilder().getContainerBuilder().setImage(image.reference());
        for (ResolvedImage.Platform platform : image.platforms()) {
            spec.getTaskBuilder()
                    .getPlacementBuilder()
                    .addPlatforms(Platform.newBuilder()
                            .setOs(platform.os())
                            // As in Docker, do not restrict the architecture for "arm" images, because compatibility
                            // between ARM variants is unknown.
                            .setArchitecture(platform.architecture().equals(ARM) ? "" : platform.architecture()));
        }
    }
}
