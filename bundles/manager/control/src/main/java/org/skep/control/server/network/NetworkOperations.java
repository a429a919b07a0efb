package org.skep.control.server.network;

import java.util.Comparator;
import java.util.List;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.skep.api.ErrorCodes;
import org.skep.api.SkepException;
import org.skep.api.network.NetworkDriver;
import org.skep.api.network.PredefinedNetworks;
import org.skep.control.server.ControlMethods;
import org.skep.control.server.InUseCheck;
import org.skep.control.server.ManagerDriverRegistry;
import org.skep.control.server.ManagerStore;
import org.skep.control.server.MethodBindings;
import org.skep.control.support.ControlErrors;
import org.skep.control.support.ReferenceResolver;
import org.skep.protocol.Ids;
import org.skep.protocol.Names;
import org.skep.protocol.Network;
import org.skep.protocol.NetworkDescriptions;
import org.skep.protocol.NetworkSpec;
import org.skep.protocol.control.ControlGrpc;
import org.skep.protocol.control.NetworkList;
import org.skep.rpc.ProposedId;
import org.skep.rules.NetworkConflictCheck;
import org.skep.store.Kind;
import org.skep.store.Transaction;

/** Serves the Control API calls for networks. */
@Component(service = {NetworkOperations.class, ControlMethods.class})
public final class NetworkOperations implements ControlMethods {

    private final ManagerStore store;
    private final ManagerDriverRegistry drivers;

    @Activate
    public NetworkOperations(@Reference ManagerStore store, @Reference ManagerDriverRegistry drivers) {
        this.store = store;
        this.drivers = drivers;
    }

    @Override
    public void register(MethodBindings api) {
        api.addList(
                ControlGrpc.getListNetworksMethod(),
                call -> list(),
                part -> NetworkList.newBuilder().addAllNetworks(part).build());
        api.addUnary(ControlGrpc.getGetNetworkMethod(), call -> get(call.getReference()));
        api.addCreate(ControlGrpc.getCreateNetworkMethod(), this::create);
        api.addAction(ControlGrpc.getRemoveNetworkMethod(), call -> remove(call.getReference()));
    }

    public List<Network> list() {
        return store.view().networks().all().stream()
                .sorted(Comparator.comparing(Names::of))
                .toList();
    }

    public Network get(String reference) {
        return ReferenceResolver.resolve("network", reference, store.view().networks(), Names::of);
    }

    public Network create(NetworkSpec spec) {
        Network network = prepare(withDefaultDriver(spec)).toBuilder()
                .setId(ProposedId.orRandom())
                .build();
        store.update(tx -> {
            NetworkConflictCheck.checkAttachableCapacity(network, tx);
            add(tx, network);
            return null;
        });
        return store.localView().networks().get(network.getId()).orElse(network);
    }

    /** Validates a specification without reading the cluster state, and returns the network to store. */
    public Network prepare(NetworkSpec spec) {
        store.requireLeader(); // A follower must report NO_LEADER before any validation error.
        NetworkValidator.check(spec);
        if (spec.getAnnotations().getLabelsMap().containsKey(PredefinedNetworks.LABEL)) {
            throw SkepException.user(
                    "RESERVED_LABEL", "the label " + PredefinedNetworks.LABEL + " is reserved", "remove the label");
        }
        NetworkDriver driver = drivers.network(spec.getDriverConfig().getName());
        NetworkValidator.checkScope(spec, driver.spansSwarm());
        Network network = newNetwork(spec, driver.spansSwarm()).toBuilder()
                .setIsolation(drivers.isolation(
                        driver, spec.getDriverConfig().getOptionsMap().keySet()))
                .build();
        driver.validate(NetworkDescriptions.of(network));
        return network;
    }

    public static void add(Transaction tx, Network network) {
        if (tx.networks().named(Names.of(network)).isPresent()) {
            throw ControlErrors.nameConflict("network", Names.of(network));
        }
        NetworkConflictCheck.check(network, tx);
        tx.create(network);
    }

    /** A swarm-scoped network gets its addresses and driver state from the allocator. */
    private static Network newNetwork(NetworkSpec spec, boolean spansSwarm) {
        Network.Builder network =
                Network.newBuilder().setId(Ids.random()).setSpec(spec).setSpansSwarm(spansSwarm);
        return spansSwarm
                ? network.build()
                : network.setDriverState(spec.getDriverConfig())
                        .setIpam(spec.getIpam())
                        .build();
    }

    public void remove(String reference) {
        store.update(tx -> {
            Network network = ReferenceResolver.resolve("network", reference, tx.networks(), Names::of);
            if (network.getSpec().getAnnotations().getLabelsMap().containsKey(PredefinedNetworks.LABEL)) {
                throw SkepException.state(
                        ErrorCodes.PREDEFINED_NETWORK,
                        "network " + Names.of(network) + " is predefined and cannot be removed",
                        "");
            }
            checkUnused(tx, network);
            tx.delete(Kind.NETWORK, network.getId());
            return null;
        });
    }

    private static NetworkSpec withDefaultDriver(NetworkSpec spec) {
        NetworkSpec.Builder builder = spec.toBuilder();
        if (spec.getDriverConfig().getName().isEmpty()) {
            builder.getDriverConfigBuilder().setName(PredefinedNetworks.BRIDGE);
        }
        return builder.build();
    }

    private static void checkUnused(Transaction tx, Network network) {
        NetworkUsage usage = new NetworkUsage(network, tx);
        InUseCheck.check(
                "network", Names.of(network), usage.services(), usage.tasks(task -> !InUseCheck.isStopping(task)));
        InUseCheck.checkRollbackTargets("network", Names.of(network), tx, usage.candidates(), usage::isUsedBy);
        InUseCheck.check("network", Names.of(network), "container", usage.containers());
        InUseCheck.checkStoppingTasks("network", Names.of(network), usage.tasks(InUseCheck::isStopping));
    }
}
