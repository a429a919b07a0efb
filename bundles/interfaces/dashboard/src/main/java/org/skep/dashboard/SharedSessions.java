package org.skep.dashboard;

import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;
import java.util.function.Predicate;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Deactivate;
import org.osgi.service.component.annotations.Reference;
import org.skep.access.users.Login;
import org.skep.api.ErrorCodes;
import org.skep.api.SkepException;
import org.skep.api.swarm.Resource;
import org.skep.api.swarm.ResourceType;
import org.skep.api.swarm.RestoreOptOut;
import org.skep.api.swarm.Swarm;
import org.skep.api.swarm.SwarmTransaction;
import org.skep.api.util.Sha256;
import org.skep.api.util.Threads;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The sign-in tokens and sessions that work on every manager. The swarm stores only their digests. Reads use this
 * manager's copy of the state, so a session also works while the swarm has no leader.
 */
@Component(service = SharedSessions.class)
public final class SharedSessions {

    static final ResourceType<Credential> TOKENS = ResourceType.of("token", Credential.class);
    static final ResourceType<Credential> SESSIONS = ResourceType.of("session", Credential.class);

    private static final Logger LOG = LoggerFactory.getLogger(SharedSessions.class);
    private static final Duration WRITE_TIMEOUT = Duration.ofSeconds(3);

    /** Each renewal is a write to the swarm. */
    private static final Duration RENEWAL_INTERVAL = Duration.ofMinutes(30);

    private final Swarm swarm;
    private final Set<String> renewing = ConcurrentHashMap.newKeySet();

    /** A write on the caller's thread would have the caller's role, but viewers sign in too. */
    private final ExecutorService writer = Threads.pool("skep-sessions", 1);

    @Activate
    public SharedSessions(@Reference Swarm swarm) {
        this.swarm = swarm;
    }

    @Deactivate
    void close() {
        writer.shutdownNow();
    }

    /** Returns false if the user exists only on this node, or if the swarm cannot store the token. */
    boolean addToken(String token, Login login) {
        if (login.localUser()) {
            return false;
        }
        try {
            swarm.localView();
            return write(tx -> put(tx, TOKENS, token, login, DashboardSessionStore.TOKEN_LIFETIME));
        } catch (SkepException e) {
            LOG.debug("Cannot store a sign-in token in the swarm: {}", e.line());
            return false;
        }
    }

    /** Replaces a token with a session. Returns false if the token is unknown, expired or used, or if its login is revoked. */
    boolean signIn(String token, String sessionId, Predicate<Login> hasAccess) {
        // Check the local copy first, so that anonymous requests cause no calls to the leader.
        return find(TOKENS, token)
                        .filter(found -> hasAccess.test(found.login()))
                        .isPresent()
                && write(tx -> {
                    Optional<Credential> found = tx.get(TOKENS, digest(token));
                    tx.delete(TOKENS, digest(token));
                    return found.isPresent()
                            && put(tx, SESSIONS, sessionId, found.get().login(), DashboardSessionStore.IDLE_TIMEOUT);
                });
    }

    /** Returns the session's login, and renews the session. */
    Optional<Login> findLogin(String sessionId) {
        Optional<Credential> session = find(SESSIONS, sessionId);
        Instant due = swarm.now().plus(DashboardSessionStore.IDLE_TIMEOUT).minus(RENEWAL_INTERVAL);
        if (session.filter(found -> found.expiresAt().isBefore(due)).isPresent() && renewing.add(sessionId)) {
            writer.execute(() -> renew(sessionId));
        }
        return session.map(Credential::login);
    }

    private void renew(String sessionId) {
        try {
            swarm.update(tx -> tx.get(SESSIONS, digest(sessionId))
                    .ifPresent(
                            found -> put(tx, SESSIONS, sessionId, found.login(), DashboardSessionStore.IDLE_TIMEOUT)));
        } catch (SkepException e) {
            LOG.debug("Cannot renew a session: {}", e.line());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } finally {
            renewing.remove(sessionId);
        }
    }

    /** @throws SkepException if the session stays valid */
    void signOut(String sessionId) {
        if (isStored(sessionId)) {
            write(tx -> {
                tx.delete(SESSIONS, digest(sessionId));
                return true;
            });
        }
    }

    /** Asks the leader, because this manager's copy of the state may lack a new session. */
    private boolean isStored(String sessionId) {
        try {
            return swarm.view().get(SESSIONS, digest(sessionId)).isPresent();
        } catch (SkepException e) {
            if (e.code().equals(ErrorCodes.NOT_A_MANAGER)) {
                return false;
            }
            throw e;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw SkepException.state(ErrorCodes.INTERRUPTED, "interrupted while signing out", "try again");
        }
    }

    private Optional<Credential> find(ResourceType<Credential> type, String secret) {
        try {
            return swarm.localView()
                    .get(type, digest(secret))
                    .filter(found -> swarm.now().isBefore(found.expiresAt()));
        } catch (SkepException e) {
            // This node is not a manager.
            return Optional.empty();
        }
    }

    /** Also removes the expired entries, and the oldest entries beyond the limit. Returns true. */
    private boolean put(
            SwarmTransaction tx, ResourceType<Credential> type, String secret, Login login, Duration lifetime) {
        Instant now = swarm.now();
        // A restore must not bring back the sessions of users who have signed out.
        RestoreOptOut.store(tx);
        List<Resource<Credential>> newestFirst = tx.resources(type).stream()
                .sorted(Comparator.comparing(stored -> stored.value().expiresAt(), Comparator.<Instant>reverseOrder()))
                .toList();
        for (int i = 0; i < newestFirst.size(); i++) {
            if (i >= DashboardSessionStore.MAX_ENTRIES - 1
                    || !now.isBefore(newestFirst.get(i).value().expiresAt())) {
                tx.delete(type, newestFirst.get(i).name());
            }
        }
        tx.put(type, digest(secret), new Credential(login, now.plus(lifetime)));
        return true;
    }

    private boolean write(Function<SwarmTransaction, Boolean> change) {
        Future<Boolean> result = writer.submit(() -> swarm.compute(change));
        try {
            return result.get(WRITE_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
        } catch (ExecutionException e) {
            throw e.getCause() instanceof SkepException known ? known : new IllegalStateException(e.getCause());
        } catch (TimeoutException e) {
            throw SkepException.state(
                    ErrorCodes.NO_LEADER, "cannot store the session: the leader did not respond", "try again");
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw SkepException.state(ErrorCodes.INTERRUPTED, "interrupted while storing the session", "try again");
        } finally {
            result.cancel(true);
        }
    }

    private static String digest(String secret) {
        return HexFormat.of().formatHex(Sha256.of(secret.getBytes(StandardCharsets.UTF_8)));
    }
}
