package org.skep.orchestrator.update;

import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.skep.orchestrator.plan.ServicePlan;
import org.skep.protocol.session.NodeRequestBroker;
import org.skep.rules.placement.Replacement;
import org.skep.rules.placement.ReplacementCheck;
import org.skep.rules.placement.Verdict;

/** Keeps the {@link ReplacementCheck} of each service between the steps of a reconciler. A new leader starts again. */
public final class PendingChecks {
    private record Entry(Object attempt, ReplacementCheck check) {}

    private final NodeRequestBroker broker;
    private final Map<String, Entry> entries = new HashMap<>();

    public PendingChecks(NodeRequestBroker broker) {
        this.broker = broker;
    }

    /** @param attempt a new check begins when this value changes */
    public Verdict evaluate(ServicePlan plan, Object attempt, Replacement replacement) {
        String id = plan.service().getId();
        if (entries.containsKey(id) && !entries.get(id).attempt().equals(attempt)) {
            cancel(id);
        }
        return entries.computeIfAbsent(id, any -> new Entry(attempt, new ReplacementCheck(broker)))
                .check()
                .evaluate(replacement, plan.now());
    }

    public Set<String> serviceIds() {
        return Set.copyOf(entries.keySet());
    }

    public void cancel(String serviceId) {
        Optional.ofNullable(entries.remove(serviceId))
                .ifPresent(entry -> entry.check().close());
    }
}
