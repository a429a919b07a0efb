package org.skep.protocol;

import java.util.Base64;
import java.util.List;
import java.util.stream.Stream;

/**
 * Stores registry credentials as internal secrets, one for each registry. The data is JSON in the format of the
 * {@code X-Registry-Auth} header. These secrets are never listed or shown.
 */
public final class RegistryLogins {

    /** The name of the default registry, which applies to images without a registry host. */
    public static final String DEFAULT = "default";

    /**
     * The prefix of these secrets' names. It cannot collide with users' secrets, whose names cannot contain a colon.
     */
    private static final String PREFIX = "registry:";

    /** Images, stored logins and stored services can use any of these names for Docker Hub. */
    private static final List<String> DEFAULT_NAMES =
            List.of(DEFAULT, "docker.io", "index.docker.io", "registry-1.docker.io");

    private RegistryLogins() {}

    /** Returns all names of a registry, starting with the given name. */
    public static List<String> names(String registry) {
        return DEFAULT_NAMES.contains(registry)
                ? Stream.concat(Stream.of(registry), DEFAULT_NAMES.stream())
                        .distinct()
                        .toList()
                : List.of(registry);
    }

    /** Returns whether an image comes from the registry. */
    public static boolean hasImage(String registry, String image) {
        return names(registry).contains(registryOf(image));
    }

    /** Returns the registry of an image: {@code HOST[:PORT]} or {@link #DEFAULT}. */
    public static String registryOf(String image) {
        int slash = image.indexOf('/');
        String firstComponent = slash < 0 ? "" : image.substring(0, slash);
        boolean isRegistryHost = firstComponent.contains(".")
                || firstComponent.contains(":")
                || firstComponent.equals("localhost")
                || !firstComponent.equals(firstComponent.toLowerCase(java.util.Locale.ROOT));
        return isRegistryHost ? firstComponent : DEFAULT;
    }

    /** Returns the name of the secret that holds a registry's credentials. */
    public static String secretName(String registry) {
        return PREFIX + registry;
    }

    /** Encodes the credentials for the {@code X-Registry-Auth} header. */
    public static String header(Secret secret) {
        return Base64.getUrlEncoder().encodeToString(secret.getSpec().getData().toByteArray());
    }
}
