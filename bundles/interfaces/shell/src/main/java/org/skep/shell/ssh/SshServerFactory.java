package org.skep.shell.ssh;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.apache.sshd.common.SshConstants;
import org.apache.sshd.common.cipher.BuiltinCiphers;
import org.apache.sshd.common.compression.BuiltinCompressions;
import org.apache.sshd.common.config.keys.OpenSshCertificate;
import org.apache.sshd.common.file.nonefs.NoneFileSystemFactory;
import org.apache.sshd.common.forward.DefaultForwarderFactory;
import org.apache.sshd.common.global.KeepAliveHandler;
import org.apache.sshd.common.kex.BuiltinDHFactories;
import org.apache.sshd.common.kex.extension.DefaultServerKexExtensionHandler;
import org.apache.sshd.common.mac.BuiltinMacs;
import org.apache.sshd.common.random.JceRandomFactory;
import org.apache.sshd.common.random.SingletonRandomFactory;
import org.apache.sshd.common.session.Session;
import org.apache.sshd.common.session.SessionListener;
import org.apache.sshd.common.session.helpers.DefaultUnknownChannelReferenceHandler;
import org.apache.sshd.common.signature.BuiltinSignatures;
import org.apache.sshd.common.util.buffer.Buffer;
import org.apache.sshd.common.util.buffer.ByteArrayBuffer;
import org.apache.sshd.core.CoreModuleProperties;
import org.apache.sshd.server.ServerBuilder;
import org.apache.sshd.server.SshServer;
import org.apache.sshd.server.auth.pubkey.UserAuthPublicKey;
import org.apache.sshd.server.auth.pubkey.UserAuthPublicKeyFactory;
import org.apache.sshd.server.forward.DirectTcpipFactory;
import org.apache.sshd.server.global.NoMoreSessionsHandler;
import org.apache.sshd.server.session.ServerSession;
import org.skep.access.keys.JdkEd25519;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Configures the SSH server: public key authentication, sessions, and {@link PermittedForwarding}. Algorithms are listed explicitly,
 * because loading MINA's defaults and removing the unwanted ones slows down every start.
 */
final class SshServerFactory {

    private static final Logger LOG = LoggerFactory.getLogger(SshServerFactory.class);
    private static final int MAX_CONNECTIONS = 64;
    private static final int MAX_PENDING_REJECTIONS = 64;
    private static final Duration IDLE_TIMEOUT = Duration.ofMinutes(30);
    private static final Duration LOGIN_TIMEOUT = Duration.ofSeconds(30);

    /**
     * Lets a client offer 20 keys: one initial request, one request per key, and a second, signed request for the
     * accepted key.
     */
    private static final int MAX_AUTH_REQUESTS = 22;

    /** Docker API clients open a channel for each streaming request, and keep ten more for other requests. */
    private static final int MAX_CHANNELS = 32;

    private static final int IO_THREADS = 2;

    /**
     * How long output waits for a client that has paused, as in {@code ssh HOST service logs web | less}. After this
     * time MINA fails the write, and a PrintStream discards the output silently. MINA has no value for "unlimited".
     */
    private static final Duration PAUSED_CLIENT_TIMEOUT = Duration.ofDays(3650);

    private SshServerFactory() {}

    /** Creates a server that has no host key and no authenticator yet. */
    static SshServer create(InetSocketAddress address) {
        JdkEd25519.install();
        SshServer server = new SshServer();
        server.setHost(address.getHostString());
        server.setPort(address.getPort());
        configureAlgorithms(server);
        server.setUserAuthFactories(List.of(new KeyLoginFactory()));
        server.setChannelFactories(List.of(new ExitStatusChannelFactory(), DirectTcpipFactory.INSTANCE));
        server.setGlobalRequestHandlers(List.of(KeepAliveHandler.INSTANCE, NoMoreSessionsHandler.INSTANCE));
        server.setUnknownChannelReferenceHandler(DefaultUnknownChannelReferenceHandler.INSTANCE);
        server.setForwardingFilter(new PermittedForwarding());
        server.setForwarderFactory(DefaultForwarderFactory.INSTANCE);
        server.setSubsystemFactories(List.of());
        server.setFileSystemFactory(NoneFileSystemFactory.INSTANCE);
        CoreModuleProperties.NIO_WORKERS.set(server, IO_THREADS);
        // Disable Nagle's algorithm. A command ends with four small packets, and each would wait for the
        // acknowledgement of the previous packet.
        CoreModuleProperties.TCP_NODELAY.set(server, true);
        // Detects clients that vanish during a streaming command, when the idle timeout is suspended.
        CoreModuleProperties.SOCKET_KEEPALIVE.set(server, true);
        CoreModuleProperties.IDLE_TIMEOUT.set(server, IDLE_TIMEOUT);
        CoreModuleProperties.WAIT_FOR_SPACE_TIMEOUT.set(server, PAUSED_CLIENT_TIMEOUT);
        CoreModuleProperties.AUTH_TIMEOUT.set(server, LOGIN_TIMEOUT);
        CoreModuleProperties.MAX_AUTH_REQUESTS.set(server, MAX_AUTH_REQUESTS);
        CoreModuleProperties.MAX_CONCURRENT_CHANNELS.set(server, MAX_CHANNELS);
        // When a client closes its channel, interrupt the command without waiting for the command to exit.
        CoreModuleProperties.COMMAND_EXIT_TIMEOUT.set(server, Duration.ofMillis(50));
        server.addSessionListener(new ConnectionLimiter(server));
        return server;
    }

