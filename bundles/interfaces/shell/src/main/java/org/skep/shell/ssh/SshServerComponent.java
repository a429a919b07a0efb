package org.skep.shell.ssh;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.apache.sshd.common.keyprovider.KeyPairProvider;
import org.apache.sshd.server.SshServer;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Deactivate;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ReferenceCardinality;
import org.osgi.service.component.annotations.ReferencePolicy;
import org.osgi.service.condition.Condition;
import org.skep.access.audit.Audit;
import org.skep.access.keys.KeyFiles;
import org.skep.access.users.FileUsers;
import org.skep.access.users.NodeUsers;
import org.skep.api.file.DurableFile;
import org.skep.api.file.IoReasons;
import org.skep.api.node.NodeConfig;
import org.skep.api.node.Roles;
import org.skep.api.util.Threads;
import org.skep.daemon.Daemon;
import org.skep.http.HttpServer;
import org.skep.shell.run.Shell;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Runs the shell's SSH server. It uses public key authentication, and offers no access to the files of the host. */
@Component(
        service = {},
        immediate = true)
public final class SshServerComponent {

    private static final Logger LOG = LoggerFactory.getLogger(SshServerComponent.class);
    private static final Duration STOP_TIMEOUT = Duration.ofSeconds(2);

    private static final long RETRY_SECONDS = 5;

    private final Path addressFile;
    private final SshServer server;
    private final Set<SshChannelCommand> runningCommands = ConcurrentHashMap.newKeySet();
    private final ScheduledExecutorService retries = Threads.scheduler("ssh-address");
    private volatile boolean addressFileWritten;

    @Reference(cardinality = ReferenceCardinality.OPTIONAL, policy = ReferencePolicy.DYNAMIC)
    volatile HttpServer http;

    @Reference(
            target = "(osgi.condition.id=" + Roles.MANAGER + ")",
            cardinality = ReferenceCardinality.OPTIONAL,
            policy = ReferencePolicy.DYNAMIC)
    volatile Condition manager;

    @Activate
    public SshServerComponent(
            @Reference NodeConfig config,
            @Reference Daemon daemon,
            @Reference Shell shell,
            @Reference NodeUsers users,
            @Reference Audit audit) {
        Path directory = config.stateDir().resolve("ssh");
        addressFile = directory.resolve("address");
        InetSocketAddress address = config.sshAddress();
        server = SshServerFactory.create(address);
        try {
            Files.createDirectories(directory);
            KeyPair hostKey = KeyFiles.loadOrCreate(directory.resolve("host_key"), "skep@" + config.hostname());
            KeyPair clientKey = KeyFiles.loadOrCreate(directory.resolve("client_key"), FileUsers.LOCAL);
            server.setKeyPairProvider(KeyPairProvider.wrap(hostKey));
            SshAuthenticator authenticator = new SshAuthenticator(users, clientKey.getPublic(), audit);
            server.setPublickeyAuthenticator(authenticator);
            server.addSessionListener(authenticator);
        } catch (IOException | GeneralSecurityException e) {
            LOG.error("cannot prepare the SSH server", e);
            daemon.fail("cannot read or create the SSH keys in " + directory + ": " + IoReasons.of(e));
            return;
        }
        Path history = config.stateDir().resolve("history");
        RemoteClientHandler remoteClients = new RemoteClientHandler(shell, audit, () -> manager != null);
        Function<Optional<String>, SshChannelCommand> commandFactory = line -> {
            SshChannelCommand command = new SshChannelCommand(
                    shell,
                    users,
                    audit,
                    history,
                    line,
                    () -> Optional.ofNullable(http),
                    remoteClients,
                    runningCommands::remove);
            runningCommands.add(command);
            return command;
        };
        server.setShellFactory(channel -> commandFactory.apply(Optional.empty()));
        server.setCommandFactory((channel, line) -> commandFactory.apply(Optional.of(line)));
        try {
            server.start();
            String localAddress = localAddress(address);
            writeAddressFile(localAddress)
                    .ifPresent(reason -> LOG.warn("cannot write {} yet: {}", addressFile, reason));
            daemon.onShellStarted(localAddress);
            LOG.info("the shell listens on {}:{}", address.getHostString(), server.getPort());
        } catch (RuntimeException e) {
            LOG.error("cannot start the SSH server", e);
            daemon.fail("cannot start the SSH server: " + rootCauseMessage(e));
        } catch (IOException e) {
            LOG.debug("cannot start the SSH server", e);
            daemon.fail("cannot listen on " + address.getHostString() + ":" + address.getPort() + ": "
                    + rootCauseMessage(e) + " (choose another address with --ssh-addr)");
        }
    }

    private String localAddress(InetSocketAddress address) {
        String host = address.getHostString();
        if (address.getAddress() != null && address.getAddress().isAnyLocalAddress()) {
            host = "127.0.0.1";
        }
        return (host.contains(":") ? "[" + host + "]" : host) + ":" + server.getPort();
    }

    /**
     * Writes the server's address to a file for local clients. The file is optional, because {@code skep} normally uses
     * the Unix socket. Tries again after a failure, because the daemon can start on a full disk.
     *
     * @return the reason for a failure
     */
    private Optional<String> writeAddressFile(String address) {
        try {
            DurableFile.write(addressFile, (address + "\n").getBytes(StandardCharsets.UTF_8));
            addressFileWritten = true;
            return Optional.empty();
        } catch (IOException e) {
            if (!retries.isShutdown()) {
                retries.schedule(() -> writeAddressFile(address), RETRY_SECONDS, TimeUnit.SECONDS);
            }
            return Optional.of(IoReasons.of(e));
        }
    }

    private void deleteAddressFile() {
        try {
            Files.deleteIfExists(addressFile);
        } catch (IOException e) {
            LOG.warn("cannot delete {}: {}", addressFile, IoReasons.of(e));
        }
    }

    private static String rootCauseMessage(Throwable e) {
        Throwable cause = e;
        while (cause.getCause() != null) {
            cause = cause.getCause();
        }
        return cause.getMessage() == null ? cause.toString() : cause.getMessage();
    }

    @Deactivate
    void close() {
        retries.shutdownNow();
        if (addressFileWritten) {
            deleteAddressFile();
        }
        // Copy the set first, because a command removes itself shortly before its thread ends.
        List<SshChannelCommand> commands = List.copyOf(runningCommands);
        try {
            awaitEnd(commands.stream().filter(SshChannelCommand::endPrompt).toList());
            server.stop(true);
            awaitEnd(commands);
        } catch (IOException e) {
            LOG.warn("the SSH server did not stop cleanly: {}", e.toString());
        }
    }

    private static void awaitEnd(List<SshChannelCommand> commands) {
        long deadline = System.nanoTime() + STOP_TIMEOUT.toNanos();
        try {
            for (SshChannelCommand command : commands) {
                command.awaitEnd(Duration.ofNanos(Math.max(1_000_000, deadline - System.nanoTime())));
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
