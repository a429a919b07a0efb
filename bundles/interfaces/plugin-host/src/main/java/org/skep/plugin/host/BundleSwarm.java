package org.skep.plugin.host;

import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Function;
import org.osgi.service.component.ComponentContext;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Deactivate;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ServiceScope;
import org.skep.api.runtime.TaskUsage;
import org.skep.api.swarm.Swarm;
import org.skep.api.swarm.SwarmTransaction;
import org.skep.api.swarm.SwarmView;
import org.skep.api.swarm.Topic;
import org.skep.api.swarm.Watch;
import org.skep.control.Control;
import org.skep.control.access.Principal;

/** The {@link Swarm} service. Each bundle gets an instance that acts under the bundle's symbolic name. */
@Component(scope = ServiceScope.BUNDLE)
public final class BundleSwarm implements Swarm {

    private final PluginSwarm swarm;

    @Activate
    public BundleSwarm(ComponentContext component, @Reference SwarmAccess access, @Reference Control control) {
        SwarmContext context = access.context();
        swarm = new PluginSwarm(
                component.getUsingBundle().getSymbolicName(),
                context,
                new RemoteLeaderAccess(context.store(), control.withDefault(Principal.DAEMON)));
    }

    @Deactivate
    void close() {
        swarm.close();
    }

    @Override
    public SwarmView view() throws InterruptedException {
        return swarm.view();
    }

    @Override
    public SwarmView localView() {
        return swarm.localView();
    }

    @Override
    public <T> T compute(Function<SwarmTransaction, T> change) throws InterruptedException {
        return swarm.compute(change);
    }

    @Override
    public Map<String, TaskUsage> usage(List<String> taskIds) throws InterruptedException {
        return swarm.usage(taskIds);
    }

    @Override
    public Watch watch(Set<Topic> topics, Consumer<SwarmView> listener) {
        return swarm.watch(topics, listener);
    }

    @Override
    public Instant now() {
        return swarm.now();
    }
}
