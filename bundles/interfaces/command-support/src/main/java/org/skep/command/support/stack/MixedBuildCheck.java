package org.skep.command.support.stack;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.skep.api.ErrorCodes;
import org.skep.api.SkepException;
import org.skep.command.support.listing.TableText;
import org.skep.control.Control;
import org.skep.protocol.control.StackRevision;
import org.skep.protocol.stack.StackChange;

/**
 * Refuses to keep built images that were never deployed together. That state remains after one service of a deploy has
 * been rolled back.
 */
final class MixedBuildCheck {

    private MixedBuildCheck() {}

    /** @param images the current image of each service that the deploy would keep, by service name */
    static void check(String stack, Map<String, String> images, Control control) {
        if (images.size() < 2 || isInARevision(images, history(stack, control))) {
            return;
        }
        throw SkepException.state(
                "MIXED_BUILDS",
                "cannot deploy " + stack + " without --build: its services have images of different builds: "
                        + images.entrySet().stream()
                                .map(image -> image.getKey() + " has " + TableText.shortImage(image.getValue(), false))
                                .collect(Collectors.joining(", ")),
                "run \"stack rollback " + stack + "\" to return to the previous build, or deploy with --build");
    }

    private static List<StackRevision> history(String stack, Control control) {
        try {
            return control.stacks().history(stack);
        } catch (SkepException e) {
            if (!e.code().equals(ErrorCodes.NOT_FOUND)) {
                throw e;
            }
            return List.of();
        }
    }

    /** The history has only the differences between revisions, so a service that never changed fits any revision. */
    private static boolean isInARevision(Map<String, String> images, List<StackRevision> newestFirst) {
        Map<String, String> revisionImages = new HashMap<>();
        newestFirst.stream()
                .flatMap(revision -> serviceChanges(revision).stream())
                .forEach(change -> revisionImages.putIfAbsent(change.getName(), StackImages.image(change.getAfter())));
        for (StackRevision revision : newestFirst) {
            if (images.entrySet().stream()
                    .allMatch(image -> digest(image.getValue())
                            .equals(digest(revisionImages.getOrDefault(image.getKey(), image.getValue()))))) {
                return true;
            }
            serviceChanges(revision)
                    .forEach(change -> revisionImages.put(change.getName(), StackImages.image(change.getBefore())));
        }
        return newestFirst.isEmpty();
    }

    private static List<StackChange> serviceChanges(StackRevision revision) {
        return revision.getChangesList().stream()
                .filter(change -> change.getNoun().equals("service"))
                .toList();
    }

    private static String digest(String image) {
        return image.substring(image.indexOf('@') + 1);
    }
}
