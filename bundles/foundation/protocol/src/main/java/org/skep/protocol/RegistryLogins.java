package org.skep.protocol;

import java.util.Base64;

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

    private RegistryLogins() {}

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
