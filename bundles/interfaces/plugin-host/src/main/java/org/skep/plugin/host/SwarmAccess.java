package org.skep.plugin.host;

import java.time.InstantSource;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ReferenceCardinality;
import org.osgi.service.component.annotations.ReferencePolicy;
import org.osgi.service.component.annotations.ReferencePolicyOption;
import org.skep.api.runtime.TaskUsage;
import org.skep.control.Control;
import org.skep.control.access.Principal;
import org.skep.control.server.ManagerStore;
import org.skep.protocol.Times;
import org.skep.protocol.reach.Usage;
import org.skep.store.Store;
import org.skep.store.loop.Loops;

/** Provides this node's {@link SwarmContext}, and connects the watches of plug-ins to the store. */
@Component(service = SwarmAccess.class)
public final class SwarmAccess {

    private final SwarmContext context;
    private Store boundStore;

    @Activate
    public SwarmAccess(@Reference ManagerStore store, @Reference Control control, @Reference Loops loops) {
        context = new SwarmContext(
                store,
                new PluginWatches(loops),
                taskIds -> measure(control.withDefault(Principal.DAEMON), taskIds),
                InstantSource.system());
    }

    @Reference(
            cardinality = ReferenceCardinality.OPTIONAL,
            policy = ReferencePolicy.DYNAMIC,
            policyOption = ReferencePolicyOption.GREEDY)
    synchronized void bindLocalStore(Store store) {
        boundStore = store;
        context.watches().setStore(Optional.of(store));
    }

    synchronized void unbindLocalStore(Store store) {
        if (boundStore == store) {
            boundStore = null;
            context.watches().setStore(Optional.empty());
        }
    }

    SwarmContext context() {
        return context;
    }

    private static Map<String, TaskUsage> measure(Control control, List<String> taskIds) throws InterruptedException {
        Map<String, TaskUsage> byTask = new HashMap<>();
        for (Usage usage : control.taskAccess().usage(taskIds)) {
            byTask.put(
                    usage.getTaskId(),
                    new TaskUsage(
                            Times.instant(usage.getTime()),
                            usage.getCpuNanos(),
                            usage.getMemoryBytes(),
                            usage.getMemoryLimitBytes(),
                            usage.getReceivedBytes(),
                            usage.getSentBytes(),
                            usage.getReadBytes(),
                            usage.getWrittenBytes(),
                            usage.getProcesses()));
        }
        return Map.copyOf(byTask);
    }
}
