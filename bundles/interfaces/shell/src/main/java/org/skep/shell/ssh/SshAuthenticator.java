package org.skep.shell.ssh;

import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.security.PublicKey;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.sshd.common.AttributeRepository.AttributeKey;
import org.apache.sshd.common.config.keys.AuthorizedKeyEntry;
import org.apache.sshd.common.config.keys.KeyUtils;
import org.apache.sshd.common.config.keys.PublicKeyEntry;
import org.apache.sshd.common.config.keys.u2f.SecurityKeyPublicKey;
import org.apache.sshd.common.session.Session;
import org.apache.sshd.common.session.SessionListener;
import org.apache.sshd.server.auth.pubkey.AuthorizedKeyEntriesPublickeyAuthenticator;
import org.apache.sshd.server.auth.pubkey.PublickeyAuthenticator;
import org.apache.sshd.server.session.ServerSession;
import org.skep.access.audit.Audit;
import org.skep.access.audit.AuditEvent;
import org.skep.access.users.FileUsers;
import org.skep.access.users.Login;
import org.skep.access.users.NodeUsers;
import org.skep.shell.session.SessionIdentity;

/** Authenticates SSH public keys, and records logins, logouts and failed logins in the audit log. */
final class SshAuthenticator implements PublickeyAuthenticator, SessionListener {

    private static final AttributeKey<Attempt> ATTEMPT = new AttributeKey<>();
    private static final AttributeKey<Boolean> KEYS_EXCHANGED = new AttributeKey<>();
    private static final AttributeKey<Boolean> AUTHENTICATED = new AttributeKey<>();

    private final NodeUsers users;
    private final PublicKey localKey;
    private final Audit audit;

    /** @param objections why the registered keys with the same fingerprint have not permitted the login */
    private record Attempt(OfferedKey offered, Optional<Login> accepted, List<String> objections) {}

    /** @param localKey the public key of the local {@code skep} client */
    SshAuthenticator(NodeUsers users, PublicKey localKey, Audit audit) {
        this.users = users;
        this.localKey = localKey;
        this.audit = audit;
    }

    @Override
    public boolean authenticate(String user, PublicKey key, ServerSession session) {
        OfferedKey offered = new OfferedKey(user, key, ((InetSocketAddress) session.getRemoteAddress()).getAddress());
        List<Login> registered = logins(user, offered.fingerprint()).stream()
                .map(offered::complete)
                .toList();
        Optional<Login> accepted = registered.stream()
                .filter(each -> findObjection(offered, each).isEmpty())
                .findFirst();
        // A client offers all its keys, and the attempt with a registered key explains a failure best.
        if (!registered.isEmpty() || session.getAttribute(ATTEMPT) == null) {
            session.setAttribute(
                    ATTEMPT,
                    new Attempt(
                            offered,
                            accepted,
                            registered.stream()
                                    .flatMap(each -> findObjection(offered, each).stream())
                                    .toList()));
        }
        session.removeAttribute(AuthorizedKeyEntriesPublickeyAuthenticator.AUTHORIZED_KEY);
        if (accepted.isPresent() && key instanceof SecurityKeyPublicKey<?>) {
            // MINA reads no-touch-required and verify-required from this attribute.
            AuthorizedKeyEntry entry = AuthorizedKeyEntry.parseAuthorizedKeyEntry(PublicKeyEntry.toString(key));
            entry.setLoginOptions(accepted.get().options().values());
            session.setAttribute(AuthorizedKeyEntriesPublickeyAuthenticator.AUTHORIZED_KEY, entry);
        }
        return accepted.isPresent();
    }

    private Optional<String> findObjection(OfferedKey offered, Login login) {
        boolean revoked = !login.user().equals(FileUsers.LOCAL) && users.isRevoked(login);
        return revoked ? Optional.of("the key or the certificate is revoked") : offered.findObjection(login.options());
    }

    private List<Login> logins(String user, String fingerprint) {
        if (!user.equals(FileUsers.LOCAL)) {
            return users.logins(user, fingerprint);
        }
        return KeyUtils.getFingerPrint(localKey).equals(fingerprint) ? List.of(Login.builtIn(fingerprint)) : List.of();
    }

    static boolean allowsTerminal(Session session) {
        Attempt login = session.getAttribute(ATTEMPT);
        return login.offered().allowsTerminal()
                && login.accepted().orElseThrow().options().allowsTerminal();
    }

    /** Returns the identity of an authenticated session. */
    static SessionIdentity identity(ServerSession session, NodeUsers users) {
        Login login = session.getAttribute(ATTEMPT).accepted().orElseThrow();
        return new SessionIdentity(login.user(), () -> users.requireRole(login), origin(session), Optional.of(login));
    }

    @Override
    public void sessionEvent(Session session, Event event) {
        if (event == Event.KeyEstablished) {
            session.setAttribute(KEYS_EXCHANGED, true);
        } else if (event == Event.Authenticated) {
            session.setAttribute(AUTHENTICATED, true);
            record("login", "ok", session);
        }
    }

    @Override
    public void sessionClosed(Session session) {
        if (session.getAttribute(AUTHENTICATED) != null) {
            record("logout", "ok", session);
        } else if (session.getAttribute(KEYS_EXCHANGED) != null) {
            record("login-failed", "refused", session);
        }
    }

    private void record(String event, String result, Session session) {
        Optional<Attempt> attempt = Optional.ofNullable(session.getAttribute(ATTEMPT));
        Optional<OfferedKey> offered = attempt.map(Attempt::offered);
        Map<String, Object> details = new LinkedHashMap<>(Map.of("result", result));
        offered.flatMap(OfferedKey::certificateId).ifPresent(id -> details.put("certificate", printable(id)));
        offered.flatMap(OfferedKey::serial).ifPresent(serial -> details.put("serial", serial));
        attempt.filter(failed ->
                        failed.accepted().isEmpty() && !failed.objections().isEmpty())
                .ifPresent(failed -> details.put("reason", failed.objections().get(0)));
        audit.record(AuditEvent.detail(
                event,
                printable(offered.map(OfferedKey::user).orElse("")),
                origin(session),
                offered.map(OfferedKey::fingerprint).orElse(""),
                details));
    }

    /** Sanitizes a name that an unauthenticated client sent. */
    private static String printable(String user) {
        return user.codePoints()
                .limit(64)
                .map(c -> Character.isISOControl(c) ? '?' : c)
                .collect(StringBuilder::new, StringBuilder::appendCodePoint, StringBuilder::append)
                .toString();
    }

    private static String origin(Session session) {
        SocketAddress address = session.getIoSession().getRemoteAddress();
        if (address instanceof InetSocketAddress inet && inet.getAddress() != null) {
            return inet.getAddress().getHostAddress() + ":" + inet.getPort();
        }
        return String.valueOf(address);
    }
}
