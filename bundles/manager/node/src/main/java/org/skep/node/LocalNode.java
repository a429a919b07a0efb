package org.skep.node;

import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.osgi.framework.BundleContext;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Deactivate;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ReferenceCardinality;
import org.osgi.service.component.annotations.ReferencePolicy;
import org.osgi.service.component.annotations.ReferencePolicyOption;
import org.skep.api.ErrorCodes;
import org.skep.api.SkepException;
import org.skep.api.network.HostNetworking;
import org.skep.api.node.Departure;
import org.skep.api.node.NodeConfig;
import org.skep.api.runtime.NodeRuntime;
import org.skep.backup.file.Backup;
import org.skep.control.SwarmLifecycle;
import org.skep.node.address.AddressResolver;
import org.skep.node.address.HostNetworkInfo;
import org.skep.node.address.ManagerPortCheck;
import org.skep.node.join.ManagerStarter;
import org.skep.node.join.SwarmJoiner;
import org.skep.node.join.SwarmLeaver;
import org.skep.node.lifecycle.LocalRoleController;
import org.skep.node.lifecycle.ManagerServices;
import org.skep.node.lifecycle.NodeLifecycle;
import org.skep.node.lifecycle.NodeTimeouts;
import org.skep.node.role.RoleTransitions;
import org.skep.node.split.ManagerStepDown;
import org.skep.node.split.SplitMonitor;
import org.skep.node.state.NodeState;
import org.skep.node.state.StateFiles;
import org.skep.pki.NodeKeys;
import org.skep.rpc.Connections;
import org.skep.store.Consensus;
import org.skep.store.Proposer;
import org.skep.store.Store;
import org.skep.store.StoredLog;

/**
 * Implements {@link SwarmLifecycle} for this node. It resumes the node's roles when the daemon starts, and initializes,
 * joins and leaves swarms.
 */
@Component(immediate = true)
public final class LocalNode implements SwarmLifecycle {

    private final AddressResolver addressResolver;
    private final NodeTimeouts timeouts;
    private final ManagerServices services = new ManagerServices();
    private final LocalRoleController roleController;
    private final NodeLifecycle lifecycle;
    private final SwarmJoiner joiner;
    private final SwarmLeaver leaver;
    private final NodeStatusReporter reporter;

    private final SplitMonitor splitMonitor;
    private volatile NodeRuntime runtime;

    @Reference(
            cardinality = ReferenceCardinality.OPTIONAL,
            policy = ReferencePolicy.DYNAMIC,
            policyOption = ReferencePolicyOption.GREEDY)
    volatile Connections connections;

    @Reference(
            cardinality = ReferenceCardinality.OPTIONAL,
            policy = ReferencePolicy.DYNAMIC,
            policyOption = ReferencePolicyOption.GREEDY)
    volatile StoredLog storedLog;

    @Reference(cardinality = ReferenceCardinality.MULTIPLE, policy = ReferencePolicy.DYNAMIC)
    volatile List<Departure> leaveHooks = List.of();

    @Reference(cardinality = ReferenceCardinality.MULTIPLE, policy = ReferencePolicy.DYNAMIC)
    volatile List<HostNetworking> networking = List.of();

    @Activate
    public LocalNode(BundleContext context, @Reference NodeConfig config, @Reference NodeKeys keys) {
        this(context, config, keys, HostNetworkInfo.local(), ManagerPortCheck::probe, NodeTimeouts.DEFAULT);
    }

    LocalNode(
            BundleContext context,
            NodeConfig config,
            NodeKeys keys,
            HostNetworkInfo host,
            ManagerPortCheck ports,
            NodeTimeouts timeouts) {
        this.timeouts = timeouts;
        NodeState state = new NodeState(new StateFiles(config.stateDir()));
        addressResolver = new AddressResolver(host, config.publishAddress());
        roleController = new LocalRoleController(timeouts.retryDelay(), this::onSessionUpdate);
        lifecycle = new NodeLifecycle(
                context, state, keys, addressResolver, services, roleController, timeouts.addressPollInterval());
        ManagerStarter starter = new ManagerStarter(context, lifecycle.conditions(), services, timeouts.leadership());
        joiner = new SwarmJoiner(
                lifecycle, addressResolver, ports, starter, services, roleController, config.hostname(), timeouts);
        leaver = new SwarmLeaver(context, lifecycle, services, roleController, timeouts);
        reporter = new NodeStatusReporter(config, lifecycle, roleController, services);
        ManagerStepDown stepDown = new ManagerStepDown(config, lifecycle, services, () -> connections, () -> storedLog);
        splitMonitor = new SplitMonitor(config.hostname(), lifecycle, services, stepDown, () -> connections);
        roleController.start(new RoleTransitions(lifecycle, addressResolver, ports, stepDown));
        splitMonitor.start(context);
        lifecycle.resume();
    }

