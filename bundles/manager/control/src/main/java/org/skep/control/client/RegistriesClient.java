package org.skep.control.client;

import org.skep.control.LeaderStub;
import org.skep.control.Registries;
import org.skep.protocol.control.LoginRequest;
import org.skep.protocol.control.LogoutRequest;

/** Implements {@link Registries} with calls to the leader. */
record RegistriesClient(LeaderStub api) implements Registries {

    @Override
    public void login(String registry, String credentials) {
        api.call(leader -> leader.login(LoginRequest.newBuilder()
                .setRegistry(registry)
                .setCredentials(credentials)
                .build()));
    }

    @Override
    public void logout(String registry) {
        api.call(leader ->
                leader.logout(LogoutRequest.newBuilder().setRegistry(registry).build()));
    }
}
