package org.skep.node.lifecycle;

import java.util.Hashtable;
import java.util.Objects;
import java.util.function.Supplier;
import org.osgi.framework.Bundle;
import org.osgi.framework.BundleContext;
import org.osgi.framework.ServiceFactory;
import org.osgi.framework.ServiceRegistration;
import org.osgi.service.condition.Condition;
import org.skep.api.node.Roles;
import org.skep.api.node.SwarmMembership;
import org.skep.daemon.KnownManagers;
import org.skep.daemon.ManagerStart;
import org.skep.daemon.NodeAddresses;
import org.skep.daemon.NodeFacts;
import org.skep.daemon.RoleChangeError;

/**
 * Registers this node's membership and roles as OSGi services. Each role is an OSGi {@link Condition}: the role's
 * components start and stop synchronously when the condition is registered and unregistered. The registration order is:
 * known managers, session listener, addresses, membership, and then the manager, worker and leader conditions.
 */
public final class RoleConditions {

    private final BundleContext context;
    private final KnownManagers knownManagers;
    private final NodeFacts sessionListener;
    private final Supplier<ManagerStart> bootstrapMode;

    private ServiceRegistration<KnownManagers> knownManagersRegistration;
    private ServiceRegistration<NodeAddresses> addressesRegistration;
    private String dataPathAddress = "";
    private ServiceRegistration<NodeFacts> sessionListenerRegistration;
    private ServiceRegistration<SwarmMembership> membershipRegistration;
    private ServiceRegistration<?> bootstrapRegistration;
    private volatile ServiceRegistration<Condition> managerCondition;
    private ServiceRegistration<Condition> workerCondition;
    private ServiceRegistration<Condition> leaderCondition;
    private ServiceRegistration<RoleChangeError> errorRegistration;
    private Object currentLeadership;

    /** @param bootstrapMode supplies the Raft bootstrap mode, and is called again each time a manager component starts */
    public RoleConditions(
            BundleContext context,
            KnownManagers knownManagers,
            NodeFacts sessionListener,
            Supplier<ManagerStart> bootstrapMode) {
        this.context = context;
        this.knownManagers = knownManagers;
        this.sessionListener = sessionListener;
        this.bootstrapMode = bootstrapMode;
    }

    public synchronized void registerMembership(SwarmMembership identity, NodeAddresses nodeAddresses) {
        knownManagersRegistration = context.registerService(KnownManagers.class, knownManagers, null);
        sessionListenerRegistration = context.registerService(NodeFacts.class, sessionListener, null);
        addressesRegistration = register(nodeAddresses);
        membershipRegistration = context.registerService(SwarmMembership.class, identity, null);
    }

    public synchronized void updateAddresses(NodeAddresses nodeAddresses) {
        ServiceRegistration<NodeAddresses> before = addressesRegistration;
        addressesRegistration = register(nodeAddresses);
        unregister(before);
    }

    /** Returns whether the given address is the registered data path address, which carries overlay network traffic. */
    public synchronized boolean isDataPath(String address) {
        return dataPathAddress.equals(address);
    }

    private ServiceRegistration<NodeAddresses> register(NodeAddresses nodeAddresses) {
        dataPathAddress = nodeAddresses.dataPath();
        return context.registerService(NodeAddresses.class, nodeAddresses, null);
    }

    /** @param line empty if no error blocks a role change */
    public synchronized void setRoleChangeError(String line) {
        errorRegistration = unregister(errorRegistration);
        if (!line.isEmpty() && membershipRegistration != null) {
            errorRegistration = context.registerService(RoleChangeError.class, new RoleChangeError(line), null);
        }
    }

    public synchronized void activateManager() {
        if (managerCondition == null) {
            bootstrapRegistration =
                    context.registerService(ManagerStart.class.getName(), new BootstrapFactory(bootstrapMode), null);
            managerCondition = register(Roles.MANAGER);
        }
    }

    public boolean isManagerActive() {
        return managerCondition != null;
    }

    public synchronized void activateWorker() {
        workerCondition = workerCondition == null ? register(Roles.WORKER) : workerCondition;
    }

    /**
     * @param leadership identifies the current leadership; a different object restarts the leader components. Null if
     *     this node is not the leader.
     */
    public synchronized void setLeadership(Object leadership) {
        Object next = managerCondition == null ? null : leadership;
        if (Objects.equals(next, currentLeadership)) {
            return;
        }
        leaderCondition = unregister(leaderCondition);
        currentLeadership = next;
        if (next != null) {
            leaderCondition = register(Roles.LEADER);
        }
    }

    /** Stops the leader and manager components. The worker components keep running. */
    public synchronized void deactivateManager() {
        leaderCondition = unregister(leaderCondition);
        currentLeadership = null;
        managerCondition = unregister(managerCondition);
        bootstrapRegistration = unregister(bootstrapRegistration);
    }

    /** Stops the components of all roles. The membership stays registered until {@link #unregisterAll}. */
    public synchronized void deactivateRoles() {
        leaderCondition = unregister(leaderCondition);
        currentLeadership = null;
        workerCondition = unregister(workerCondition);
        deactivateManager();
    }

    public synchronized void unregisterAll() {
        deactivateRoles();
        errorRegistration = unregister(errorRegistration);
        membershipRegistration = unregister(membershipRegistration);
        addressesRegistration = unregister(addressesRegistration);
        sessionListenerRegistration = unregister(sessionListenerRegistration);
        knownManagersRegistration = unregister(knownManagersRegistration);
    }

    private ServiceRegistration<Condition> register(String id) {
        Hashtable<String, Object> properties = new Hashtable<>();
        properties.put(Condition.CONDITION_ID, id);
        return context.registerService(Condition.class, Condition.INSTANCE, properties);
    }

    private static <T> ServiceRegistration<T> unregister(ServiceRegistration<T> registration) {
        if (registration != null) {
            try {
                registration.unregister();
            } catch (IllegalStateException e) {
                // The framework has already unregistered the service while stopping.
            }
        }
        return null;
    }

    /**
     * Supplies the current bootstrap mode, so that a component that restarts after a bundle update does not initialize
     * the swarm again.
     */
    private record BootstrapFactory(Supplier<ManagerStart> current) implements ServiceFactory<ManagerStart> {
        @Override
        public ManagerStart getService(Bundle bundle, ServiceRegistration<ManagerStart> registration) {
            return current.get();
        }

        @Override
        public void ungetService(Bundle bundle, ServiceRegistration<ManagerStart> registration, ManagerStart service) {
            // Nothing to release: the service is an enum constant.
        }
    }
}
