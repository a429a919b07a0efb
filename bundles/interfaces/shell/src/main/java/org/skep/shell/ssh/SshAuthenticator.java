package org.skep.shell.ssh;

import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.security.PublicKey;
import java.util.Optional;
import org.apache.sshd.common.AttributeRepository.AttributeKey;
import org.apache.sshd.common.config.keys.KeyUtils;
import org.apache.sshd.common.session.Session;
import org.apache.sshd.common.session.SessionListener;
import org.apache.sshd.server.auth.pubkey.PublickeyAuthenticator;
import org.apache.sshd.server.session.ServerSession;
import org.skep.api.ErrorCodes;
import org.skep.api.SkepException;
import org.skep.api.command.Role;
import org.skep.shell.audit.Audit;
import org.skep.shell.audit.AuditEvent;
import org.skep.shell.session.SessionIdentity;
import org.skep.shell.users.FileUsers;
import org.skep.shell.users.NodeUsers;

/** Authenticates SSH public keys, and records logins, logouts and failed logins in the audit log. */
final class SshAuthenticator implements PublickeyAuthenticator, SessionListener {

    private static final AttributeKey<String> ACCEPTED_FINGERPRINT = new AttributeKey<>();
    private static final AttributeKey<String> REJECTED_FINGERPRINT = new AttributeKey<>();
    private static final AttributeKey<String> ATTEMPTED_USER = new AttributeKey<>();
    private static final AttributeKey<Boolean> KEYS_EXCHANGED = new AttributeKey<>();
    private static final AttributeKey<Boolean> AUTHENTICATED = new AttributeKey<>();

    private final NodeUsers users;
    private final PublicKey localKey;
    private final Audit audit;

    /** @param localKey the public key of the local {@code skep} client */
    SshAuthenticator(NodeUsers users, PublicKey localKey, Audit audit) {
        this.users = users;
        this.localKey = localKey;
        this.audit = audit;
    }

    @Override
    public boolean authenticate(String user, PublicKey key, ServerSession session) {
        boolean accepted =
                user.equals(FileUsers.LOCAL) ? KeyUtils.compareKeys(localKey, key) : users.accepts(user, key);
        // Save the user name for the audit log, because MINA sets the session's user name only after authentication
        // succeeds.
        session.setAttribute(ATTEMPTED_USER, user);
        session.setAttribute(accepted ? ACCEPTED_FINGERPRINT : REJECTED_FINGERPRINT, KeyUtils.getFingerPrint(key));
        return accepted;
    }

    /** Returns the identity of an authenticated session. */
    static SessionIdentity identity(ServerSession session, NodeUsers users) {
        String user = session.getUsername();
        String fingerprint = attribute(session, ACCEPTED_FINGERPRINT);
        return new SessionIdentity(user, () -> role(user, fingerprint, users), origin(session), fingerprint);
    }

    private static Role role(String user, String fingerprint, NodeUsers users) {
        if (user.equals(FileUsers.LOCAL)) {
            return Role.ADMIN;
        }
        return users.role(user, fingerprint)
                .orElseThrow(() -> SkepException.user(
                        ErrorCodes.USER_REMOVED, "user '" + user + "' may not use this node with this key", ""));
    }

    @Override
    public void sessionEvent(Session session, Event event) {
        if (event == Event.KeyEstablished) {
            session.setAttribute(KEYS_EXCHANGED, true);
        } else if (event == Event.Authenticated) {
            session.setAttribute(AUTHENTICATED, true);
            audit.record(AuditEvent.session(
                    "login", session.getUsername(), origin(session), attribute(session, ACCEPTED_FINGERPRINT), "ok"));
        }
    }

    @Override
    public void sessionClosed(Session session) {
        if (session.getAttribute(AUTHENTICATED) != null) {
            audit.record(AuditEvent.session(
                    "logout", session.getUsername(), origin(session), attribute(session, ACCEPTED_FINGERPRINT), "ok"));
        } else if (session.getAttribute(KEYS_EXCHANGED) != null) {
            String user = printable(attribute(session, ATTEMPTED_USER));
            audit.record(AuditEvent.session(
                    "login-failed", user, origin(session), attribute(session, REJECTED_FINGERPRINT), "refused"));
        }
    }

    /** Sanitizes a user name that an unauthenticated client sent. */
    private static String printable(String user) {
        return user.codePoints()
                .limit(64)
                .map(c -> Character.isISOControl(c) ? '?' : c)
                .collect(StringBuilder::new, StringBuilder::appendCodePoint, StringBuilder::append)
                .toString();
    }

    private static String attribute(Session session, AttributeKey<String> key) {
        return Optional.ofNullable(session.getAttribute(key)).orElse("");
    }

    private static String origin(Session session) {
        SocketAddress address = session.getIoSession().getRemoteAddress();
        if (address instanceof InetSocketAddress inet && inet.getAddress() != null) {
            return inet.getAddress().getHostAddress() + ":" + inet.getPort();
        }
        return String.valueOf(address);
    }
}
