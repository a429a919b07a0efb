package org.skep.control;

import org.skep.protocol.control.LoginRequest;
import org.skep.protocol.control.LogoutRequest;

/**
 * Manages the swarm's registry credentials. They are stored in the cluster state, which is encrypted on disk, and are
 * never shown. {@link org.skep.protocol.RegistryLogins} defines the registry names.
 *
 * @param catchUp waits until this manager has applied the change, because pulls and builds read the local state
 */
public record Registries(LeaderStub api, Runnable catchUp) {

    /**
     * Stores credentials for a registry and replaces any earlier ones.
     *
     * @param credentials secret JSON in the format of the {@code X-Registry-Auth} header
     */
    public void login(String registry, String credentials) {
        api.call(leader -> leader.login(LoginRequest.newBuilder()
                .setRegistry(registry)
                .setCredentials(credentials)
                .build()));
        catchUp.run();
    }

    /** @throws org.skep.api.SkepException {@code NOT_FOUND} if there is no login */
    public void logout(String registry) {
        api.call(leader ->
                leader.logout(LogoutRequest.newBuilder().setRegistry(registry).build()));
        catchUp.run();
    }
}
