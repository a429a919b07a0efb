package org.skep.control.server.network;

import java.util.Collection;
import java.util.List;
import java.util.function.Predicate;
import org.skep.protocol.Names;
import org.skep.protocol.Network;
import org.skep.protocol.NetworkAttachment;
import org.skep.protocol.NetworkAttachmentConfig;
import org.skep.protocol.NodeStatus;
import org.skep.protocol.Service;
import org.skep.protocol.ServiceSpec;
import org.skep.protocol.Task;
import org.skep.protocol.TaskNames;
import org.skep.protocol.TaskPorts;
import org.skep.rules.Dependents;
import org.skep.rules.SpecsInUse;
import org.skep.store.View;

/** Finds the services, tasks and standalone containers that use a network. */
public record NetworkUsage(Network network, View view) {

    /** Returns the names of the attached services. */
    public List<String> services() {
        return candidates().stream()
                .filter(service -> isUsedBy(service.getSpec()))
                .map(service -> service.getSpec().getAnnotations().getName())
                .sorted()
                .toList();
    }

    /** Returns the services that may use the network, now or after a rollback. */
    public Collection<Service> candidates() {
        return network.getSpec().getIngress()
                ? view.services().all()
                : new Dependents(view).services(Dependents.Target.of(network));
    }

    public boolean isUsedBy(ServiceSpec service) {
        if (network.getSpec().getIngress()) {
            return RoutingMeshValidator.firstIngressPort(service).isPresent()
                    || TaskPorts.any(service.getAnnotations());
        }
        return service.getTask().getNetworksList().stream()
                .map(NetworkAttachmentConfig::getTarget)
                .anyMatch(target -> target.equals(network.getId()) || target.equals(Names.of(network)));
    }

    /** Returns the names of the tasks that may still be attached. */
    public List<String> tasks(Predicate<Task> filter) {
        return new Dependents(view)
                .tasks(Dependents.Target.of(network)).stream()
                        .filter(this::isAttached)
                        .filter(filter)
                        .map(TaskNames::full)
                        .sorted()
                        .toList();
    }

    private boolean isAttached(Task task) {
        return Dependents.mayRun(task)
                && task.getNetworksList().stream()
                        .map(NetworkAttachment::getNetwork)
                        .anyMatch(attached -> attached.getId().equals(network.getId()));
    }

    /**
     * Returns the attached standalone containers. Skips nodes that are down, because their containers cannot be
     * disconnected.
     */
    public List<String> containers() {
        return view.nodes().all().stream()
                .filter(node -> node.getStatus().getState() != NodeStatus.State.DOWN)
                .flatMap(node -> node.getDescription().getNetworking().getContainersList().stream()
                        .filter(container -> container.containsNetworks(network.getId()))
                        .map(container -> container.getName() + " on " + Names.of(node)))
                .sorted()
                .toList();
    }

    boolean isUnused() {
        return candidates().stream().flatMap(SpecsInUse::required).noneMatch(this::isUsedBy)
                && tasks(task -> true).isEmpty()
                && containers().isEmpty();
    }
}
