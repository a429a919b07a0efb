package org.skep.overlay.check;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Hashtable;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.osgi.framework.BundleContext;
import org.osgi.framework.ServiceRegistration;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Deactivate;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ReferenceCardinality;
import org.osgi.service.component.annotations.ReferencePolicy;
import org.osgi.service.condition.Condition;
import org.skep.api.SkepException;
import org.skep.api.file.IoReasons;
import org.skep.api.network.HostNetworking;
import org.skep.api.node.NodeConfig;
import org.skep.api.runtime.NodeRuntime;
import org.skep.api.runtime.PublishedPort;
import org.skep.api.util.Threads;
import org.skep.overlay.host.HostSystem;
import org.skep.overlay.host.LinuxHostSystem;
import org.skep.overlay.wireguard.WireGuard;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Checks whether this host supports overlay networks, and registers the condition that enables the driver. Repeats the
 * check while a requirement is missing, unless only a restart can help: with another runtime, or without root.
 */
@Component(
        service = {HostNetworking.class, HostSupportCheck.class},
        immediate = true)
public final class HostSupportCheck implements HostNetworking {

    /** The ID of the condition that is registered while the host meets all requirements. */
    public static final String CONDITION_ID = "skep.overlay";

    private static final Logger LOG = LoggerFactory.getLogger(HostSupportCheck.class);
    private static final long RECHECK_SECONDS = 10;
    private static final long CLOSE_TIMEOUT_SECONDS = 5;

    private static final String WARNING_PREFIX = "overlay networks are unavailable on this host: ";
    private static final String LOOPBACK_ONLY = "the setting publish-addr limits the node to loopback";

    /**
     * The lock file that allows only one daemon per host to manage overlay networks. Two daemons would overwrite each
     * other's rules.
     */
    private static final Path LOCK_FILE = Path.of("/run/skep-overlay.lock");

    private final BundleContext context;
    private final HostSystem host;
    private final String daemonUser;

    /** VXLAN and the routing mesh always use all addresses of the host. */
    private final boolean loopbackOnly;

    private final ScheduledThreadPoolExecutor thread;

    /** Serializes checks, which share one test interface. */
    private final Object probeLock = new Object();

    private NodeRuntime runtime;
    private ServiceRegistration<Condition> registration;
    private FileChannel lock;
    private Future<?> recheck;
    private volatile OptionalInt vxlanPort = OptionalInt.empty();

    /** The unmet requirements. Also empty before the first check. */
    private volatile List<String> missingRequirements = List.of();

    private volatile List<String> driverWarnings = List.of();
    private volatile List<PublishedPort> conflictingPorts = List.of();

    @Activate
    public HostSupportCheck(BundleContext context, @Reference NodeConfig config) {
        this(
                context,
                new LinuxHostSystem(),
                System.getProperty("user.name"),
                config.publishAddress().isPresent(),
                Threads.scheduler("overlay-host-check"));
    }

    public HostSupportCheck(BundleContext context, HostSystem host, String daemonUser) {
        this(context, host, daemonUser, /* loopbackOnly= */ false, Threads.scheduler("overlay-host-check"));
    }

    HostSupportCheck(
            BundleContext context,
            HostSystem host,
            String daemonUser,
            boolean loopbackOnly,
            ScheduledThreadPoolExecutor thread) {
        this.thread = thread;
        this.context = context;
        this.host = host;
        this.daemonUser = daemonUser;
        this.loopbackOnly = loopbackOnly;
    }

    @Reference(cardinality = ReferenceCardinality.OPTIONAL, policy = ReferencePolicy.DYNAMIC)
    synchronized void setRuntime(NodeRuntime newRuntime) {
        runtime = newRuntime;
        if (isDocker() && loopbackOnly) {
            missingRequirements = List.of(LOOPBACK_ONLY);
        } else if (isDocker()) {
            // Check in the background, so that the daemon's start is not delayed.
            thread.execute(this::check);
        } else {
            missingRequirements = List.of("the node does not use the Docker runtime");
        }
    }

    synchronized void unsetRuntime(NodeRuntime oldRuntime) {
        if (runtime == oldRuntime) {
            runtime = null;
            missingRequirements = List.of();
            cancelRecheck();
            unregisterCondition();
            unlock();
        }
    }

    /** Returns the unmet requirements, including a requirement that was lost after the driver had started. */
    List<String> checkNow() {
        List<String> missing = missingRequirements();
        return missing.isEmpty() ? missingRequirements : missing;
    }

    boolean isLoopbackOnly() {
        return loopbackOnly;
    }

    synchronized boolean isDocker() {
        return runtime != null && runtime.name().equals("docker");
    }

