package org.skep.launcher;

import java.io.IOException;
import java.io.PrintStream;
import java.net.Inet6Address;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.osgi.framework.Bundle;
import org.osgi.framework.BundleException;
import org.skep.api.node.NodeConfig;
import org.skep.api.runtime.NodeRuntime;
import org.skep.daemon.Daemon;
import org.skep.daemon.DaemonInstance;
import org.skep.daemon.DisabledBundles;
import org.skep.daemon.LogLevelControl;
import org.skep.daemon.MavenRepository;
import org.skep.daemon.RebootCommand;
import org.skep.daemon.SkepVersions;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** One run of the daemon, from locking the state directory to stopping the bundles. */
final class NodeDaemon implements Daemon {

    private static final Logger LOG = LoggerFactory.getLogger(NodeDaemon.class);

    /**
     * Service managers allow at least ten seconds for a stop. The remaining second is for flushing the log and exiting.
     */
    private static final Duration STOP_TIMEOUT = Duration.ofSeconds(9);

    private static final Duration LISTEN_TIMEOUT = Duration.ofSeconds(60);
    private static final Duration PLUGIN_TIMEOUT = Duration.ofSeconds(10);
    private static final Duration RUNTIME_TIMEOUT = Duration.ofSeconds(5);
    /**
     * How long a new version must keep running after the shell is up before the version is confirmed. During this time,
     * a manager may still fail to read its Raft log.
     */
    private static final Duration TRIAL_PERIOD = Duration.ofSeconds(10);

    private final NodeConfig config;
    private final Distribution distribution;
    private final LocalVersions versions;
    private final DaemonRestarter restarter;
    private final PrintStream out;
    private final PrintStream err;
    private volatile Optional<String> shellAddress = Optional.empty();
    private volatile boolean shellReady;
    private volatile boolean failed;

    NodeDaemon(
            NodeConfig config,
            Distribution distribution,
            LocalVersions versions,
            DaemonRestarter restarter,
            PrintStream out,
            PrintStream err) {
        this.config = config;
        this.distribution = distribution;
        this.versions = versions;
        this.restarter = restarter;
        this.out = out;
        this.err = err;
    }

    /**
     * Runs until the OSGi framework stops, and returns the exit status. On a signal, a shutdown hook stops the
     * framework.
     */
    int run(RebootCommand rebootCommand, MavenRepository repository) {
        StateDirectory state = StateDirectory.open(config.stateDir());
        Logging.start(state.directory("log"), config.logLevel());
        System.setOut(LoggingOutputStream.into(LoggerFactory.getLogger("stdout")));
        System.setErr(LoggingOutputStream.into(LoggerFactory.getLogger("stderr")));
        LOG.info(
                "skepd {} is starting, process {}, {}",
                config.version(),
                ProcessHandle.current().pid(),
                config);
        ProxyVariables.apply(System.getenv(), System.getProperties()).ifPresent(LOG::warn);
        try {
            versions.onStart();
            // The shell writes this file once it is listening. Delete the file of the previous run.
            Files.deleteIfExists(sshAddressFile());
            OsgiRuntime framework = OsgiRuntime.prepare(
                    distribution,
                    new BundleCache(state.directory("cache").resolve("osgi")),
                    state.path().resolve("bundles"));
            framework.register(NodeConfig.class, config);
            framework.register(RebootCommand.class, rebootCommand);
            framework.register(LogLevelControl.class, Logging::setLevel);
            framework.register(MavenRepository.class, repository);
            framework.register(Daemon.class, this);
            framework.register(
                    DaemonInstance.class, new DaemonInstance(UUID.randomUUID().toString()));
            CdsArchiveUpdater cdsUpdater = new CdsArchiveUpdater(distribution.home());
            Runtime.getRuntime()
                    .addShutdownHook(new Thread(
                            () -> {
                                cdsUpdater.close();
                                stop(framework);
                            },
                            "stop"));
            framework.start(disabledBundles());
            reportReady(framework);
            cdsUpdater.start();
            HeapGrowthMonitor.start();
            if (!framework.awaitStop(TRIAL_PERIOD.toMillis())) {
                confirmVersion();
                framework.awaitStop(0);
            }
            return 0;
        } catch (BundleException | IOException | RuntimeException e) {
            LOG.error("The daemon cannot start", e);
            throw StartException.failed("cannot start: " + firstLine(e) + " (see " + logFile() + ")", e);
        } catch (InterruptedException e) {
            return 1;
        }
    }

