package org.skep.stacks;

import org.skep.control.Stacks;
import org.skep.protocol.ServiceSpec;
import org.skep.store.View;

/** Keeps a service's resolved image across deploys. A moved tag or an unreachable registry must not replace tasks. */
final class StackImagePinning {

    private StackImagePinning() {}

    static ServiceSpec keepResolvedImage(View view, ServiceSpec requested) {
        return view.services()
                .named(requested.getAnnotations().getName())
                .map(service -> keepResolvedImage(service.getSpec(), requested))
                .orElse(requested);
    }

    /**
     * Copies the current digest and platforms if the new specification has none and the Compose file names the same
     * image. Also copies the fields that a Compose file cannot set.
     */
    static ServiceSpec keepResolvedImage(ServiceSpec before, ServiceSpec requested) {
        ServiceSpec.Builder merged = requested.toBuilder();
        merged.getTaskBuilder().setForceUpdate(before.getTask().getForceUpdate());
        if (!requested.getTask().getContainer().hasPullOptions()
                && before.getTask().getContainer().hasPullOptions()) {
            merged.getTaskBuilder()
                    .getContainerBuilder()
                    .setPullOptions(before.getTask().getContainer().getPullOptions());
        }
        String currentImage = before.getTask().getContainer().getImage();
        if (imageLabel(before).equals(imageLabel(requested))
                && currentImage.contains("@")
                && !requested.getTask().getContainer().getImage().contains("@")) {
            merged.getTaskBuilder().getContainerBuilder().setImage(currentImage);
            if (before.getTask().getPlacement().getPlatformsCount() > 0
                    && requested.getTask().getPlacement().getPlatformsCount() == 0) {
                merged.getTaskBuilder()
                        .getPlacementBuilder()
                        .addAllPlatforms(before.getTask().getPlacement().getPlatformsList());
            }
        }
        return merged.build();
    }

    private static String imageLabel(ServiceSpec spec) {
        return spec.getAnnotations().getLabelsOrDefault(Stacks.IMAGE_LABEL, "");
    }
}
