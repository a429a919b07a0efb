package org.skep.client;

import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.ConnectException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;
import org.apache.sshd.client.ClientBuilder;
import org.apache.sshd.client.SshClient;
import org.apache.sshd.client.auth.pubkey.UserAuthPublicKeyFactory;
import org.apache.sshd.client.channel.ClientChannel;
import org.apache.sshd.client.channel.ClientChannelEvent;
import org.apache.sshd.client.channel.PtyCapableChannelSession;
import org.apache.sshd.client.config.hosts.HostConfigEntryResolver;
import org.apache.sshd.client.config.keys.ClientIdentityLoader;
import org.apache.sshd.client.session.ClientSession;
import org.apache.sshd.common.SshConstants;
import org.apache.sshd.common.channel.PtyChannelConfiguration;
import org.apache.sshd.common.cipher.BuiltinCiphers;
import org.apache.sshd.common.compression.BuiltinCompressions;
import org.apache.sshd.common.config.keys.FilePasswordProvider;
import org.apache.sshd.common.config.keys.KeyUtils;
import org.apache.sshd.common.forward.DefaultForwarderFactory;
import org.apache.sshd.common.kex.BuiltinDHFactories;
import org.apache.sshd.common.keyprovider.KeyIdentityProvider;
import org.apache.sshd.common.mac.BuiltinMacs;
import org.apache.sshd.common.random.JceRandomFactory;
import org.apache.sshd.common.random.SingletonRandomFactory;
import org.apache.sshd.common.signature.BuiltinSignatures;
import org.apache.sshd.common.util.buffer.Buffer;
import org.apache.sshd.core.CoreModuleProperties;
import org.jline.utils.Signals;

/** An SSH session with the daemon that owns a state directory. */
final class DaemonConnection {

    private static final Duration TIMEOUT = Duration.ofSeconds(10);
    private static final Duration RETRY_DELAY = Duration.ofMillis(100);
    private static final String USER = "local";

    /** 128 + SIGPIPE. */
    private static final int SIGPIPE_EXIT_STATUS = 141;

    private final Path stateDir;
    private final Supplier<Path> defaultStateDir;

    DaemonConnection(Path stateDir, Supplier<Path> defaultStateDir) {
        this.stateDir = stateDir;
        this.defaultStateDir = defaultStateDir;
    }

    /** Runs the interactive shell until the user exits. */
    int runShell(InputStream in, LocalTerminal terminal) {
        return session(in, Optional.of(terminal), session -> session.createShellChannel(pty(terminal), environment()));
    }

    /** Runs one command, with a PTY if a terminal is given. */
    int run(String command, InputStream in, Optional<LocalTerminal> terminal) {
        return session(
                in,
                terminal,
                session -> session.createExecChannel(
                        command, terminal.map(DaemonConnection::pty).orElse(null), environment()));
    }

    private interface ChannelOpener {
        PtyCapableChannelSession open(ClientSession session) throws IOException;
    }

    /** Runs a session, retrying while the daemon is still starting. */
    private int session(InputStream in, Optional<LocalTerminal> terminal, ChannelOpener opener) {
        while (true) {
            try {
                return runSession(in, terminal, opener);
            } catch (DaemonNotRunningException e) {
                if (!e.isStarting(defaultStateDir)) {
                    throw e;
                }
                LockSupport.parkNanos(RETRY_DELAY.toNanos());
            }
        }
    }

    private int runSession(InputStream in, Optional<LocalTerminal> terminal, ChannelOpener opener) {
        DaemonAddress daemon = DaemonAddress.read(stateDir);
        SshClient client = client(daemon);
        client.start();
        try (ClientSession session = connect(client, daemon)) {
            PtyCapableChannelSession channel = opener.open(session);
            channel.setUsePty(terminal.isPresent());
            channel.setIn(in);
            // Bypass System.out, because a PrintStream does not report broken pipes.
            channel.setOut(new FlushingOutputStream(
                    new FileOutputStream(FileDescriptor.out), DaemonConnection::exitOnBrokenPipe));
            channel.setErr(new FlushingOutputStream(
                    new FileOutputStream(FileDescriptor.err), DaemonConnection::exitOnBrokenPipe));
            terminal.ifPresent(LocalTerminal::enterRawMode);
            channel.open().verify(TIMEOUT);
            terminal.ifPresentOrElse(
                    it -> it.onResize(() -> resize(channel, it)),
                    () -> Signals.register("INT", () -> interrupt(channel)));
            channel.waitFor(EnumSet.of(ClientChannelEvent.CLOSED), 0L);
            return status(channel);
        } catch (IOException e) {
            throw ClientException.failed("the connection to skepd failed: " + e.getMessage(), e);
        } finally {
            // Close the client, because its selector thread would delay the JVM's exit.
            client.close(true);
        }
    }

