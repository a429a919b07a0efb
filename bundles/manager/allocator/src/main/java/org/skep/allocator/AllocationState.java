package org.skep.allocator;

import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.skep.protocol.Endpoint.VirtualIP;
import org.skep.protocol.LogPosition;
import org.skep.protocol.Network;
import org.skep.protocol.NetworkAttachment;
import org.skep.protocol.NetworkAttachmentConfig;
import org.skep.protocol.Node;
import org.skep.protocol.Service;
import org.skep.protocol.Task;
import org.skep.protocol.TaskState;
import org.skep.rules.ConstraintRejection;
import org.skep.store.Change;
import org.skep.store.View;

/** The allocated addresses and ports, as recorded in the store. All updates are idempotent. */
final class AllocationState {

    private final Map<String, NetworkAddresses> networks = new HashMap<>();
    private final Map<String, Map<String, Set<String>>> tasksByNodeAndNetwork = new HashMap<>();
    private final Map<String, Map<String, List<String>>> staticAddressesByNetworkAndService = new HashMap<>();
    private final Map<String, List<String>> hostAddressesByNode = new HashMap<>();
    private final PortAllocator ports = new PortAllocator();
    private final Map<String, String> attachableNetworkDrivers = new HashMap<>();
    private Optional<String> ingressNetworkId = Optional.empty();

    static AllocationState of(View view) {
        AllocationState state = new AllocationState();
        view.networks().all().forEach(state::add);
        view.nodes().all().forEach(state::add);
        view.services().all().forEach(state::add);
        Map<NetworkAddresses, TaskAddresses> newestTaskByNetwork = new HashMap<>();
        for (Task task : view.tasks().all()) {
            state.add(task);
            state.addresses(task)
                    .forEach(taskAddresses ->
                            newestTaskByNetwork.merge(taskAddresses.network(), taskAddresses, TaskAddresses::newer));
        }
        // Continue allocation after the address of each network's newest task, so that recently released addresses are
        // not reused at once.
        newestTaskByNetwork.forEach((network, taskAddresses) ->
                network.continueAfter(taskAddresses.attachment().getAddressesList()));
        return state;
    }

    /**
     * Updates the allocations after a change to a network, node, service or task.
     *
     * @param current the current state of the store, which may be newer than the change
     * @return whether resources may have been released
     */
    boolean apply(Change change, View current) {
        String id = change.id();
        switch (change.kind()) {
            case NETWORK -> {
                if (change.deleted()) {
                    remove((Network) change.before());
                }
                current.networks().get(id).ifPresent(this::add);
            }
            case NODE -> {
                Optional.ofNullable((Node) change.before()).ifPresent(this::remove);
                current.nodes().get(id).ifPresentOrElse(this::add, () -> releaseHostAddresses(id));
            }
            case SERVICE -> {
                Optional.ofNullable((Service) change.before()).ifPresent(this::remove);
                current.services().get(id).ifPresent(this::add);
            }
            case TASK -> {
                Task before = (Task) change.before();
                if (hasSameAllocations(before, (Task) change.after())) {
                    return false;
                }
                Optional.ofNullable(before).ifPresent(this::remove);
                current.tasks().get(id).ifPresent(this::add);
            }
            default -> {}
        }
        return true;
    }

    private static boolean hasSameAllocations(Task before, Task after) {
        if (before == null || after == null) {
            return (before == null ? after : before).getNetworksCount() == 0;
        }
        return hasEnded(before) == hasEnded(after)
                && isStopping(before) == isStopping(after)
                && isOnNode(before) == isOnNode(after)
                && before.getNetworksList().equals(after.getNetworksList());
    }

    PortAllocator ports() {
        return ports;
    }

    /** Returns the ID of the ingress network, if it is allocated. */
    Optional<String> ingressNetworkId() {
        return ingressNetworkId;
    }

    /** Returns the driver name of each attachable network, by network ID. */
    Map<String, String> attachableNetworkDrivers() {
        return attachableNetworkDrivers;
    }

    /**
     * Returns the network's address allocator. Empty if the network has no subnet yet, or if each node assigns the
     * network's addresses locally.
     */
    Optional<NetworkAddresses> network(String id) {
        return Optional.ofNullable(networks.get(id));
    }

    void add(Network network) {
        if (NetworkAllocator.hasAllocatedSubnet(network) && !networks.containsKey(network.getId())) {
            NetworkAddresses addresses = new NetworkAddresses(network);
            networks.put(network.getId(), addresses);
            staticAddressesByNetworkAndService
                    .getOrDefault(network.getId(), Map.of())
                    .forEach(addresses::reserveStatic);
            hostAddressesByNode.forEach(addresses::reserveStatic);
            if (network.getSpec().getIngress()) {
                ingressNetworkId = Optional.of(network.getId());
            }
            if (network.getSpec().getAttachable()) {
                attachableNetworkDrivers.put(
                        network.getId(), network.getDriverState().getName());
            }
        }
    }

    void remove(Network network) {
        networks.remove(network.getId());
        attachableNetworkDrivers.remove(network.getId());
        ingressNetworkId = ingressNetworkId.filter(id -> !id.equals(network.getId()));
    }

    /** Since Engine 28.2, a host cannot reach a machine that has the address of one of the host's containers. */
    private void reserveHostAddresses(Node node) {
        List<String> current = List.of(
                node.getStatus().getAddr(),
                node.getDescription().getNetworking().getDataAddress());
        if (!current.equals(hostAddressesByNode.get(node.getId()))) {
            releaseHostAddresses(node.getId());
            hostAddressesByNode.put(node.getId(), current);
            networks.values().forEach(network -> network.reserveStatic(node.getId(), current));
        }
    }