    private void onSessionUpdate() {
        services.signal();
        splitMonitor.recheck();
    }

    @Deactivate
    void close() throws InterruptedException {
        services.close();
        splitMonitor.close();
        roleController.close();
        lifecycle.close();
    }

    @Reference(
            cardinality = ReferenceCardinality.OPTIONAL,
            policy = ReferencePolicy.DYNAMIC,
            policyOption = ReferencePolicyOption.GREEDY)
    void bindStore(Store service) {
        services.set(service);
    }

    void unbindStore(Store service) {
        services.unset(service);
    }

    @Reference(
            cardinality = ReferenceCardinality.OPTIONAL,
            policy = ReferencePolicy.DYNAMIC,
            policyOption = ReferencePolicyOption.GREEDY)
    void bindConsensus(Consensus service) {
        services.set(service);
    }

    void unbindConsensus(Consensus service) {
        services.unset(service);
    }

    @Reference(
            cardinality = ReferenceCardinality.OPTIONAL,
            policy = ReferencePolicy.DYNAMIC,
            policyOption = ReferencePolicyOption.GREEDY)
    void bindProposer(Proposer service) {
        services.set(service);
        lifecycle.syncLeadership();
    }

    void unbindProposer(Proposer service) {
        services.unset(service);
        lifecycle.syncLeadership();
    }

    @Reference(
            cardinality = ReferenceCardinality.OPTIONAL,
            policy = ReferencePolicy.DYNAMIC,
            policyOption = ReferencePolicyOption.GREEDY)
    void bindRuntime(NodeRuntime service) {
        runtime = service;
    }

    void unbindRuntime(NodeRuntime service) {
        if (runtime == service) {
            runtime = null;
        }
    }

    @Override
    public String init(Creation initOptions) throws InterruptedException {
        return joiner.init(withDefaultEncryption(initOptions));
    }

    /** The first host decides. A later host that cannot encrypt does not change the setting. */
    private Creation withDefaultEncryption(Creation options) throws InterruptedException {
        for (HostNetworking host : networking) {
            if (!options.spec().hasEncryptIngress() && host.canEncrypt()) {
                return new Creation(
                        options.addresses(),
                        options.availability(),
                        options.spec().toBuilder().setEncryptIngress(true).build(),
                        options.addressPools(),
                        options.subnetSize(),
                        options.dataPathPort());
            }
        }
        return options;
    }

    @Override
    public String restore(Backup backup, Addresses requestedAddresses) throws InterruptedException {
        return joiner.restore(backup, requestedAddresses);
    }

    @Override
    public Joined join(Admission joinOptions) throws InterruptedException {
        return joiner.join(joinOptions);
    }

    @Override
    public String forceNewCluster(Addresses requestedAddresses, boolean replace) throws InterruptedException {
        splitMonitor.requireNoRunningOriginal();
        String nodeId;
        // Pause role changes first: a role change may hold the membership lock while it waits for managers that will
        // never return.
        roleController.pause();
        try {
            lifecycle.membershipLock().lockInterruptibly();
            try {
                nodeId = lifecycle.forceNewCluster(requestedAddresses, replace);
            } finally {
                lifecycle.membershipLock().unlock();
            }
        } finally {
            roleController.resume();
        }
        if (!services.await(
                lifecycle::isForceNewClusterDone,
                System.nanoTime() + timeouts.leadership().toNanos())) {
            throw SkepException.state(
                    ErrorCodes.NO_LEADER,
                    "timed out waiting for this node to become the only manager",
                    "the node keeps trying; see the daemon log");
        }
        return nodeId;
    }

    @Override
    public void unlock(String key) throws InterruptedException {
        lifecycle.unlock(key);
    }

    @Override
    public Optional<Path> leave(boolean force) throws InterruptedException {
        return leaver.leave(force, new SwarmLeaver.CleanupTargets(leaveHooks, runtime));
    }

    @Override
    public Status status() {
        return reporter.report(runtime);
    }

    @Override
    public Status membership() {
        NodeRuntime currentRuntime = runtime;
        // Unlike status(), this method does not query the runtime for its version.
        return reporter.report(
                currentRuntime == null ? "" : currentRuntime.name(), /* runtimeVersion= */ "", /* runtimeError= */ "");
    }
}
