package org.skep.git.remote;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.PublicKey;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.sshd.client.SshClient;
import org.apache.sshd.client.auth.pubkey.UserAuthPublicKeyFactory;
import org.apache.sshd.client.channel.ChannelExec;
import org.apache.sshd.client.channel.ClientChannelEvent;
import org.apache.sshd.client.config.hosts.HostConfigEntryResolver;
import org.apache.sshd.client.session.ClientSession;
import org.apache.sshd.common.NamedResource;
import org.apache.sshd.common.SshConstants;
import org.apache.sshd.common.SshException;
import org.apache.sshd.common.config.keys.KeyUtils;
import org.apache.sshd.common.keyprovider.KeyIdentityProvider;
import org.apache.sshd.common.signature.BuiltinSignatures;
import org.apache.sshd.common.util.security.SecurityUtils;
import org.apache.sshd.core.CoreModuleProperties;
import org.eclipse.jgit.errors.TransportException;
import org.eclipse.jgit.transport.CredentialsProvider;
import org.eclipse.jgit.transport.RemoteSession;
import org.eclipse.jgit.transport.RemoteSession2;
import org.eclipse.jgit.transport.SshSessionFactory;
import org.eclipse.jgit.transport.SshTransport;
import org.eclipse.jgit.transport.Transport;
import org.eclipse.jgit.transport.URIish;
import org.eclipse.jgit.util.FS;
import org.skep.api.SkepException;

/** An SSH connection that uses only the remote's key and host keys, and no files of the daemon's user. */
final class SshConnector extends SshSessionFactory implements Connector {

    private static final int DEFAULT_PORT = 22;

    private final Remote remote;
    private final TransferLimit limit;
    private final Duration idleTimeout;
    private final SshClient client = SshClient.setUpDefaultClient();
    private final AtomicReference<PublicKey> rejectedHostKey = new AtomicReference<>();

    SshConnector(Remote remote, TransferLimit limit, Duration idleTimeout) {
        this.remote = remote;
        this.limit = limit;
        this.idleTimeout = idleTimeout;
    }

    @Override
    public void configure(Transport transport) {
        client.setHostConfigEntryResolver(HostConfigEntryResolver.EMPTY);
        client.setKeyIdentityProvider(KeyIdentityProvider.EMPTY_KEYS_PROVIDER);
        client.setUserAuthFactories(List.of(UserAuthPublicKeyFactory.INSTANCE));
        // The order selects the server's host key, so a change would invalidate pinned keys.
        client.setSignatureFactories(Stream.of(
                        BuiltinSignatures.ed25519,
                        BuiltinSignatures.nistp256,
                        BuiltinSignatures.nistp384,
                        BuiltinSignatures.nistp521,
                        BuiltinSignatures.rsaSHA512,
                        BuiltinSignatures.rsaSHA256)
                .filter(BuiltinSignatures::isSupported)
                .collect(Collectors.toList()));
        client.setServerKeyVerifier((session, address, key) -> verify(key));
        CoreModuleProperties.NIO_WORKERS.set(client, 1);
        CoreModuleProperties.TCP_NODELAY.set(client, true);
        // The timeout for reads from a channel.
        CoreModuleProperties.WINDOW_TIMEOUT.set(client, idleTimeout);
        ((SshTransport) transport).setSshSessionFactory(this);
    }

    private boolean verify(PublicKey key) {
        boolean pinned = remote.hostKeys().contains(KeyUtils.getFingerPrint(key));
        if (!pinned) {
            rejectedHostKey.set(key);
        }
        return pinned;
    }

