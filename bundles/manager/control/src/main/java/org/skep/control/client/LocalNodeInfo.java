package org.skep.control.client;

import java.io.IOException;
import java.util.Optional;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ReferenceCardinality;
import org.osgi.service.component.annotations.ReferencePolicy;
import org.osgi.service.component.annotations.ReferencePolicyOption;
import org.skep.api.ErrorCodes;
import org.skep.api.SkepException;
import org.skep.api.command.StackScope;
import org.skep.api.file.IoReasons;
import org.skep.api.node.NodeConfig;
import org.skep.api.node.SwarmMembership;
import org.skep.control.SwarmLifecycle;
import org.skep.control.access.UserRules;
import org.skep.control.support.DynamicReference;
import org.skep.daemon.ManagerStart;
import org.skep.protocol.AccessFiles;
import org.skep.protocol.access.NodeAccess;
import org.skep.protocol.access.SwarmUser;

/** Provides this node's ID, role and local users to the Control API client. Only an unlocked manager forwards calls. */
@Component(service = LocalNodeInfo.class)
public final class LocalNodeInfo {

    private final DynamicReference<SwarmMembership> membership = new DynamicReference<>(() -> {});

    /** Present only while this node is an unlocked manager. */
    private final DynamicReference<ManagerStart> managerStart = new DynamicReference<>(() -> {});

    private final DynamicReference<SwarmLifecycle> swarm = new DynamicReference<>(() -> {});
    private volatile Optional<AccessFiles> accessFiles = Optional.empty();

    @Reference(
            cardinality = ReferenceCardinality.OPTIONAL,
            policy = ReferencePolicy.DYNAMIC,
            policyOption = ReferencePolicyOption.GREEDY)
    void bindMembership(SwarmMembership service) {
        membership.bind(service);
    }

    void unbindMembership(SwarmMembership service) {
        membership.unbind(service);
    }

    @Reference(
            cardinality = ReferenceCardinality.OPTIONAL,
            policy = ReferencePolicy.DYNAMIC,
            policyOption = ReferencePolicyOption.GREEDY)
    void bindManager(ManagerStart service) {
        managerStart.bind(service);
    }

    void unbindManager(ManagerStart service) {
        managerStart.unbind(service);
    }

    @Reference(
            cardinality = ReferenceCardinality.OPTIONAL,
            policy = ReferencePolicy.DYNAMIC,
            policyOption = ReferencePolicyOption.GREEDY)
    void bindSwarm(SwarmLifecycle service) {
        swarm.bind(service);
    }

    void unbindSwarm(SwarmLifecycle service) {
        swarm.unbind(service);
    }

    @Reference
    void bindConfig(NodeConfig config) {
        accessFiles = Optional.of(new AccessFiles(config.stateDir()));
    }

    boolean hasLocalUser(String name) {
        return name.equals(UserRules.LOCAL)
                || accessFiles.filter(present -> present.hasLocalUser(name)).isPresent();
    }

    String localUserId(String name) {
        return accessFiles
                .filter(any -> !name.equals(UserRules.LOCAL))
                .flatMap(files -> files.readLocalUser(name))
                .map(SwarmUser::getId)
                .orElse("");
    }

    /** Whether the swarm restricts operators, according to this node's copy of the access data. */
    boolean restrictsOperators() {
        return access().getRestrictOperators();
    }

    /** Returns a user's stacks, according to this node's copy of the access data. */
    StackScope scopeOf(String user) {
        return UserRules.scope(access().getAccess(), user);
    }

    private NodeAccess access() {
        try {
            return accessFiles.isPresent() ? accessFiles.get().readSwarm() : NodeAccess.getDefaultInstance();
        } catch (IOException e) {
            throw SkepException.resource(
                    "USERS_UNREADABLE", "cannot read " + accessFiles.get().swarmFile() + ": " + IoReasons.of(e), "", e);
        }
    }

    /** Returns the ID of this node. */
    String id() {
        return membership.get().orElseThrow(this::notManager).nodeId();
    }

    /** Returns {@code NOT_A_MANAGER} or {@code LOCKED} if this node cannot serve the Control API. */
    Optional<SkepException> unavailableReason() {
        return managerStart.get().isEmpty() ? Optional.of(notManager()) : Optional.empty();
    }

    private SkepException notManager() {
        if (swarm.get()
                .filter(node -> node.membership().state() == SwarmLifecycle.State.LOCKED)
                .isPresent()) {
            return SkepException.state(
                    ErrorCodes.LOCKED,
                    "the swarm is encrypted and needs to be unlocked before it can be used",
                    "use \"swarm unlock\"");
        }
        return SkepException.state(
                ErrorCodes.NOT_A_MANAGER,
                "this node is not a swarm manager",
                membership.get().isEmpty()
                        ? "use \"swarm init\" or \"swarm join\" to make it one"
                        : "run this on a manager, or promote this node" + knownManager());
    }

    private String knownManager() {
        return swarm.get()
                .flatMap(node -> node.membership().managers().stream().findFirst())
                .map(manager -> "; " + manager.host() + " is a manager")
                .orElse("");
    }
}
