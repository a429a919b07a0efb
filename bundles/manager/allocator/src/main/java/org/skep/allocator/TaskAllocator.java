package org.skep.allocator;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.skep.protocol.Endpoint;
import org.skep.protocol.EndpointSpec;
import org.skep.protocol.Network;
import org.skep.protocol.NetworkAttachment;
import org.skep.protocol.NetworkAttachmentConfig;
import org.skep.protocol.NodeStatus;
import org.skep.protocol.PortConfig;
import org.skep.protocol.Service;
import org.skep.protocol.Task;
import org.skep.protocol.TaskPorts;
import org.skep.protocol.TaskState;
import org.skep.protocol.TaskStatus;
import org.skep.protocol.Times;
import org.skep.rules.IngressNetworks;
import org.skep.rules.SpecsInUse;
import org.skep.rules.UpdateHolds;
import org.skep.rules.placement.HostPortRanges;
import org.skep.store.TableIndex;
import org.skep.store.Transaction;
import org.skep.store.View;
import org.skep.store.loop.Timers;

/**
 * Gives each task the service's published ports and an address on each of the task's networks, then moves the task to
 * PENDING for the scheduler.
 */
final class TaskAllocator implements PendingAllocations.ObjectAllocator {
    private static final TableIndex<Task> BY_PORT =
            TableIndex.of(task -> portNumbers(task.getEndpoint().getPortsList()));

    private final AllocationState allocations;
    private final NetworkAllocator networkAllocator;
    private final ServiceAllocator serviceAllocator;
    private final Timers timers;

    TaskAllocator(
            AllocationState allocations,
            NetworkAllocator networkAllocator,
            ServiceAllocator serviceAllocator,
            Timers timers) {
        this.allocations = allocations;
        this.networkAllocator = networkAllocator;
        this.serviceAllocator = serviceAllocator;
        this.timers = timers;
    }

    @Override
    public boolean isAllocated(View view, String id) {
        return view.tasks()
                .get(id)
                .filter(task -> needsAllocation(task) || isStoppedBeforeAllocation(task))
                .isEmpty();
    }

    private static boolean needsAllocation(Task task) {
        return isNew(task) && task.getDesiredState().getNumber() <= TaskState.COMPLETE_VALUE;
    }

    /**
     * Returns whether the task was shut down while still NEW. Tasks with the desired state REMOVE are left for the task
     * reaper to delete.
     */
    private static boolean isStoppedBeforeAllocation(Task task) {
        return isNew(task) && task.getDesiredState() == TaskState.SHUTDOWN;
    }

    static boolean isNew(Task task) {
        return task.getStatus().getState() == TaskState.NEW;
    }

    @Override
    public void allocate(Transaction tx, String id) throws NotAllocatableException {
        if (isAllocated(tx, id)) {
            return;
        }
        Task task = tx.tasks().get(id).orElseThrow();
        if (isStoppedBeforeAllocation(task)) {
            tx.update(withStatus(task, TaskState.SHUTDOWN, "stopped before it was allocated", ""));
            return;
        }
        try {
            tx.update(withStatus(withAllocations(tx, task), TaskState.PENDING, "pending task scheduling", ""));
        } catch (NotAllocatableException e) {
            recordFailure(tx, task, e);
            throw e;
        }
    }

    private void recordFailure(Transaction tx, Task task, NotAllocatableException failure) {
        Optional<Task> blockingTask = tx.tasks().get(failure.holder()).filter(AllocationState::isStopping);
        String reason = failure.getMessage()
                + blockingTask
                        .map(other -> "; waiting for the task that holds it to stop")
                        .orElse("");
        if (!task.getStatus().getErr().equals(reason)) {
            Task.Builder waiting = withStatus(task, TaskState.NEW, "waiting for allocation", reason).toBuilder();
            waiting.getStatusBuilder().setWaitsFor(blockingTask.map(Task::getId).orElse(""));
            tx.update(waiting.build());
        }
    }

    private Task withStatus(Task task, TaskState state, String message, String error) {
        return task.toBuilder()
                .setStatus(TaskStatus.newBuilder()
                        .setState(state)
                        .setTimestamp(Times.timestamp(timers.now()))
                        .setMessage(message)
                        .setErr(error))
                .build();
    }

