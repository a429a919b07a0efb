package org.skep.orchestrator.update;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.skep.orchestrator.plan.ServicePlan;
import org.skep.protocol.Node;
import org.skep.protocol.ServiceSpec;
import org.skep.protocol.Task;
import org.skep.protocol.session.NodeRequestBroker;
import org.skep.store.placement.ImagePreparation;

/** Keeps the {@link ImagePreparation} of each service between the steps of a reconciler. A new leader starts again. */
public final class PendingImages {
    private record Entry(ServiceSpec spec, ImagePreparation check) {}

    private final NodeRequestBroker broker;
    private final Map<String, Entry> entries = new HashMap<>();

    public PendingImages(NodeRequestBroker broker) {
        this.broker = broker;
    }

    /** Returns empty while a node pulls. The poll after a result begins a new check. */
    public Optional<ImagePreparation.Result> poll(
            ServicePlan plan, ServiceSpec spec, List<Task> oldTasks, List<Node> destinations) {
        String id = plan.service().getId();
        if (entries.containsKey(id) && !entries.get(id).spec().equals(spec)) {
            cancel(id);
        }
        Optional<ImagePreparation.Result> result = entries.computeIfAbsent(
                        id, any -> new Entry(spec, new ImagePreparation(broker, spec, oldTasks, plan.now())))
                .check()
                .poll(
                        plan.view(),
                        destinations,
                        plan.now(),
                        UpdateSettings.of(plan.service()).maxWait());
        result.ifPresent(any -> cancel(id));
        return result;
    }

    public Set<String> serviceIds() {
        return Set.copyOf(entries.keySet());
    }

    public void cancel(String serviceId) {
        Optional.ofNullable(entries.remove(serviceId))
                .ifPresent(entry -> entry.check().close());
    }
}
