package org.skep.dashboard;

import java.security.SecureRandom;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Base64;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ReferenceCardinality;
import org.osgi.service.component.annotations.ReferencePolicy;
import org.skep.access.users.Login;

/**
 * The dashboard's single-use sign-in tokens and sessions. They are {@link SharedSessions} if possible, and otherwise in
 * this node's memory, so that users can also sign in on a worker, or while the swarm has no leader.
 */
@Component(service = DashboardSessionStore.class)
public final class DashboardSessionStore {

    static final Duration TOKEN_LIFETIME = Duration.ofMinutes(1);

    /** A session expires when it has not been used for this long. */
    static final Duration IDLE_TIMEOUT = Duration.ofHours(12);

    static final int MAX_ENTRIES = 1_000;
    private static final int SECRET_BYTES = 32;

    private final InstantSource clock;
    private final SecureRandom random = new SecureRandom();
    private final Map<String, Credential> signInTokens = newBoundedMap();
    private final Map<String, Credential> sessions = newBoundedMap();
    private volatile Optional<SharedSessions> shared = Optional.empty();

    /** @param shared whether the token and its session work on all managers */
    record Token(String secret, boolean shared) {}

    @Activate
    public DashboardSessionStore() {
        this(InstantSource.system());
    }

    DashboardSessionStore(InstantSource clock) {
        this.clock = clock;
    }

    @Reference(cardinality = ReferenceCardinality.OPTIONAL, policy = ReferencePolicy.DYNAMIC)
    void bindShared(SharedSessions service) {
        shared = Optional.of(service);
    }

    void unbindShared(SharedSessions service) {
        shared = shared.filter(current -> current != service);
    }

    /** Creates a map that evicts the oldest entry when the map is full. */
    private static Map<String, Credential> newBoundedMap() {
        return Collections.synchronizedMap(new LinkedHashMap<>() {
            private static final long serialVersionUID = 1L;

            @Override
            protected boolean removeEldestEntry(Map.Entry<String, Credential> eldest) {
                return size() > MAX_ENTRIES;
            }
        });
    }

    private String newSecret() {
        byte[] bytes = new byte[SECRET_BYTES];
        random.nextBytes(bytes);
        return Base64.getUrlEncoder().withoutPadding().encodeToString(bytes);
    }

    /** @return a single-use token for {@link #signIn} */
    Token createToken(Login login) {
        String token = newSecret();
        if (shared.filter(swarm -> swarm.addToken(token, login)).isPresent()) {
            return new Token(token, true);
        }
        // The swarm may still store the first token, which could then be used twice.
        String local = newSecret();
        signInTokens.put(local, new Credential(login, clock.instant().plus(TOKEN_LIFETIME)));
        return new Token(local, false);
    }

    /** @return the new session's ID; empty if the token is unknown, expired or used, or if its login is revoked */
    Optional<String> signIn(String token, Predicate<Login> hasAccess) {
        String sessionId = newSecret();
        Optional<Credential> local =
                ifUnexpired(signInTokens.remove(token)).filter(found -> hasAccess.test(found.login()));
        local.ifPresent(found -> sessions.put(
                sessionId, new Credential(found.login(), clock.instant().plus(IDLE_TIMEOUT))));
        boolean valid = local.isPresent()
                || shared.filter(swarm -> swarm.signIn(token, sessionId, hasAccess))
                        .isPresent();
        return valid ? Optional.of(sessionId) : Optional.empty();
    }

    /** Returns the session's login, and renews the session. */
    Optional<Login> findLogin(String sessionId) {
        Optional<Credential> local;
        synchronized (sessions) {
            local = ifUnexpired(sessions.remove(sessionId));
            local.ifPresent(found -> sessions.put(
                    sessionId, new Credential(found.login(), clock.instant().plus(IDLE_TIMEOUT))));
        }
        return local.map(Credential::login).or(() -> shared.flatMap(swarm -> swarm.findLogin(sessionId)));
    }

    void signOut(String sessionId) {
        if (sessions.remove(sessionId) == null) {
            shared.ifPresent(swarm -> swarm.signOut(sessionId));
        }
    }

    private Optional<Credential> ifUnexpired(Credential credential) {
        return Optional.ofNullable(credential).filter(present -> clock.instant().isBefore(present.expiresAt()));
    }
}
