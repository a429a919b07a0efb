package org.skep.control;

/**
 * Manages the swarm's registry credentials. They are stored in the cluster state, which is encrypted on disk, and are
 * never shown. {@link org.skep.protocol.RegistryLogins} defines the registry names.
 */
public interface Registries {

    /**
     * Stores credentials for a registry and replaces any earlier ones.
     *
     * @param credentials secret JSON in the format of the {@code X-Registry-Auth} header
     */
    void login(String registry, String credentials);

    /** @throws org.skep.api.SkepException {@code NOT_FOUND} if there is no login */
    void logout(String registry);
}
