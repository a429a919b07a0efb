package org.skep.provisioning;

import java.io.IOException;
import java.io.InterruptedIOException;
import java.nio.file.Path;
import java.security.KeyPair;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.apache.sshd.client.SshClient;
import org.apache.sshd.client.auth.pubkey.UserAuthPublicKeyFactory;
import org.apache.sshd.client.config.hosts.HostConfigEntryResolver;
import org.apache.sshd.client.session.ClientSession;
import org.apache.sshd.common.keyprovider.KeyIdentityProvider;
import org.apache.sshd.core.CoreModuleProperties;
import org.skep.access.keys.SshAgentClient;
import org.skep.api.SkepException;
import org.skep.api.command.Session;

/**
 * Opens SSH connections to hosts with the credentials of one command.
 *
 * @param knownHostsFile the {@code known_hosts} file
 * @param trustedFingerprint the value of {@code --host-key}: the fingerprint of a key to accept even if {@code known_hosts} does
 *     not list it, or empty
 * @param agentSocket the socket of an SSH agent to use instead of {@code keys}
 * @param keys the user's key pairs to log in with
 * @param session the user's shell session, for the prompt to trust an unknown host key
 */
public record SshConnector(
        Path knownHostsFile,
        String trustedFingerprint,
        Optional<Path> agentSocket,
        List<KeyPair> keys,
        Session session) {

    private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(15);

    /** @throws SkepException {@code HOST_KEY_UNKNOWN}, {@code HOST_KEY_CHANGED} or {@code LOGIN_FAILED} */
    RemoteHost connect(SshAddress address) throws InterruptedException {
        HostKeyVerifier verifier = new HostKeyVerifier(knownHostsFile, trustedFingerprint);
        // Try each of the host's key types, because the --host-key fingerprint may belong to any of the host's keys.
        do {
            try {
                return open(address, verifier);
            } catch (InterruptedIOException e) {
                throw new InterruptedException();
            } catch (IOException e) {
                if (verifier.rejectedFingerprint().isEmpty()) {
                    throw loginFailed(address, e);
                }
            }
        } while (!trustedFingerprint.isEmpty() && verifier.mayHaveOtherKeys());
        if (verifier.keyChanged() || !trustedFingerprint.isEmpty()) {
            throw SkepException.user(
                    "HOST_KEY_CHANGED",
                    address.host() + " has the host key " + verifier.rejectedFingerprint()
                            + ", which is not the expected key",
                    "another host may be impersonating it; if the key is correct, pass --host-key "
                            + verifier.rejectedFingerprint());
        }
        session.err()
                .println(address.host() + " is an unknown host. Its key fingerprint is "
                        + verifier.rejectedFingerprint());
        session.err().flush();
        if (!session.ask("Trust this key? [y/N] ").strip().equalsIgnoreCase("y")) {
            throw SkepException.user("HOST_KEY_UNKNOWN", address.host() + " is not trusted", "");
        }
        try {
            return open(address, new HostKeyVerifier(knownHostsFile, verifier.rejectedFingerprint()));
        } catch (InterruptedIOException e) {
            throw new InterruptedException();
        } catch (IOException e) {
            throw loginFailed(address, e);
        }
    }

    private RemoteHost open(SshAddress address, HostKeyVerifier hostKeyVerifier) throws IOException {
        SshClient client = SshClient.setUpDefaultClient();
        client.setHostConfigEntryResolver(HostConfigEntryResolver.EMPTY);
        client.setUserAuthFactories(List.of(UserAuthPublicKeyFactory.INSTANCE));
        client.setKeyIdentityProvider(KeyIdentityProvider.wrapKeyPairs(keys));
        agentSocket.map(SshAgentClient::factory).ifPresent(client::setAgentFactory);
        client.setServerKeyVerifier(hostKeyVerifier.verifier());
        client.setSignatureFactories(hostKeyVerifier.orderAlgorithms(address, client.getSignatureFactories()));
        // Disable the idle timeout: a provisioning step may produce no output for a long time, and RemoteHost enforces
        // a step timeout.
        CoreModuleProperties.IDLE_TIMEOUT.set(client, Duration.ZERO);
        client.start();
        try {
            ClientSession sshSession = connectTo(address, client);
            sshSession.auth().verify(CONNECT_TIMEOUT);
            return new RemoteHost(address, client, sshSession);
        } catch (IOException | RuntimeException e) {
            client.close(true);
            throw e;
        }
    }

    private static ClientSession connectTo(SshAddress address, SshClient client) throws InterruptedIOException {
        try {
            return client.connect(address.user(), address.host(), address.port())
                    .verify(CONNECT_TIMEOUT)
                    .getSession();
        } catch (InterruptedIOException e) {
            throw e;
        } catch (IOException e) {
            throw SkepException.external(
                    "LOGIN_FAILED",
                    "cannot connect to " + address + ": "
                            + Objects.requireNonNullElse(rootCauseMessage(e), "the host name is unknown"),
                    "check that an SSH server listens on port " + address.port() + " of " + address.host()
                            + ", and that no firewall blocks the port; for another port, use ssh://USER@HOST:PORT",
                    e);
        }
    }

    private static SkepException loginFailed(SshAddress address, IOException e) {
        return SkepException.external(
                "LOGIN_FAILED",
                "cannot log in to " + address + ": " + rootCauseMessage(e),
                "add a key that the host accepts to your SSH agent or ~/.ssh, or pass it with --identity",
                e);
    }

    /** Returns the message of the root cause, because the messages of the wrapping exceptions contain class names. */
    private static String rootCauseMessage(Throwable e) {
        return e.getCause() == null || e.getCause() == e ? e.getMessage() : rootCauseMessage(e.getCause());
    }

    /** Leaves out the private keys. */
    @Override
    public String toString() {
        return "SshConnector[" + knownHostsFile + "]";
    }
}
