package org.skep.control.client;

import org.skep.control.LeaderStub;
import org.skep.control.Registries;
import org.skep.protocol.control.LoginRequest;
import org.skep.protocol.control.LogoutRequest;

/**
 * Implements {@link Registries} with calls to the leader.
 *
 * @param catchUp waits until this manager has applied the change, because pulls and builds read the local state
 */
record RegistriesClient(LeaderStub api, Runnable catchUp) implements Registries {

    @Override
    public void login(String registry, String credentials) {
        api.call(leader -> leader.login(LoginRequest.newBuilder()
                .setRegistry(registry)
                .setCredentials(credentials)
                .build()));
        catchUp.run();
    }

    @Override
    public void logout(String registry) {
        api.call(leader ->
                leader.logout(LogoutRequest.newBuilder().setRegistry(registry).build()));
        catchUp.run();
    }
}
