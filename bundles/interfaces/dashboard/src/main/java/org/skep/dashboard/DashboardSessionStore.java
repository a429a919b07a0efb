package org.skep.dashboard;

import java.security.SecureRandom;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;

/** Holds the dashboard's single-use sign-in tokens and login sessions, in memory only. */
@Component(service = DashboardSessionStore.class)
public final class DashboardSessionStore {

    private static final Duration TOKEN_LIFETIME = Duration.ofMinutes(1);

    /** A session expires when it has not been used for this long. */
    private static final Duration IDLE_TIMEOUT = Duration.ofHours(12);

    private static final int MAX_ENTRIES = 1_000;
    private static final int SECRET_BYTES = 32;

    private final InstantSource clock;
    private final SecureRandom random = new SecureRandom();
    private final Map<String, Credential> signInTokens = newBoundedMap();
    private final Map<String, Credential> sessions = newBoundedMap();
    private final String cookieName;

    private record Credential(String user, Instant expiresAt) {}

    @Activate
    public DashboardSessionStore() {
        this(InstantSource.system());
    }

    DashboardSessionStore(InstantSource clock) {
        this.clock = clock;
        // Use a random cookie name, because browsers share cookies among all ports of a host, and a host may serve
        // several dashboards.
        cookieName = "skep-" + newSecret().substring(0, 8);
    }

    /** Creates a map that evicts the oldest entry when the map is full. */
    private static Map<String, Credential> newBoundedMap() {
        return new LinkedHashMap<>() {
            private static final long serialVersionUID = 1L;

            @Override
            protected boolean removeEldestEntry(Map.Entry<String, Credential> eldest) {
                return size() > MAX_ENTRIES;
            }
        };
    }

    private String newSecret() {
        byte[] bytes = new byte[SECRET_BYTES];
        random.nextBytes(bytes);
        return Base64.getUrlEncoder().withoutPadding().encodeToString(bytes);
    }

    /** Returns the name of the cookie that holds the session ID. */
    String cookieName() {
        return cookieName;
    }

    /** @return a single-use token for {@link #signIn} */
    synchronized String createToken(String user) {
        String token = newSecret();
        signInTokens.put(token, new Credential(user, clock.instant().plus(TOKEN_LIFETIME)));
        return token;
    }

    /** @return the new session's ID; empty if the token is unknown, expired or already used */
    synchronized Optional<String> signIn(String token) {
        return ifUnexpired(signInTokens.remove(token)).map(credential -> {
            String sessionId = newSecret();
            sessions.put(
                    sessionId, new Credential(credential.user(), clock.instant().plus(IDLE_TIMEOUT)));
            return sessionId;
        });
    }

    /** Returns the session's user, and renews the session. */
    synchronized Optional<String> findUser(String sessionId) {
        Optional<Credential> credential = ifUnexpired(sessions.remove(sessionId));
        credential.ifPresent(session -> sessions.put(
                sessionId, new Credential(session.user(), clock.instant().plus(IDLE_TIMEOUT))));
        return credential.map(Credential::user);
    }

    synchronized void signOut(String sessionId) {
        sessions.remove(sessionId);
    }

    private Optional<Credential> ifUnexpired(Credential credential) {
        return Optional.ofNullable(credential).filter(present -> clock.instant().isBefore(present.expiresAt()));
    }
}
