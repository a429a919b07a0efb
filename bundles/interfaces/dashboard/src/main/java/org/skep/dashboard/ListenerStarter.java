package org.skep.dashboard;

import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;
import org.osgi.framework.ServiceReference;
import org.osgi.service.component.ComponentServiceObjects;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Deactivate;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ReferenceCardinality;
import org.osgi.service.component.annotations.ReferencePolicy;
import org.osgi.service.component.propertytypes.SatisfyingConditionTarget;
import org.skep.api.SkepException;
import org.skep.api.node.Roles;
import org.skep.api.swarm.Swarm;
import org.skep.api.swarm.SwarmView;
import org.skep.api.swarm.Topic;
import org.skep.api.swarm.Watch;
import org.skep.api.webhook.WebhookHandler;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Opens the dashboard's port on each manager once a user has signed in, so that the user can change to any manager, or
 * once a plug-in has a webhook.
 */
@Component(service = {})
@SatisfyingConditionTarget("(osgi.condition.id=" + Roles.MANAGER + ")")
public final class ListenerStarter {

    private static final Logger LOG = LoggerFactory.getLogger(ListenerStarter.class);

    private final Swarm swarm;
    private final ComponentServiceObjects<DashboardListener> listener;
    private volatile Watch watch;
    private volatile boolean hasWebhook;
    private final AtomicBoolean started = new AtomicBoolean();

    /** @param listener is activated only when needed, because the dashboard needs memory */
    @Activate
    public ListenerStarter(@Reference Swarm swarm, @Reference ComponentServiceObjects<DashboardListener> listener) {
        this.swarm = swarm;
        this.listener = listener;
    }

    @Activate
    void start() {
        watch = swarm.watch(Set.of(Topic.RESOURCES), this::check);
        if (hasWebhook) {
            open();
        }
    }

    private void check(SwarmView view) {
        boolean needed = Stream.of(SharedSessions.TOKENS, SharedSessions.SESSIONS)
                .flatMap(type -> view.resources(type).stream())
                .anyMatch(stored -> swarm.now().isBefore(stored.value().expiresAt()));
        if (needed) {
            open();
        }
    }

    @Reference(
            service = WebhookHandler.class,
            cardinality = ReferenceCardinality.MULTIPLE,
            policy = ReferencePolicy.DYNAMIC)
    void bindWebhook(ServiceReference<WebhookHandler> reference) {
        hasWebhook = true;
        if (watch != null) {
            open();
        }
    }

    void unbindWebhook(ServiceReference<WebhookHandler> reference) {
        // The port stays open, as it does after the last sign-in has expired.
    }

    private void open() {
        if (started.compareAndSet(false, true)) {
            try {
                listener.getService().open();
            } catch (SkepException e) {
                LOG.warn("Sign-ins and webhooks do not work on this manager: {}", e.line());
            }
        }
    }

    @Deactivate
    void stop() {
        watch.close();
    }
}