    private ClientSession connect(SshClient client, DaemonAddress daemon) {
        try {
            ClientSession session =
                    client.connect(USER, daemon.address()).verify(TIMEOUT).getSession();
            session.auth().verify(TIMEOUT);
            return session;
        } catch (IOException e) {
            if (isConnectionRefused(e)) {
                throw new DaemonNotRunningException(stateDir, e);
            }
            throw ClientException.failed(
                    "cannot log in to the skepd for " + stateDir + " at " + daemon.address() + ": " + e.getMessage(),
                    e);
        }
    }

    private static boolean isConnectionRefused(Throwable e) {
        return e != null && (e instanceof ConnectException || isConnectionRefused(e.getCause()));
    }

    /** Configures only the algorithms that skepd prefers, because each additional one takes time to load. */
    private static SshClient client(DaemonAddress daemon) {
        SshClient client = new SshClient();
        client.setRandomFactory(new SingletonRandomFactory(JceRandomFactory.INSTANCE));
        client.setKeyExchangeFactories(List.of(ClientBuilder.DH2KEX.apply(BuiltinDHFactories.curve25519)));
        client.setSignatureFactories(List.of(BuiltinSignatures.ed25519));
        client.setCipherFactories(
                List.of(BuiltinCiphers.aes128gcm, BuiltinCiphers.aes256gcm, BuiltinCiphers.aes128ctr));
        client.setMacFactories(List.of(BuiltinMacs.hmacsha256etm, BuiltinMacs.hmacsha256));
        client.setCompressionFactories(List.of(BuiltinCompressions.none));
        client.setForwarderFactory(DefaultForwarderFactory.INSTANCE);
        client.setHostConfigEntryResolver(HostConfigEntryResolver.EMPTY);
        client.setClientIdentityLoader(ClientIdentityLoader.DEFAULT);
        client.setFilePasswordProvider(FilePasswordProvider.EMPTY);
        client.setUserAuthFactories(List.of(UserAuthPublicKeyFactory.INSTANCE));
        client.setKeyIdentityProvider(KeyIdentityProvider.wrapKeyPairs(daemon.clientKey()));
        client.setServerKeyVerifier((session, address, key) -> KeyUtils.compareKeys(key, daemon.hostKey()));
        client.setNioWorkers(1);
        // A login exchanges a dozen small packets, which must not wait for delayed ACKs.
        CoreModuleProperties.TCP_NODELAY.set(client, true);
        return client;
    }

    private static PtyChannelConfiguration pty(LocalTerminal terminal) {
        PtyChannelConfiguration pty = new PtyChannelConfiguration();
        LocalTerminal.Size size = terminal.size();
        pty.setPtyType(terminal.type());
        pty.setPtyColumns(size.columns());
        pty.setPtyLines(size.rows());
        return pty;
    }

    private static Map<String, String> environment() {
        ForwardedEnvironment environment = new ForwardedEnvironment(System.getenv());
        return environment.toSend();
    }

    /** Exits like a program that received SIGPIPE. */
    private static void exitOnBrokenPipe() {
        Runtime.getRuntime().halt(SIGPIPE_EXIT_STATUS);
    }

    private static void resize(PtyCapableChannelSession channel, LocalTerminal terminal) {
        LocalTerminal.Size size = terminal.size();
        try {
            channel.sendWindowChange(size.columns(), size.rows());
        } catch (IOException e) {
            // The session is closing, and the main thread reports the reason.
        }
    }

    /**
     * Forwards SIGINT to the command instead of exiting, so that the daemon can report the state of the interrupted
     * operation. A second SIGINT exits the client.
     */
    private static void interrupt(PtyCapableChannelSession channel) {
        Signals.registerDefault("INT");
        Buffer request = channel.getSession().createBuffer(SshConstants.SSH_MSG_CHANNEL_REQUEST);
        request.putUInt(channel.getRecipient());
        request.putString("signal");
        // The "want reply" field of the request (RFC 4254, section 6.9).
        request.putBoolean(false);
        request.putString("INT");
        try {
            channel.writePacket(request);
        } catch (IOException e) {
            // The session is closing, and the main thread reports the reason.
        }
    }

    private static int status(ClientChannel channel) {
        Integer status = channel.getExitStatus();
        if (status == null) {
            throw ClientException.failed("the connection to skepd was lost before the command finished", null);
        }
        return status;
    }
}
