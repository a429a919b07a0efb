package org.skep.control.server.node;

import java.time.Clock;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.osgi.service.component.ComponentContext;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ReferenceCardinality;
import org.osgi.service.component.annotations.ReferencePolicy;
import org.osgi.service.component.annotations.ReferencePolicyOption;
import org.skep.api.SkepException;
import org.skep.control.RoleObstacles;
import org.skep.control.server.ControlMethods;
import org.skep.control.server.ManagerStore;
import org.skep.control.server.MethodBindings;
import org.skep.control.server.validation.SpecLimits;
import org.skep.control.support.ControlErrors;
import org.skep.control.support.DynamicReference;
import org.skep.control.support.ReferenceResolver;
import org.skep.protocol.Names;
import org.skep.protocol.Node;
import org.skep.protocol.NodeRole;
import org.skep.protocol.NodeSpec;
import org.skep.protocol.NodeStatus;
import org.skep.protocol.control.ControlGrpc;
import org.skep.protocol.control.NodeList;
import org.skep.rules.RoleChangeValidator;
import org.skep.rules.placement.DrainPlan;
import org.skep.rules.volume.DrainRules;
import org.skep.store.Consensus;
import org.skep.store.ManagerContent;
import org.skep.store.View;

/** Serves the Control API calls for nodes. */
@Component(
        service = ControlMethods.class,
        reference =
                @Reference(
                        name = "contents",
                        service = ManagerContent.class,
                        cardinality = ReferenceCardinality.MULTIPLE,
                        policy = ReferencePolicy.DYNAMIC))
public final class NodeOperations implements ControlMethods {

    private static final String SELF = "self";

    private final ManagerStore store;
    private final Clock clock;
    private final Supplier<List<ManagerContent>> contents;
    private final DynamicReference<RoleObstacles> obstacles = new DynamicReference<>(() -> {});
    private final RoleChangeProgress progress =
            new RoleChangeProgress(id -> obstacles.get().flatMap(present -> present.of(id)));

    @Activate
    public NodeOperations(ComponentContext context, @Reference ManagerStore store) {
        this(store, Clock.systemUTC(), () -> locateContents(context));
    }

    public NodeOperations(ManagerStore store) {
        this(store, Clock.systemUTC(), List::of);
    }

    NodeOperations(ManagerStore store, Clock clock, Supplier<List<ManagerContent>> contents) {
        this.store = store;
        this.clock = clock;
        this.contents = contents;
    }

    /** Injecting these services would create a cycle, because they may use the Control API. */
    private static List<ManagerContent> locateContents(ComponentContext context) {
        Object[] services = context.locateServices("contents");
        return services == null
                ? List.of()
                : Arrays.stream(services).map(ManagerContent.class::cast).toList();
    }

    @Reference(
            cardinality = ReferenceCardinality.OPTIONAL,
            policy = ReferencePolicy.DYNAMIC,
            policyOption = ReferencePolicyOption.GREEDY)
    void bindObstacles(RoleObstacles service) {
        obstacles.bind(service);
    }

    void unbindObstacles(RoleObstacles service) {
        obstacles.unbind(service);
    }

    @Override
    public void register(MethodBindings api) {
        api.addUnary(ControlGrpc.getPlanDrainMethod(), call -> {
            View view = store.unfilteredView();
            Node node = findByNameOrId(view, call.getReference());
            return new DrainPlan(view, Optional.of(store.broker()), node, /* moveVolumes= */ true).withLeftData();
        });
        api.addList(
                ControlGrpc.getListNodesMethod(),
                call -> list(),
                part -> NodeList.newBuilder().addAllNodes(part).build());
        api.addUnary(ControlGrpc.getGetNodeMethod(), call -> get(call.getReference()));
        api.addUnary(
                ControlGrpc.getUpdateNodeMethod(),
                call -> update(call.getId(), call.getVersion().getIndex(), call.getSpec(), call.getForce()));
        api.addAction(ControlGrpc.getRemoveNodeMethod(), call -> remove(call.getReference(), call.getForce()));
    }

    public List<Node> list() {
        View view = store.view();
        ManagerStatusFiller statusFiller = new ManagerStatusFiller(consensus(), progress);
        return view.nodes().all().stream()
                .sorted(Comparator.<Node, String>comparing(Names::of).thenComparing(Node::getId))
                .map(statusFiller::fill)
                .toList();
    }

    public Node get(String reference) {
        View view = store.view();
        return withManagerStatus(onlyLiveNode(view, reference).orElseGet(() -> find(view, reference)));
    }

