package org.skep.shell.commands.provision;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.apache.sshd.common.NamedResource;
import org.apache.sshd.common.config.keys.FilePasswordProvider;
import org.apache.sshd.common.util.security.SecurityUtils;
import org.skep.api.ErrorCodes;
import org.skep.api.SkepException;
import org.skep.api.command.Session;
import org.skep.shell.keys.JdkEd25519;
import picocli.CommandLine.Option;

/** The options for logging in to hosts over SSH. Only public key authentication is supported. */
public final class SshOptions {

    private static final int MAX_KEY_FILE_SIZE = 65_536;
    private static final List<String> DEFAULT_KEY_FILES = List.of("id_ed25519", "id_ecdsa", "id_rsa");

    @Option(
            names = {"-i", "--identity"},
            paramLabel = "FILE|-",
            description = "Private key to log in with (default: the keys in your SSH agent, or else in ~/.ssh)")
    private String identity = "";

    @Option(
            names = "--host-key",
            paramLabel = "SHA256:...",
            description = "Expected fingerprint of the host key (default: ask you to confirm an unknown key)")
    private String hostKeyFingerprint = "";

    /** Loads the keys once for all hosts of the command. */
    public SshConnector createConnector(Path stateDir, Session session) throws InterruptedException {
        // Enable Ed25519 keys in the SSH library.
        JdkEd25519.install();
        Optional<Path> agentSocket = identity.isEmpty()
                ? session.environment("SSH_AUTH_SOCK")
                        .filter(path -> !path.isEmpty())
                        .map(Path::of)
                        .filter(SshAgentClient::hasKeys)
                : Optional.empty();
        return new SshConnector(
                stateDir.resolve("ssh").resolve("known_hosts"),
                hostKeyFingerprint,
                agentSocket,
                agentSocket.isPresent() ? List.of() : loadKeys(session),
                session);
    }

    private List<KeyPair> loadKeys(Session session) throws InterruptedException {
        if (!identity.isEmpty()) {
            return parseKeys(identity, session.read(identity, MAX_KEY_FILE_SIZE), session);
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
        return keys;
    }
}
