package org.skep.client.ssh;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.security.PublicKey;
import java.time.Duration;
import java.util.Comparator;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.Stream;
import org.apache.sshd.client.ClientBuilder;
import org.apache.sshd.client.SshClient;
import org.apache.sshd.client.auth.pubkey.PublicKeyIdentity;
import org.apache.sshd.client.auth.pubkey.UserAuthPublicKey;
import org.apache.sshd.client.auth.pubkey.UserAuthPublicKeyFactory;
import org.apache.sshd.client.channel.ChannelDirectTcpip;
import org.apache.sshd.client.config.hosts.HostConfigEntryResolver;
import org.apache.sshd.client.config.keys.ClientIdentityLoader;
import org.apache.sshd.client.session.ClientSession;
import org.apache.sshd.common.NamedFactory;
import org.apache.sshd.common.SshConstants;
import org.apache.sshd.common.SshException;
import org.apache.sshd.common.cipher.BuiltinCiphers;
import org.apache.sshd.common.compression.BuiltinCompressions;
import org.apache.sshd.common.config.keys.FilePasswordProvider;
import org.apache.sshd.common.forward.DefaultForwarderFactory;
import org.apache.sshd.common.kex.BuiltinDHFactories;
import org.apache.sshd.common.keyprovider.KeyIdentityProvider;
import org.apache.sshd.common.mac.BuiltinMacs;
import org.apache.sshd.common.random.JceRandomFactory;
import org.apache.sshd.common.random.SingletonRandomFactory;
import org.apache.sshd.common.signature.BuiltinSignatures;
import org.apache.sshd.common.signature.Signature;
import org.apache.sshd.common.signature.SignatureFactoriesManager;
import org.apache.sshd.common.util.net.SshdSocketAddress;
import org.apache.sshd.core.CoreModuleProperties;
import org.skep.access.keys.JdkEd25519;
import org.skep.api.util.ChildProcess;
import org.skep.client.terminal.Prompter;

/** Opens SSH connections with the user's OpenSSH configuration, keys and known hosts. */
public final class SshDialer implements AutoCloseable {

    private static final Duration DEFAULT_CONNECT_TIMEOUT = Duration.ofSeconds(10);
    private static final Duration KEEPALIVE_INTERVAL = Duration.ofSeconds(10);
    private static final int MAX_MISSED_KEEPALIVES = 3;
    private static final int MAX_JUMPS = 8;

    private final SshConfig config;
    private final Prompter prompter;
    private final List<SshClient> clients = new CopyOnWriteArrayList<>();

    /** A connection to a host whose key is trusted, before the login. */
    public record Handshake(SshHost host, ClientSession session, UserKeys keys) {}

    public SshDialer(SshConfig config, Prompter prompter) {
        this.config = config;
        this.prompter = prompter;
        JdkEd25519.install();
    }

    public Handshake connect(SshHost host) throws IOException {
        return connect(host, host.unlessNone("proxyjump"), 0);
    }

    /** A new key is confirmed between two connections, because a server waits only briefly for a login. */
    private Handshake connect(SshHost host, Optional<String> jumps, int depth) throws IOException {
        KnownHosts knownHosts = new KnownHosts(host);
        Duration timeout = host.option("connecttimeout")
                .filter(seconds -> seconds.matches("[1-9]\\d{0,5}"))
                .map(seconds -> Duration.ofSeconds(Long.parseLong(seconds)))
                .orElse(DEFAULT_CONNECT_TIMEOUT);
        while (true) {
            InetSocketAddress address = address(host, jumps, depth);
            CompletableFuture<Optional<PublicKey>> hostKey = new CompletableFuture<>();
            SshClient client = newClient(knownHosts);
            client.setServerKeyVerifier((_, _, key) -> {
                hostKey.complete(Optional.of(key));
                return knownHosts.isTrusted(key);
            });
            UserKeys keys = new UserKeys(host, prompter);
            client.setUserAuthFactories(List.of(keyLogin(keys)));
            client.start();
            ClientSession session = open(client, host, address, timeout);
            session.addCloseFutureListener(_ -> hostKey.complete(Optional.empty()));
            PublicKey key = hostKey.completeOnTimeout(Optional.empty(), timeout.toSeconds(), TimeUnit.SECONDS)
                    .join()
                    .orElseThrow(() -> new IOException(
                            session.isOpen()
                                    ? "no SSH response within " + timeout.toSeconds() + " seconds"
                                    : "the host closed the connection"));
            if (knownHosts.isTrusted(key)) {
                return new Handshake(host, session, keys);
            }
            knownHosts.add(key, prompter);
        }
    }