    private Task withAllocations(Transaction tx, Task task) throws NotAllocatableException {
        Task.Builder allocated = task.toBuilder().clearNetworks();
        if (task.hasEndpoint()) {
            allocated.setEndpoint(endpoint(tx, task));
            if (HostPortRanges.appliesTo(task)) {
                List<PortConfig> published = allocated.getEndpoint().getPortsList();
                List<Task> others = portNumbers(published)
                        .flatMap(tx.tasks().by(BY_PORT)::get)
                        .toList();
                List<PortConfig> ports = HostPortRanges.select(task, published, others);
                allocated.getEndpointBuilder().clearPorts().addAllPorts(ports);
            }
        }
        try {
            if (allocated.getEndpoint().getPortsList().stream().anyMatch(ServiceAllocator::isIngress)
                    || !TaskPorts.of(task).isEmpty()) {
                allocated.addNetworks(attach(tx, task, ingress(tx), NetworkAttachmentConfig.getDefaultInstance()));
            }
            for (NetworkAttachmentConfig config : task.getSpec().getNetworksList()) {
                Network network = findNetwork(tx, config.getTarget())
                        .orElseThrow(() -> new NotAllocatableException("network " + config.getTarget() + " not found"));
                allocated.addNetworks(attach(tx, task, network, config));
            }
            return allocated.build();
        } catch (NotAllocatableException e) {
            // Release the addresses that were allocated before the failure.
            allocations.remove(allocated.build());
            throw e;
        }
    }

    private static Stream<String> portNumbers(List<PortConfig> ports) {
        return ports.stream().map(port -> Integer.toString(port.getPublishedPort()));
    }

    private Endpoint endpoint(Transaction tx, Task task) throws NotAllocatableException {
        serviceAllocator.allocate(tx, task.getServiceId());
        EndpointSpec requested = task.getEndpoint().getSpec();
        Optional<Service> service = tx.services().get(task.getServiceId());
        Optional<Endpoint> serviceEndpoint = service.map(Service::getEndpoint)
                .filter(endpoint -> endpoint.getSpec().equals(requested));
        // If the service's endpoint spec has changed since the task was created, the task is about to be replaced and
        // gets no ingress ports, unless the update is waiting or paused.
        boolean keepsRunning = service.filter(
                        found -> UpdateHolds.waitsForSteps(found) || SpecsInUse.keepsOldTasks(found))
                .isPresent();
        return serviceEndpoint.orElseGet(() -> Endpoint.newBuilder()
                .setSpec(requested)
                .addAllPorts(requested.getPortsList().stream()
                        .filter(port -> keepsRunning || !ServiceAllocator.isIngress(port))
                        .toList())
                .build());
    }

    private Network ingress(View view) throws NotAllocatableException {
        return allocations
                .ingressNetworkId()
                .flatMap(id -> view.networks().get(id))
                .or(() -> IngressNetworks.find(view))
                .orElseThrow(() -> new NotAllocatableException(
                        "published ports require an ingress network: create one with \"network create --ingress\""));
    }

    static Optional<Network> findNetwork(View view, String target) {
        return view.networks().get(target).or(() -> view.networks().named(target));
    }

    private NetworkAttachment attach(Transaction tx, Task task, Network requested, NetworkAttachmentConfig config)
            throws NotAllocatableException {
        if (requested.getPendingDelete()) {
            throw new NotAllocatableException(
                    "network " + requested.getSpec().getAnnotations().getName() + " is being removed");
        }
        networkAllocator.allocate(tx, requested.getId());
        Network network = tx.networks().get(requested.getId()).orElseThrow();
        List<String> addresses = new ArrayList<>(config.getAddressesList());
        if (network.getSpansSwarm()) {
            NetworkAddresses networkAddresses =
                    allocations.network(network.getId()).orElseThrow();
            for (String holder : networkAddresses.holders(addresses)) {
                tx.tasks()
                        .get(holder)
                        .filter(other -> isAbandoned(other, tx))
                        .ifPresent(other -> revokeAddresses(tx, other, network));
            }
            addresses = networkAddresses.allocateForTask(
                    task.getId(), addresses, tx.nodes().size());
        }
        return NetworkAttachment.newBuilder()
                .setNetwork(network)
                .addAllAliases(config.getAliasesList())
                .addAllAddresses(addresses)
                .putAllDriverAttachmentOpts(config.getDriverAttachmentOptsMap())
                .build();
    }

    /**
     * Returns whether the task is being stopped on a node that is down or removed. Such a task can take a day to become
     * ORPHANED, so another task may take over its static address before then.
     */
    private static boolean isAbandoned(Task task, View view) {
        return AllocationState.isStopping(task)
                && view.nodes()
                        .get(task.getNodeId())
                        .filter(node -> node.getStatus().getState() != NodeStatus.State.DOWN)
                        .isEmpty();
    }

    /**
     * Removes a task's addresses on a network. The store is updated too, so that other nodes stop routing these
     * addresses to the task's node.
     */
    private void revokeAddresses(Transaction tx, Task task, Network network) {
        Task.Builder updated = task.toBuilder();
        updated.getNetworksBuilderList().stream()
                .filter(attachment -> attachment.getNetwork().getId().equals(network.getId()))
                .forEach(NetworkAttachment.Builder::clearAddresses);
        allocations.remove(task);
        allocations.add(updated.build());
        tx.update(updated.build());
    }
}