    private void releaseHostAddresses(String nodeId) {
        Optional.ofNullable(hostAddressesByNode.remove(nodeId))
                .ifPresent(addresses -> networks.values().forEach(network -> network.releaseStatic(nodeId, addresses)));
    }

    void add(Node node) {
        reserveHostAddresses(node);
        for (NetworkAttachment attachment : node.getAttachmentsList()) {
            network(attachment.getNetwork().getId()).ifPresent(network -> network.addNode(node.getId(), attachment));
        }
    }

    void remove(Node node) {
        for (NetworkAttachment attachment : node.getAttachmentsList()) {
            network(attachment.getNetwork().getId()).ifPresent(network -> network.removeNode(node.getId(), attachment));
        }
    }

    void add(Service service) {
        for (VirtualIP vip : service.getEndpoint().getVirtualIpsList()) {
            network(vip.getNetworkId()).ifPresent(network -> network.claim(service.getId(), List.of(vip.getAddr())));
        }
        for (NetworkAttachmentConfig config : attachmentsWithStaticAddresses(service)) {
            staticAddressesByNetworkAndService
                    .computeIfAbsent(config.getTarget(), any -> new HashMap<>())
                    .put(service.getId(), config.getAddressesList());
            network(config.getTarget())
                    .ifPresent(network -> network.reserveStatic(service.getId(), config.getAddressesList()));
        }
        ports.add(service);
    }

    private static List<NetworkAttachmentConfig> attachmentsWithStaticAddresses(Service service) {
        return service.getSpec().getTask().getNetworksList().stream()
                .filter(config -> config.getAddressesCount() > 0)
                .toList();
    }

    void remove(Service service) {
        for (VirtualIP vip : service.getEndpoint().getVirtualIpsList()) {
            network(vip.getNetworkId()).ifPresent(network -> network.release(service.getId(), List.of(vip.getAddr())));
        }
        for (NetworkAttachmentConfig config : attachmentsWithStaticAddresses(service)) {
            staticAddressesByNetworkAndService.computeIfPresent(config.getTarget(), (any, byService) -> {
                byService.remove(service.getId());
                return byService.isEmpty() ? null : byService;
            });
            network(config.getTarget())
                    .ifPresent(network -> network.releaseStatic(service.getId(), config.getAddressesList()));
        }
        ports.remove(service);
    }

    void add(Task task) {
        if (hasEnded(task)) {
            return;
        }
        boolean isOnNode = isOnNode(task);
        addresses(task)
                .forEach(taskAddresses -> taskAddresses
                        .network()
                        .addTask(task.getId(), taskAddresses.attachment().getAddressesList(), isOnNode));
        if (isOnNode) {
            for (String network : swarmNetworkIds(task)) {
                tasksByNodeAndNetwork
                        .computeIfAbsent(task.getNodeId(), node -> new HashMap<>())
                        .computeIfAbsent(network, any -> new HashSet<>())
                        .add(task.getId());
            }
        }
    }

    void remove(Task task) {
        addresses(task)
                .forEach(taskAddresses -> taskAddresses
                        .network()
                        .release(task.getId(), taskAddresses.attachment().getAddressesList()));
        for (String network : swarmNetworkIds(task)) {
            tasksByNodeAndNetwork.computeIfPresent(task.getNodeId(), (node, byNetwork) -> {
                byNetwork.computeIfPresent(network, (any, tasks) -> {
                    tasks.remove(task.getId());
                    return tasks.isEmpty() ? null : tasks;
                });
                return byNetwork.isEmpty() ? null : byNetwork;
            });
        }
    }

    /** Returns the IDs of the networks that the node's tasks use. */
    Set<String> networksUsedBy(String nodeId) {
        return tasksByNodeAndNetwork.getOrDefault(nodeId, Map.of()).keySet();
    }

    private static List<String> swarmNetworkIds(Task task) {
        return task.getNetworksList().stream()
                .map(NetworkAttachment::getNetwork)
                .filter(Network::getSpansSwarm)
                .map(Network::getId)
                .toList();
    }

    private record TaskAddresses(NetworkAddresses network, NetworkAttachment attachment, LogPosition created) {

        TaskAddresses newer(TaskAddresses other) {
            return created.isBefore(other.created) ? other : this;
        }
    }

    private Stream<TaskAddresses> addresses(Task task) {
        return task.getNetworksList().stream()
                .filter(attachment -> attachment.getAddressesCount() > 0)
                .flatMap(attachment -> network(attachment.getNetwork().getId())
                        .map(network -> new TaskAddresses(network, attachment, LogPosition.created(task.getMeta())))
                        .stream());
    }

    /** Returns whether the task has ended and can no longer be running, so that its addresses are free. */
    static boolean hasEnded(Task task) {
        return task.getStatus().getState().getNumber() > TaskState.RUNNING_VALUE
                && !ConstraintRejection.mayStillRun(task);
    }

    /**
     * Returns whether the task is being stopped. Another task can take this task's addresses once this task has ended
     * or its node is down.
     */
    static boolean isStopping(Task task) {
        return task.getDesiredState().getNumber() > TaskState.COMPLETE_VALUE;
    }

    /**
     * Returns whether the task is assigned to a node and has not ended. The node must then be attached to the task's
     * networks.
     */
    static boolean isOnNode(Task task) {
        return !hasEnded(task) && task.getStatus().getState().getNumber() >= TaskState.ASSIGNED_VALUE;
    }
}
