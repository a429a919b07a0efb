package org.skep.api.runtime;

import java.util.Objects;

/**
 * The credentials for an image registry.
 *
 * @param server {@code HOST[:PORT]}; empty for the default registry
 * @param password empty if there is an identity token
 * @param identityToken the token that the registry issued in exchange for the password; otherwise empty
 */
public record RegistryCredentials(String server, String user, String password, String identityToken) {

    public RegistryCredentials {
        Objects.requireNonNull(server);
        Objects.requireNonNull(user);
        Objects.requireNonNull(password);
        Objects.requireNonNull(identityToken);
    }

    /** Omits the password and the token. */
    @Override
    public String toString() {
        return "RegistryCredentials[" + user + " at " + server + "]";
    }
}
