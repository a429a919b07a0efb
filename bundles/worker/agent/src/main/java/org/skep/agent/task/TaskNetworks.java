package org.skep.agent.task;

import static org.skep.agent.task.TaskAttachments.PENDING;
import static org.skep.agent.task.TaskAttachments.release;
import static org.skep.agent.task.TaskAttachments.removeUser;
import static org.skep.agent.task.TaskAttachments.users;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BooleanSupplier;
import org.skep.agent.network.NetworkMapper;
import org.skep.agent.state.TaskRecord;
import org.skep.agent.support.DependencyUnavailableException;
import org.skep.agent.support.DriverRegistry;
import org.skep.api.SkepException;
import org.skep.api.network.HostNetworking;
import org.skep.api.network.NetworkDriver;
import org.skep.api.network.SwarmNetworks;
import org.skep.api.runtime.NodeRuntime;
import org.skep.api.util.KeyedLock;
import org.skep.protocol.Network;
import org.skep.protocol.NetworkAttachment;
import org.skep.protocol.Task;
import org.skep.protocol.worker.WorkerTask;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Attaches tasks to networks through drivers, with the same rules as {@link TaskAttachments}. Methods may block. */
final class TaskNetworks {

    private static final Logger LOG = LoggerFactory.getLogger(TaskNetworks.class);

    private final DriverRegistry drivers;
    private final SwarmNetworks networks;
    private final DriverCallTracker calls;
    private final BooleanSupplier awaitingDrivers;
    private final KeyedLock locks = new KeyedLock();
    private final Map<String, Set<String>> taskIdsByNetwork = new ConcurrentHashMap<>();

    TaskNetworks(
            DriverRegistry drivers, SwarmNetworks networks, DriverCallTracker calls, BooleanSupplier awaitingDrivers) {
        this.drivers = drivers;
        this.networks = networks;
        this.calls = calls;
        this.awaitingDrivers = awaitingDrivers;
    }

    void restore(WorkerTask record) {
        record.getNetworkNamesMap()
                .keySet()
                .forEach(network ->
                        users(taskIdsByNetwork, network).add(record.getTask().getId()));
    }

    void attach(TaskRecord record) throws InterruptedException {
        Task task = record.task();
        for (NetworkAttachment attachment : task.getNetworksList()) {
            Network network = attachment.getNetwork();
            if (network.getSpec().getIngress() && !canJoinIngress(network)) {
                // Publish the task's ingress ports as host ports instead.
                record.update(builder -> builder.setHostPorts(true));
                continue;
            }
            NetworkDriver driver = networkDriver(network);
            if (driver.spansSwarm() && !networks.now().networks().containsKey(network.getId())) {
                throw new DependencyUnavailableException("this host has no address on network "
                        + network.getSpec().getAnnotations().getName() + " yet");
            }
            try (DriverCallTracker.Scope call = beginCall(task, network, "set up");
                    KeyedLock.Handle lock = locks.lock(network.getId())) {
                users(taskIdsByNetwork, network.getId()).add(task.getId());
                if (!record.content().containsNetworkNames(network.getId())) {
                    record.update(builder -> builder.putNetworkNames(network.getId(), PENDING));
                }
                String name = DriverErrorMapper.call(
                        "network driver " + driverName(network),
                        "set up network " + network.getSpec().getAnnotations().getName(),
                        () -> driver.ensure(NetworkMapper.toDescription(network)));
                record.update(builder -> builder.putNetworkNames(network.getId(), name));
                if (record.content().getNameServersCount() == 0) {
                    List<String> servers = driver.nameServers(NetworkMapper.toDescription(network));
                    record.update(builder -> builder.addAllNameServers(servers));
                }
            }
        }
    }

    void detach(TaskRecord record) throws InterruptedException {
        Task task = record.task();
        for (NetworkAttachment attachment : task.getNetworksList()) {
            Network network = attachment.getNetwork();
            var driver = drivers.networkDriver(driverName(network));
            if (record.content().containsNetworkNames(network.getId()) && driver.isPresent()) {
                try (DriverCallTracker.Scope call = beginCall(task, network, "release");
                        KeyedLock.Handle lock = locks.lock(network.getId())) {
                    if (removeUser(taskIdsByNetwork, network.getId(), task)) {
                        release(() -> driver.get().release(NetworkMapper.toDescription(network)));
                    }
                }
                record.update(builder -> builder.removeNetworkNames(network.getId()));
            }
        }
    }