    private static ClientSession open(SshClient client, SshHost host, InetSocketAddress address, Duration timeout)
            throws IOException {
        if (address.isUnresolved()) {
            throw new IOException("the host name is unknown");
        }
        try {
            return client.connect(host.user(), address).verify(timeout).getSession();
        } catch (IOException e) {
            throw new IOException(
                    rootCause(e) instanceof TimeoutException
                            ? "no response within " + timeout.toSeconds() + " seconds"
                            : rootCause(e).getMessage(),
                    e);
        }
    }

    private InetSocketAddress address(SshHost host, Optional<String> jumps, int depth) throws IOException {
        if (jumps.isPresent()) {
            return jump(host, jumps.get(), depth + 1);
        }
        Optional<String> command = host.unlessNone("proxycommand");
        if (command.isEmpty()) {
            return new InetSocketAddress(host.hostName(), host.port());
        }
        Process proxy = ChildProcess.start(host.account().shell(host.expand(command.get())));
        return ProxyBridge.open(proxy.getInputStream(), proxy.getOutputStream());
    }

    private InetSocketAddress jump(SshHost host, String jumps, int depth) throws IOException {
        if (depth > MAX_JUMPS) {
            throw new IOException("ProxyJump leads through more than " + MAX_JUMPS + " hosts");
        }
        int comma = jumps.lastIndexOf(',');
        SshHost last = config.resolve(host.expand(jumps.substring(comma + 1)), SshConstants.DEFAULT_PORT);
        Optional<String> earlier = comma < 0 ? last.unlessNone("proxyjump") : Optional.of(jumps.substring(0, comma));
        try {
            ChannelDirectTcpip channel = login(connect(last, earlier, depth))
                    .createDirectTcpipChannel(
                            SshdSocketAddress.LOCALHOST_ADDRESS, new SshdSocketAddress(host.hostName(), host.port()));
            channel.open().verify(DEFAULT_CONNECT_TIMEOUT);
            return ProxyBridge.open(channel.getInvertedOut(), channel.getInvertedIn());
        } catch (HostKeyException e) {
            throw e;
        } catch (IOException e) {
            throw new IOException("jump host " + last + ": " + e.getMessage(), e);
        }
    }

    public ClientSession login(Handshake handshake) throws IOException {
        ClientSession session = handshake.session();
        try {
            session.auth().verify(CoreModuleProperties.AUTH_TIMEOUT.getRequiredDefault());
            return session;
        } catch (IOException e) {
            boolean refused = e instanceof SshException ssh
                    && ssh.getDisconnectCode() == SshConstants.SSH2_DISCONNECT_NO_MORE_AUTH_METHODS_AVAILABLE;
            String reason = refused
                    ? "the host accepts none of your keys for the user '"
                            + handshake.host().user() + "'"
                    : rootCause(e).getMessage();
            throw new IOException(
                    String.join(
                            "; ",
                            Stream.concat(Stream.of(reason), handshake.keys().problems().stream())
                                    .toList()),
                    e);
        }
    }