    private void check() {
        if (isDocker()) {
            applyResult(missingRequirements());
        }
    }

    private synchronized void applyResult(List<String> unmet) {
        if (!isDocker()) {
            return;
        }
        List<String> missing = unmet;
        if (missing.isEmpty() && lock == null) {
            missing = lock();
        }
        if (!missing.equals(missingRequirements)) {
            missing.forEach(reason -> LOG.warn("{}{}", WARNING_PREFIX, reason));
            missingRequirements = missing;
        }
        cancelRecheck();
        if (!missing.isEmpty()) {
            unregisterCondition();
            if (daemonUser.equals("root")) {
                recheck = thread.schedule(this::check, RECHECK_SECONDS, TimeUnit.SECONDS);
            }
        } else if (registration == null) {
            registration = context.registerService(
                    Condition.class, Condition.INSTANCE, new Hashtable<>(Map.of(Condition.CONDITION_ID, CONDITION_ID)));
        }
    }

    private List<String> missingRequirements() {
        if (loopbackOnly) {
            return List.of(LOOPBACK_ONLY);
        }
        try {
            synchronized (probeLock) {
                return HostRequirements.findMissing(host, daemonUser, vxlanPort);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return List.of("the check was interrupted");
        } catch (SkepException e) {
            return List.of(e.getMessage());
        }
    }

    /** Acquires the lock file. Returns the reason for a failure, or an empty list on success. */
    private List<String> lock() {
        try {
            FileChannel file = FileChannel.open(LOCK_FILE, StandardOpenOption.CREATE, StandardOpenOption.WRITE);
            FileLock held = file.tryLock();
            if (held == null) {
                file.close();
                return List.of("another skepd on this host manages them");
            }
            lock = file;
            return List.of();
        } catch (IOException e) {
            return List.of(LOCK_FILE + ": " + IoReasons.of(e));
        }
    }

    /**
     * Checks whether a missing requirement caused a failure. If so, the driver is disabled until the requirement is
     * met.
     *
     * @param dataPort the swarm's VXLAN port
     * @return an error that names the missing requirement, or the original failure
     */
    public SkepException explain(SkepException failure, OptionalInt dataPort) {
        if (!failure.code().equals(HostSystem.COMMAND_FAILED)) {
            return failure;
        }
        vxlanPort = dataPort.isPresent() ? dataPort : vxlanPort;
        List<String> missing = missingRequirements();
        if (missing.isEmpty()) {
            return failure;
        }
        thread.execute(this::check);
        return SkepException.external(failure.code(), WARNING_PREFIX + missing.get(0), "", failure);
    }

    /** Records the driver's warnings, and the published ports that other programs use. */
    public void report(List<String> lines, List<PublishedPort> portsTaken) {
        driverWarnings = lines;
        conflictingPorts = portsTaken;
    }

    @Override
    public List<String> warnings() {
        Stream<String> hostWarnings =
                missingRequirements.isEmpty() && host.findProgram("conntrack").isEmpty()
                        ? Stream.of("connections to removed tasks hang until they time out: conntrack is missing")
                        : missingRequirements.stream().map(WARNING_PREFIX::concat);
        return Stream.concat(hostWarnings, driverWarnings.stream()).toList();
    }

    /** Returns the unmet requirements for overlay networks, or an empty string if all are met. */
    @Override
    public String obstacle() {
        return String.join(", ", missingRequirements);
    }

    @Override
    public List<PublishedPort> portsTaken() {
        return conflictingPorts;
    }

    @Override
    public boolean canEncrypt() throws InterruptedException {
        try {
            // The first check may still be running on that thread.
            return thread.submit(() -> hasCondition() && WireGuard.isSupported(host))
                    .get();
        } catch (ExecutionException e) {
            throw new IllegalStateException(e.getCause());
        }
    }

    private synchronized boolean hasCondition() {
        return registration != null;
    }

    private void cancelRecheck() {
        if (recheck != null) {
            recheck.cancel(false);
            recheck = null;
        }
    }

    private void unregisterCondition() {
        if (registration != null) {
            registration.unregister();
            registration = null;
        }
    }

    @Deactivate
    void close() throws InterruptedException {
        unsetRuntime(runtime);
        // Let a running check finish, so that the check deletes its test interface.
        thread.shutdown();
        thread.awaitTermination(CLOSE_TIMEOUT_SECONDS, TimeUnit.SECONDS);
    }

    private void unlock() {
        if (lock != null) {
            try {
                lock.close();
            } catch (IOException e) {
                LOG.debug("Cannot close {}", LOCK_FILE, e);
            }
            lock = null;
        }
    }
}