    private DriverCallTracker.Scope beginCall(Task task, Network network, String verb) {
        return calls.begin(
                task,
                "network driver " + driverName(network) + " to " + verb + " network "
                        + network.getSpec().getAnnotations().getName(),
                () -> drivers.networkDriver(driverName(network)));
    }

    /** Whether tasks on this host can have their own addresses on the ingress network. */
    private boolean canJoinIngress(Network ingress) {
        NodeRuntime runtime = drivers.runtime()
                .orElseThrow(() -> new DependencyUnavailableException(drivers.missingRuntimeMessage()));
        return runtime.driver().joinsNetworks()
                && (awaitingDrivers.getAsBoolean()
                        || drivers.hasSeenNetworkDriver(driverName(ingress))
                                && findOverlayObstacle().isEmpty());
    }

    /** Returns the reason why tasks on this host cannot join overlay networks, if there is one. */
    private Optional<String> findOverlayObstacle() {
        return drivers.hostNetworkingProviders().stream()
                .map(HostNetworking::obstacle)
                .filter(reason -> !reason.isEmpty())
                .findFirst();
    }

    /**
     * Calls each network driver to verify that a newly started task is connected correctly.
     *
     * @throws SkepException if a driver reports a problem
     */
    void verify(WorkerTask record) throws InterruptedException {
        List<String> names = record.getTask().getNetworksList().stream()
                .map(NetworkAttachment::getNetwork)
                .filter(network -> hasNetwork(record, network.getId()))
                .map(TaskNetworks::driverName)
                .distinct()
                .toList();
        for (String name : names) {
            try (DriverCallTracker.Scope call = calls.begin(
                    record.getTask(),
                    "network driver " + name + " to verify the task",
                    () -> drivers.networkDriver(name))) {
                Optional<NetworkDriver> driver = drivers.networkDriver(name);
                if (driver.isPresent()) {
                    driver.get().verify(TaskDescriptionMapper.of(record));
                }
            }
        }
    }

    /** Whether the task is attached to a network whose driver is not registered. Does not block. */
    boolean lacksNetworkDriver(WorkerTask record) {
        return record.getTask().getNetworksList().stream()
                .map(NetworkAttachment::getNetwork)
                .anyMatch(network -> hasNetwork(record, network.getId())
                        && drivers.networkDriver(driverName(network)).isEmpty());
    }

    /** Notifies the network drivers that the task was started or adopted. A driver error does not affect the task. */
    void notifyConnected(WorkerTask record) {
        for (NetworkAttachment attachment : record.getTask().getNetworksList()) {
            Network network = attachment.getNetwork();
            if (hasNetwork(record, network.getId())) {
                try {
                    drivers.networkDriver(driverName(network))
                            .ifPresent(driver -> driver.connected(
                                    NetworkMapper.toDescription(network),
                                    record.getTask().getId()));
                } catch (RuntimeException | LinkageError e) {
                    LOG.warn(
                            "task {} is running, but the driver of network {} could not be notified: {}",
                            record.getTask().getId(),
                            network.getSpec().getAnnotations().getName(),
                            e.toString());
                }
            }
        }
    }

    static boolean hasNetwork(WorkerTask record, String networkId) {
        return !record.getNetworkNamesOrDefault(networkId, PENDING).equals(PENDING);
    }

    private NetworkDriver networkDriver(Network network) {
        String missingDriverMessage = "no network driver " + driverName(network);
        return drivers.networkDriver(driverName(network)).orElseThrow(() -> {
            // If this host cannot use overlay networks, reject the task instead of waiting for the driver, because
            // another host may be able to run the task.
            Optional<String> reason = network.getSpansSwarm() && !awaitingDrivers.getAsBoolean()
                    ? findOverlayObstacle()
                    : Optional.empty();
            return reason.isPresent()
                    ? SkepException.resource(
                            "NETWORK_DRIVER_MISSING", missingDriverMessage + ": " + reason.get(), "", null)
                    : new DependencyUnavailableException(missingDriverMessage);
        });
    }

    static String driverName(Network network) {
        String name = network.getDriverState().getName();
        return name.isEmpty() ? network.getSpec().getDriverConfig().getName() : name;
    }
}
