package org.skep.control.server;

import java.time.Clock;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.skep.api.network.NetworkDriver;
import org.skep.api.node.SwarmMembership;
import org.skep.control.server.cluster.ClusterOperations;
import org.skep.control.server.cluster.ImageOperations;
import org.skep.control.server.cluster.PluginOperations;
import org.skep.control.server.cluster.RegistryOperations;
import org.skep.control.server.cluster.UpgradeOperations;
import org.skep.control.server.cluster.UserOperations;
import org.skep.control.server.content.write.ContentService;
import org.skep.control.server.endpoint.LocalControl;
import org.skep.control.server.exec.TaskAccessOperations;
import org.skep.control.server.network.NetworkOperations;
import org.skep.control.server.node.NodeOperations;
import org.skep.control.server.service.PlacementStrategyRegistry;
import org.skep.control.server.service.RebalanceOperations;
import org.skep.control.server.service.ServiceExtensions;
import org.skep.control.server.service.ServiceOperations;
import org.skep.control.server.service.ServiceWatches;
import org.skep.control.server.service.TaskOperations;
import org.skep.control.server.volume.VolumeOperations;
import org.skep.protocol.session.NodeRequestBroker;
import org.skep.store.Consensus;
import org.skep.store.Proposer;
import org.skep.store.Store;

/** Builds the {@link LocalControl} of one manager on a store that the test provides. */
public final class LocalControlFixture {

    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    private final ManagerStore access = new ManagerStore(TIMEOUT);
    private final Proposer proposer = entry -> null;
    private final ServiceWatches changes = new ServiceWatches(access);
    private final TaskAccessOperations taskAccess = new TaskAccessOperations(access, TIMEOUT);
    private final ManagerDriverRegistry drivers = new ManagerDriverRegistry();
    private final PluginOperations plugins = new PluginOperations(access);
    private final UpgradeOperations upgrades = new UpgradeOperations(access);
    private final RebalanceOperations rebalancing = new RebalanceOperations(access);
    private final NetworkOperations networks = new NetworkOperations(access, drivers);
    private final VolumeOperations volumes = new VolumeOperations(access, drivers);
    private final MethodDispatcher methods = new MethodDispatcher(access);
    private final LocalControl control =
            new LocalControl(methods, changes, plugins, upgrades, new ImageOperations(access), taskAccess, access);

    public LocalControlFixture(SwarmMembership membership, Store store, Consensus consensus) {
        this(membership, store, consensus, new ServiceExtensions(), Clock.systemUTC());
    }

    public LocalControlFixture(
            SwarmMembership membership, Store store, Consensus consensus, ServiceExtensions extensions, Clock clock) {
        access.bindMembership(membership);
        access.bindStore(store);
        access.bindConsensus(consensus);
        drivers.bindVolume(new ValidatingVolumeDriver(), Map.of("skep.driver", "local"));
        drivers.bindNetwork(
                new ValidatingNetworkDriver(), Map.of("skep.driver", "bridge", NetworkDriver.ISOLATED, "true"));
        changes.bindStore(store);
        PlacementStrategyRegistry strategies = new PlacementStrategyRegistry();
        List.of(
                        new ServiceOperations(access, strategies, drivers, extensions, clock),
                        new TaskOperations(access),
                        new NodeOperations(access),
                        networks,
                        volumes,
                        new ContentService(access, extensions),
                        plugins,
                        upgrades,
                        new RegistryOperations(access),
                        taskAccess,
                        new ClusterOperations(access),
                        rebalancing,
                        new UserOperations(access))
                .forEach(methods::bindProvider);
    }

    public LocalControl control() {
        return control;
    }

    public NetworkOperations networks() {
        return networks;
    }

    public VolumeOperations volumes() {
        return volumes;
    }

    public RebalanceOperations rebalancing() {
        return rebalancing;
    }

    public MethodDispatcher methods() {
        return methods;
    }

    public TaskAccessOperations taskAccess() {
        return taskAccess;
    }

    public ManagerStore store() {
        return access;
    }

    public ManagerDriverRegistry drivers() {
        return drivers;
    }

    /** Enables writes. */
    public void becomeLeader() {
        access.bindProposer(proposer);
    }

    /** Disables writes. */
    public void becomeFollower() {
        access.unbindProposer(proposer);
    }

    public void broker(NodeRequestBroker broker) {
        access.bindBroker(broker);
    }
}
