package org.skep.git;

import java.util.Set;
import org.osgi.framework.BundleContext;
import org.osgi.framework.ServiceRegistration;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Deactivate;
import org.osgi.service.component.annotations.Reference;
import org.skep.api.swarm.Swarm;
import org.skep.api.swarm.SwarmView;
import org.skep.api.swarm.Topic;
import org.skep.api.swarm.Watch;
import org.skep.api.webhook.WebhookHandler;

/** Registers the {@link GitWebhook} once a stack has a webhook, because the registration opens a port. */
@Component(service = {})
public final class WebhookRegistrar {

    private final BundleContext context;
    private final Swarm swarm;
    private Watch watch;

    // Guarded by this.
    private ServiceRegistration<WebhookHandler> registration;
    private boolean stopped;

    @Activate
    public WebhookRegistrar(BundleContext context, @Reference Swarm swarm) {
        this.context = context;
        this.swarm = swarm;
    }

    @Activate
    void start() {
        watch = swarm.watch(Set.of(Topic.RESOURCES), this::check);
    }

    private synchronized void check(SwarmView view) {
        if (!stopped
                && registration == null
                && GitStack.all(view).stream()
                        .anyMatch(stack -> !stack.source().webhookSecret().isEmpty())) {
            registration = context.registerService(WebhookHandler.class, new GitWebhook(swarm), null);
        }
    }

    @Deactivate
    synchronized void stop() {
        stopped = true;
        watch.close();
        if (registration != null) {
            registration.unregister();
        }
    }
}
