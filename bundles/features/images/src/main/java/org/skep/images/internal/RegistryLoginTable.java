package org.skep.images.internal;

import java.nio.charset.StandardCharsets;
import java.security.SecureRandom;
import java.util.ArrayDeque;
import java.util.Base64;
import java.util.Deque;
import java.util.HexFormat;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BooleanSupplier;
import org.skep.api.SkepException;
import org.skep.api.runtime.RegistryCredentials;
import org.skep.api.runtime.SwarmRegistry;

/** The valid credentials of this node's registry. They exist only in memory. Thread-safe. */
final class RegistryLoginTable {

    /** No user closes a login, so each further login replaces the oldest. */
    static final int MAX_USER_LOGINS = 1000;

    private static final String USER = "skep";
    private static final int PASSWORD_BYTES = 24;

    private final SecureRandom random = new SecureRandom();

    /** The key is the digest of the {@code Authorization} header, so that the time of a lookup reveals no password. */
    private final Map<String, ActiveLogin> logins = new ConcurrentHashMap<>();

    private final Deque<ActiveLogin> userLogins = new ArrayDeque<>();

    /** @param address the registry's host and port */
    ActiveLogin create(String address) {
        return create(address, () -> true);
    }

    private ActiveLogin create(String address, BooleanSupplier isValid) {
        byte[] password = new byte[PASSWORD_BYTES];
        random.nextBytes(password);
        ActiveLogin login = new ActiveLogin(
                new RegistryCredentials(address, USER, HexFormat.of().formatHex(password), ""), isValid);
        logins.put(key(login.authorization()), login);
        return login;
    }

    /** @param isValid checked for each request */
    synchronized ActiveLogin createForUser(String address, BooleanSupplier isValid) {
        if (userLogins.size() == MAX_USER_LOGINS) {
            userLogins.remove().close();
        }
        ActiveLogin login = create(address, isValid);
        userLogins.add(login);
        return login;
    }

    Optional<ActiveLogin> find(String authorization) {
        return Optional.ofNullable(logins.get(key(authorization))).filter(login -> login.isValid.getAsBoolean());
    }

    private static String key(String authorization) {
        return Blob.of(authorization.getBytes(StandardCharsets.UTF_8)).digest();
    }

    /** A login that is valid until it is closed, and while its condition holds. */
    final class ActiveLogin implements SwarmRegistry.Login {

        private final RegistryCredentials credentials;
        private final BooleanSupplier isValid;
        private volatile Optional<SkepException> failure = Optional.empty();

        private ActiveLogin(RegistryCredentials credentials, BooleanSupplier isValid) {
            this.credentials = credentials;
            this.isValid = isValid;
        }

        /** Returns the value of the {@code Authorization} header. */
        String authorization() {
            byte[] pair = (USER + ":" + credentials.password()).getBytes(StandardCharsets.UTF_8);
            return "Basic " + Base64.getEncoder().encodeToString(pair);
        }

        void recordFailure(SkepException error) {
            failure = Optional.of(error);
        }

        @Override
        public RegistryCredentials credentials() {
            return credentials;
        }

        @Override
        public Optional<SkepException> failure() {
            return failure;
        }

        @Override
        public void close() {
            logins.remove(key(authorization()));
        }
    }
}