    @Override
    public RemoteSession getSession(URIish uri, CredentialsProvider ignored, FS files, int timeout)
            throws TransportException {
        Iterable<KeyPair> keys =
                remote.credentialText().map(SshConnector::parseKeys).orElse(List.of());
        ClientSession session;
        try {
            client.start();
            session = client.connect(
                            Objects.requireNonNullElse(uri.getUser(), "git"),
                            uri.getHost(),
                            uri.getPort() > 0 ? uri.getPort() : DEFAULT_PORT)
                    .verify(idleTimeout)
                    .getSession();
            keys.forEach(session::addPublicKeyIdentity);
            session.auth().verify(idleTimeout);
        } catch (IOException e) {
            if (rejectedHostKey.get() != null) {
                throw hostKeyError(rejectedHostKey.get());
            }
            if (e instanceof SshException refusal
                    && refusal.getDisconnectCode() == SshConstants.SSH2_DISCONNECT_NO_MORE_AUTH_METHODS_AVAILABLE) {
                throw SkepException.user(
                        "GIT_FAILED",
                        "the server has refused the SSH key",
                        "add the public key to the repository, and name a secret with the private key in --git-secret");
            }
            throw new TransportException(uri, e.getMessage(), e);
        }
        return new CommandSession(session);
    }

    private SkepException hostKeyError(PublicKey key) {
        String presented = "the server's host key is " + KeyUtils.getKeyType(key) + " " + KeyUtils.getFingerPrint(key);
        return SkepException.user(
                "GIT_HOST_KEY",
                presented + (remote.hostKeys().isEmpty() ? ", and no key is pinned" : ", which is not the pinned key"),
                "if the server's operator confirms this fingerprint, pass it to \"stack deploy --git-host-key\"");
    }

    private static Iterable<KeyPair> parseKeys(String text) {
        Iterable<KeyPair> keys;
        try {
            keys = SecurityUtils.loadKeyPairIdentities(
                    null,
                    NamedResource.ofName("secret"),
                    new ByteArrayInputStream(text.getBytes(StandardCharsets.UTF_8)),
                    null);
        } catch (IOException | GeneralSecurityException | IllegalArgumentException e) {
            // The message could quote the secret.
            keys = null;
        }
        if (keys == null) {
            throw SkepException.user(
                    "GIT_FAILED",
                    "the secret of --git-secret is not an SSH private key without a passphrase",
                    "create a key with \"ssh-keygen -t ed25519 -N ''\"");
        }
        return keys;
    }

    @Override
    public String getType() {
        return "skep";
    }

    @Override
    public void close() {
        // The client stops its threads only if it can wait for them.
        boolean interrupted = Thread.interrupted();
        client.stop();
        if (interrupted) {
            Thread.currentThread().interrupt();
        }
    }

    private final class CommandSession implements RemoteSession2 {
        private final ClientSession session;

        CommandSession(ClientSession session) {
            this.session = session;
        }

        @Override
        public Process exec(String command, int timeout) throws IOException {
            return exec(command, Map.of(), timeout);
        }

        @Override
        public Process exec(String command, Map<String, String> environment, int timeout) throws IOException {
            ChannelExec channel = session.createExecChannel(command, null, environment);
            channel.open().verify(idleTimeout);
            return new RemoteProcess(channel, limit.apply(channel.getInvertedOut()));
        }

        @Override
        public void disconnect() {
            session.close(true);
        }
    }

    private static final class RemoteProcess extends Process {
        /** JGit keeps the error output in memory. */
        private static final int MAX_ERROR_BYTES = 64 << 10;

        private final ChannelExec channel;
        private final InputStream output;

        RemoteProcess(ChannelExec channel, InputStream output) {
            this.channel = channel;
            this.output = output;
        }

        @Override
        public OutputStream getOutputStream() {
            return channel.getInvertedIn();
        }

        @Override
        public InputStream getInputStream() {
            return output;
        }

        @Override
        public InputStream getErrorStream() {
            return new TransferLimit(MAX_ERROR_BYTES).apply(channel.getInvertedErr());
        }

        @Override
        public int waitFor() {
            channel.waitFor(Set.of(ClientChannelEvent.CLOSED), TransferLimit.IDLE_TIMEOUT);
            return exitValue();
        }

        @Override
        public int exitValue() {
            return Objects.requireNonNullElse(channel.getExitStatus(), -1);
        }

        @Override
        public void destroy() {
            channel.close(true);
        }
    }
}
