package org.skep.rules.placement;

import java.util.List;
import org.skep.protocol.Node;
import org.skep.protocol.Platform;

/** Matches the platforms of an image against a node. */
public final class Platforms {

    private Platforms() {}

    /** @param platforms empty for any platform */
    public static boolean allows(List<Platform> platforms, Node node) {
        Platform actual = node.getDescription().getPlatform();
        return platforms.isEmpty()
                || platforms.stream()
                        .anyMatch(required -> matches(required.getOs(), actual.getOs())
                                && matches(
                                        architecture(required.getArchitecture()),
                                        architecture(actual.getArchitecture())));
    }

    private static boolean matches(String required, String actual) {
        return required.isEmpty() || required.equals(actual);
    }

    private static String architecture(String name) {
        return switch (name) {
            case "x86_64" -> "amd64";
            case "aarch64" -> "arm64";
            default -> name;
        };
    }
}