    private static void configureAlgorithms(SshServer server) {
        server.setRandomFactory(new SingletonRandomFactory(JceRandomFactory.INSTANCE));
        server.setKexExtensionHandler(DefaultServerKexExtensionHandler.INSTANCE);
        server.setKeyExchangeFactories(Stream.of(
                        BuiltinDHFactories.mlkem768x25519,
                        BuiltinDHFactories.curve25519,
                        BuiltinDHFactories.curve25519_libssh,
                        BuiltinDHFactories.ecdhp256,
                        BuiltinDHFactories.ecdhp384,
                        BuiltinDHFactories.ecdhp521)
                .map(ServerBuilder.DH2KEX)
                .toList());
        server.setSignatureFactories(List.of(
                BuiltinSignatures.ed25519,
                BuiltinSignatures.nistp256,
                BuiltinSignatures.nistp384,
                BuiltinSignatures.nistp521,
                BuiltinSignatures.rsaSHA512,
                BuiltinSignatures.rsaSHA256,
                BuiltinSignatures.sk_ssh_ed25519,
                BuiltinSignatures.sk_ecdsa_sha2_nistp256,
                BuiltinSignatures.ed25519_cert,
                BuiltinSignatures.nistp256_cert,
                BuiltinSignatures.nistp384_cert,
                BuiltinSignatures.nistp521_cert,
                BuiltinSignatures.rsaSHA512_cert,
                BuiltinSignatures.rsaSHA256_cert));
        // OpenSSH would prefer ChaCha20-Poly1305, which takes MINA several times as long as AES.
        server.setCipherFactories(List.of(
                BuiltinCiphers.aes128gcm,
                BuiltinCiphers.aes256gcm,
                BuiltinCiphers.aes128ctr,
                BuiltinCiphers.aes256ctr));
        server.setMacFactories(List.of(
                BuiltinMacs.hmacsha256etm, BuiltinMacs.hmacsha512etm, BuiltinMacs.hmacsha256, BuiltinMacs.hmacsha512));
        server.setCompressionFactories(List.of(BuiltinCompressions.none));
    }

    private static final class KeyLoginFactory extends UserAuthPublicKeyFactory {
        @Override
        public UserAuthPublicKey createUserAuth(ServerSession session) {
            return new UserAuthPublicKey() {
                /* MINA refuses an expired certificate before it calls the authenticator, which records the reason. */
                @Override
                public Boolean doAuth(Buffer buffer, boolean init) throws Exception {
                    Buffer request = new ByteArrayBuffer(buffer.getCompactData());
                    Boolean result = super.doAuth(buffer, init);
                    if (Boolean.FALSE.equals(result)) {
                        // The key follows a flag and the name of its algorithm.
                        request.getBoolean();
                        request.getString();
                        if (request.getPublicKey() instanceof OpenSshCertificate refused) {
                            session.getPublickeyAuthenticator().authenticate(getUsername(), refused, session);
                        }
                    }
                    return result;
                }

                @Override
                protected void verifyCriticalOptions(ServerSession login, OpenSshCertificate certificate) {
                    // OfferedKey checks these options, because MINA refuses a source address without a prefix length.
                }
            };
        }
    }

    /** Rejects connections above the limit, before authentication. */
    private record ConnectionLimiter(SshServer server) implements SessionListener {

        @Override
        public void sessionCreated(Session session) {
            int open = server.getActiveSessions().size();
            if (open < MAX_CONNECTIONS) {
                return;
            }
            LOG.warn(
                    "rejected an SSH connection from {}: too many connections",
                    session.getIoSession().getRemoteAddress());
            if (open < MAX_CONNECTIONS + MAX_PENDING_REJECTIONS) {
                session.addSessionListener(new Rejection());
            } else {
                // Close the session here instead of throwing from an accept listener, because MINA would then leave
                // the socket open.
                session.close(true);
            }
        }
    }

    /** Sends the reason after the client's version, because clients do not display text that arrives earlier. */
    private static final class Rejection implements SessionListener {

        @Override
        public void sessionPeerIdentificationReceived(Session session, String version, List<String> extraLines) {
            try {
                session.disconnect(
                        SshConstants.SSH2_DISCONNECT_TOO_MANY_CONNECTIONS,
                        "cannot connect: the node has reached its limit of " + MAX_CONNECTIONS
                                + " SSH connections; close a connection, or run skep on the node");
            } catch (IOException e) {
                session.close(true);
            }
        }
    }
}