    /**
     * Returns the only node with this host name that is not down. A host that was restored or has rejoined leaves a
     * down node with the same host name behind.
     */
    private static Optional<Node> onlyLiveNode(View view, String hostname) {
        if (hostname.isEmpty()
                || hostname.equals(SELF)
                || view.nodes().get(hostname).isPresent()) {
            return Optional.empty();
        }
        List<Node> live = view.nodes().all().stream()
                .filter(node -> node.getDescription().getHostname().equals(hostname))
                .filter(node -> node.getStatus().getState() != NodeStatus.State.DOWN)
                .toList();
        return live.size() == 1 ? Optional.of(live.get(0)) : Optional.empty();
    }

    private Node withManagerStatus(Node node) {
        return new ManagerStatusFiller(consensus(), progress).fill(node);
    }

    private Optional<Consensus.Status> consensus() {
        return store.consensus().map(Consensus::status);
    }

    private Node find(View view, String reference) {
        if (reference.equals(SELF)) {
            return view.nodes().get(store.nodeId()).orElseThrow(() -> ControlErrors.notFound("node", SELF));
        }
        return findByNameOrId(view, reference);
    }

    public static Node findByNameOrId(View view, String reference) {
        List<Node> sameHostname = view.nodes().all().stream()
                .filter(node -> node.getDescription().getHostname().equals(reference))
                .toList();
        if (sameHostname.size() > 1 && view.nodes().get(reference).isEmpty()) {
            throw ReferenceResolver.ambiguous(
                    "node", reference, sameHostname.size(), "use the ID, which \"node ls\" shows");
        }
        return ReferenceResolver.resolve("node", reference, view.nodes(), Names::of);
    }

    public Node update(String id, long version, NodeSpec spec) {
        return update(id, version, spec, false);
    }

    Node update(String id, long version, NodeSpec spec, boolean force) {
        check(spec);
        Set<String> copyHolders = force ? Set.of() : checkCopies(id, spec);
        Optional<Consensus.Status> consensus = consensus();
        Node updated = store.update(tx -> {
            Node node = tx.nodes().get(id).orElseThrow(() -> ControlErrors.notFound("node", id));
            // A concurrent demotion may have counted on this node's copies.
            boolean holdersStay = copyHolders.stream()
                    .allMatch(holder -> tx.nodes()
                            .get(holder)
                            .filter(RoleChangeValidator::staysManager)
                            .isPresent());
            if (node.getMeta().getVersion().getIndex() != version || !holdersStay) {
                throw ControlErrors.outOfSequence("node", Names.of(node));
            }
            new RoleChangeValidator(tx, consensus).check(node, spec.getDesiredRole());
            boolean drained = spec.getAvailability() == NodeSpec.Availability.DRAIN;
            if (drained) {
                DrainRules.retry(tx, id);
            }
            Node changed = node.toBuilder()
                    .setSpec(spec.toBuilder()
                            .setForceDrain(drained && spec.getForceDrain())
                            .setKeepVolumes(drained && spec.getKeepVolumes()))
                    .build();
            tx.update(changed);
            return changed;
        });
        return withManagerStatus(store.localView().nodes().get(id).orElse(updated));
    }

    /** If the update is a demotion, runs the {@link LastCopyCheck} and returns its result. */
    private Set<String> checkCopies(String id, NodeSpec spec) {
        if (spec.getDesiredRole() != NodeRole.NODE_ROLE_WORKER) {
            return Set.of();
        }
        return store.localView()
                .nodes()
                .get(id)
                .filter(RoleChangeValidator::staysManager)
                .map(node -> new LastCopyCheck(store.view(), consensus(), contents.get()).check(node))
                .orElse(Set.of());
    }

    public void remove(String reference, boolean force) {
        NodeRemover remover = new NodeRemover(members(), clock.instant());
        store.update(tx -> {
            remover.remove(tx, find(tx, reference), force);
            return null;
        });
    }

    /** Returns the IDs of the Raft members, or only this node if Raft is not running. */
    private Set<String> members() {
        return consensus()
                .map(status ->
                        status.members().stream().map(Consensus.Member::nodeId).collect(Collectors.toSet()))
                .orElseGet(() -> Set.of(store.nodeId()));
    }

    private static void check(NodeSpec spec) {
        SpecLimits.checkSize("node", spec);
        SpecLimits.checkLabels("node", spec.getAnnotations().getLabelsMap());
        if (spec.getAvailability() == NodeSpec.Availability.UNRECOGNIZED) {
            throw SkepException.user("INVALID_AVAILABILITY", "unknown availability", "active, pause or drain");
        }
        if (spec.getDesiredRole() == NodeRole.UNRECOGNIZED) {
            throw SkepException.user("INVALID_ROLE", "unknown role", "worker or manager");
        }
        if (spec.getMembership() != NodeSpec.Membership.ACCEPTED) {
            throw SkepException.user("INVALID_ARGUMENT", "the membership of a node cannot be changed", "");
        }
    }
}