    private static UserAuthPublicKeyFactory keyLogin(UserKeys userKeys) {
        return new UserAuthPublicKeyFactory() {
            @Override
            public UserAuthPublicKey createUserAuth(ClientSession session) {
                return new UserAuthPublicKey(userKeyAlgorithms()) {
                    @Override
                    protected Iterator<PublicKeyIdentity> createPublicKeyIterator(
                            ClientSession unused, SignatureFactoriesManager algorithms) {
                        return userKeys.identities(algorithms);
                    }
                };
            }
        };
    }

    private static Throwable rootCause(Throwable e) {
        return e.getCause() == null ? e : rootCause(e.getCause());
    }

    /** Lists the algorithms, because loading MINA's defaults takes long. */
    private SshClient newClient(KnownHosts knownHosts) {
        SshClient client = new SshClient();
        clients.add(client);
        client.setRandomFactory(new SingletonRandomFactory(JceRandomFactory.INSTANCE));
        client.setKeyExchangeFactories(
                Stream.of(BuiltinDHFactories.curve25519, BuiltinDHFactories.ecdhp256, BuiltinDHFactories.dhg14_256)
                        .map(ClientBuilder.DH2KEX)
                        .toList());
        client.setSignatureFactories(plainKeyAlgorithms()
                .sorted(Comparator.comparing(algorithm -> !knownHosts.hasType(algorithm.getName())))
                .toList());
        client.setCipherFactories(List.of(
                BuiltinCiphers.aes128gcm,
                BuiltinCiphers.aes256gcm,
                BuiltinCiphers.aes128ctr,
                BuiltinCiphers.aes256ctr));
        client.setMacFactories(List.of(BuiltinMacs.hmacsha256etm, BuiltinMacs.hmacsha256));
        client.setCompressionFactories(List.of(BuiltinCompressions.none));
        client.setForwarderFactory(DefaultForwarderFactory.INSTANCE);
        client.setHostConfigEntryResolver(HostConfigEntryResolver.EMPTY);
        client.setClientIdentityLoader(ClientIdentityLoader.DEFAULT);
        client.setFilePasswordProvider(FilePasswordProvider.EMPTY);
        client.setKeyIdentityProvider(KeyIdentityProvider.EMPTY_KEYS_PROVIDER);
        client.setNioWorkers(1);
        // A login exchanges a dozen small packets, which must not wait for delayed ACKs.
        CoreModuleProperties.TCP_NODELAY.set(client, true);
        CoreModuleProperties.IDLE_TIMEOUT.set(client, Duration.ZERO);
        CoreModuleProperties.HEARTBEAT_INTERVAL.set(client, KEEPALIVE_INTERVAL);
        CoreModuleProperties.HEARTBEAT_NO_REPLY_MAX.set(client, MAX_MISSED_KEEPALIVES);
        return client;
    }

    private static Stream<NamedFactory<Signature>> plainKeyAlgorithms() {
        return Stream.of(
                BuiltinSignatures.ed25519,
                BuiltinSignatures.nistp256,
                BuiltinSignatures.nistp384,
                BuiltinSignatures.nistp521,
                BuiltinSignatures.rsaSHA512,
                BuiltinSignatures.rsaSHA256);
    }

    private static List<NamedFactory<Signature>> userKeyAlgorithms() {
        return Stream.concat(
                        plainKeyAlgorithms(),
                        Stream.of(
                                BuiltinSignatures.sk_ssh_ed25519,
                                BuiltinSignatures.sk_ecdsa_sha2_nistp256,
                                BuiltinSignatures.ed25519_cert,
                                BuiltinSignatures.nistp256_cert,
                                BuiltinSignatures.nistp384_cert,
                                BuiltinSignatures.nistp521_cert,
                                BuiltinSignatures.rsaSHA512_cert,
                                BuiltinSignatures.rsaSHA256_cert))
                .toList();
    }

    /** The threads of an open client would delay the JVM's exit. */
    @Override
    public void close() {
        clients.forEach(client -> client.close(true));
    }
}
