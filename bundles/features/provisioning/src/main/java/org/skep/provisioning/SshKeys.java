package org.skep.provisioning;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.sshd.common.NamedResource;
import org.apache.sshd.common.config.keys.FilePasswordProvider;
import org.apache.sshd.common.config.keys.KeyUtils;
import org.apache.sshd.common.config.keys.OpenSshCertificate;
import org.apache.sshd.common.config.keys.PublicKeyEntry;
import org.apache.sshd.common.config.keys.PublicKeyEntryResolver;
import org.apache.sshd.common.util.security.SecurityUtils;
import org.skep.access.keys.JdkEd25519;
import org.skep.access.keys.SshAgentClient;
import org.skep.api.ErrorCodes;
import org.skep.api.SkepException;
import org.skep.api.command.Session;
import org.skep.api.file.TextLines;
import org.skep.command.support.feature.SshOptions;
import org.skep.shell.remote.RemoteClient;

/** Loads the user's private keys. */
final class SshKeys {

    private static final int MAX_KEY_FILE_SIZE = 65_536;
    private static final List<String> DEFAULT_KEY_FILES = List.of("id_ed25519", "id_ecdsa", "id_rsa");

    private SshKeys() {}

    /** Loads the keys once for all hosts of the command. */
    static SshConnector createConnector(SshOptions options, Path stateDir, Session session)
            throws InterruptedException {
        // Enable Ed25519 keys in the SSH library.
        JdkEd25519.install();
        // The node logs in to the hosts. It cannot reach a remote client's agent, and must not take keys unasked.
        if (options.identity().isEmpty() && RemoteClient.of(session).isPresent()) {
            throw SkepException.user(
                    "IDENTITY_REQUIRED",
                    "cannot log in to other hosts with the SSH agent or the default keys of a remote client",
                    "name a private key with --identity; the key is sent to the node, and is not stored");
        }
        Optional<Path> agentSocket = options.identity().isEmpty()
                ? session.environment("SSH_AUTH_SOCK")
                        .filter(path -> !path.isEmpty())
                        .map(Path::of)
                        .filter(SshAgentClient::hasKeys)
                : Optional.empty();
        return new SshConnector(
                stateDir.resolve("ssh").resolve("known_hosts"),
                options.hostKeyFingerprint(),
                agentSocket,
                agentSocket.isPresent() ? List.of() : loadKeys(options.identity(), session),
                session);
    }

    private static List<KeyPair> loadKeys(String identity, Session session) throws InterruptedException {
        if (!identity.isEmpty()) {
            return parseKeys(identity, session.readHidden(identity, MAX_KEY_FILE_SIZE), session);
        }
        List<KeyPair> keys = new ArrayList<>();
        Optional<String> home = session.environment("HOME");
        for (String name : home.isPresent() ? DEFAULT_KEY_FILES : List.<String>of()) {
            String file = home.get() + "/.ssh/" + name;
            try {
                keys.addAll(parseKeys(file, session.read(file, MAX_KEY_FILE_SIZE), session));
            } catch (SkepException e) {
                // Skip a default key file that is missing or unreadable.
                if (!e.code().equals(ErrorCodes.FILE_UNREADABLE)) {
                    throw e;
                }
            }
        }
        return keys;
    }

    private static List<KeyPair> parseKeys(String file, byte[] content, Session session) throws InterruptedException {
        FilePasswordProvider passphraseProvider = (context, resource, attempt) -> {
            try {
                return session.secret("Passphrase for " + file + ": ");
            } catch (InterruptedException e) {
                throw new InterruptedIOException();
            }
        };
        List<KeyPair> keys = new ArrayList<>();
        try {
            Iterable<KeyPair> found = SecurityUtils.loadKeyPairIdentities(
                    null, NamedResource.ofName(file), new ByteArrayInputStream(content), passphraseProvider);
            if (found != null) {
                found.forEach(keys::add);
            }
        } catch (InterruptedIOException e) {
            throw new InterruptedException();
        } catch (IOException | GeneralSecurityException e) {
            throw SkepException.user("INVALID_KEY", "cannot use the key in " + file + ": " + e.getMessage(), "");
        }
        if (keys.isEmpty()) {
            throw SkepException.user(
                    "INVALID_KEY", file + " contains no private key", "pass a key created by ssh-keygen to --identity");
        }
        if (!file.equals("-")) {
            readCertificate(file + "-cert.pub", keys.get(0), session).ifPresent(certified -> keys.add(0, certified));
        }
        return keys;
    }

    /** Like {@code ssh}, continues with the plain key if the certificate cannot be used. */
    private static Optional<KeyPair> readCertificate(String file, KeyPair pair, Session session) {
        try {
            String line = String.join(" ", TextLines.of(session.read(file, MAX_KEY_FILE_SIZE)));
            PublicKeyEntry entry = PublicKeyEntry.parsePublicKeyEntry(line);
            if (entry != null
                    && entry.resolvePublicKey(null, Map.of(), PublicKeyEntryResolver.FAILING)
                            instanceof OpenSshCertificate certificate
                    && KeyUtils.compareKeys(certificate.getCertPubKey(), pair.getPublic())
                    && OpenSshCertificate.isValidNow(certificate)) {
                return Optional.of(new KeyPair(certificate, pair.getPrivate()));
            }
            session.err()
                    .println("Warning: " + file
                            + " has expired or is not a certificate of its key; request a new certificate");
        } catch (IOException | GeneralSecurityException | IllegalArgumentException e) {
            session.err().println("Warning: cannot use the certificate in " + file + ": " + e.getMessage());
        } catch (SkepException e) {
            if (!e.code().equals(ErrorCodes.FILE_UNREADABLE)) {
                throw e;
            }
        }
        return Optional.empty();
    }
}