    private Set<String> disabledBundles() {
        return DisabledBundles.of(config).read().keySet();
    }

    private void reportReady(OsgiRuntime framework) throws InterruptedException {
        await(PLUGIN_TIMEOUT, () -> Optional.of(framework).filter(runtime -> !runtime.hasPendingPlugins()));
        for (Bundle bundle : framework.inactiveBundles()) {
            if (!disabledBundles().contains(String.valueOf(bundle.getSymbolicName()))) {
                LOG.warn("Bundle {} is not active", bundle.getSymbolicName());
            }
        }
        Optional<String> address = await(LISTEN_TIMEOUT, () -> shellAddress);
        if (address.isEmpty()) {
            fail("the shell did not start (see " + logFile() + "); inactive bundles: "
                    + framework.inactiveBundles().stream()
                            .map(Bundle::getSymbolicName)
                            .collect(Collectors.joining(", ")));
            return;
        }
        shellReady = true;
        framework.register(SkepVersions.class, versions);
        Optional<NodeRuntime> nodeRuntime =
                await(RUNTIME_TIMEOUT, () -> Optional.ofNullable(framework.service(NodeRuntime.class)));
        String message = "skepd " + config.version() + " ready: ssh " + address.get() + ", runtime "
                + nodeRuntime.map(NodeRuntime::name).orElse("not available yet") + ", state " + config.stateDir();
        LOG.info("{}", message);
        out.println(message);
    }

    private void confirmVersion() throws IOException {
        if (shellReady && !failed) {
            versions.confirmRunning();
        }
    }

    @Override
    public void onShellStarted(String address) {
        shellAddress = Optional.of(displayAddress(config.sshAddress(), address));
    }

    /**
     * Returns the SSH address for the ready message.
     *
     * @param local the address that the local client connects to, which is a specific address even if the shell listens
     *     on all addresses
     */
    static String displayAddress(InetSocketAddress configured, String local) {
        if (!configured.getAddress().isAnyLocalAddress()) {
            return local;
        }
        String host = configured.getAddress() instanceof Inet6Address ? "[::]" : "0.0.0.0";
        return host + local.substring(local.lastIndexOf(':'));
    }

    private static <T> Optional<T> await(Duration timeout, Supplier<Optional<T>> probe) throws InterruptedException {
        long deadline = System.nanoTime() + timeout.toNanos();
        Optional<T> result = probe.get();
        while (result.isEmpty() && System.nanoTime() < deadline) {
            TimeUnit.MILLISECONDS.sleep(20);
            result = probe.get();
        }
        return result;
    }

    private Path sshAddressFile() {
        return config.stateDir().resolve("ssh").resolve("address");
    }

    private Path logFile() {
        return config.stateDir().resolve("log").resolve("skepd.log");
    }

    /** Reports a fatal error, and exits with status 1. */
    @Override
    public void fail(String message) {
        failed = true;
        LOG.error("The daemon is stopping: {}", message);
        err.println("skepd: " + message);
        new Thread(() -> System.exit(1), "fail").start();
    }

    private void stop(OsgiRuntime framework) {
        LOG.info("skepd is stopping");
        try {
            if (framework.stop(STOP_TIMEOUT.toMillis())) {
                confirmVersion();
                LOG.info("skepd has stopped");
            } else {
                LOG.error("Some bundles did not stop in time; exiting anyway. Threads:\n{}", threadDump());
                Logging.stop();
                Runtime.getRuntime().halt(restarter.statusAfterTimeout());
            }
        } catch (BundleException | IOException | InterruptedException e) {
            LOG.error("Cannot stop cleanly", e);
        }
        Logging.stop();
    }

    private static String threadDump() {
        StringBuilder text = new StringBuilder();
        for (Map.Entry<Thread, StackTraceElement[]> thread :
                Thread.getAllStackTraces().entrySet()) {
            text.append(thread.getKey().getName()).append('\n');
            for (StackTraceElement frame : thread.getValue()) {
                text.append("    at ").append(frame).append('\n');
            }
        }
        return text.toString();
    }

    private static String firstLine(Throwable e) {
        return String.valueOf(e.getMessage()).lines().findFirst().orElse("");
    }
}
