package org.skep.alerts;

import java.util.List;
import java.util.stream.Stream;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.skep.alerts.state.Notifier;
import org.skep.api.swarm.PluginUsage;
import org.skep.api.swarm.Swarm;
import org.skep.api.swarm.SwarmView;

/** Reports the receivers of messages. */
@Component
public final class AlertUsage implements PluginUsage {

    private final Swarm swarm;

    @Activate
    public AlertUsage(@Reference Swarm swarm) {
        this.swarm = swarm;
    }

    @Override
    public List<Use> uses() {
        SwarmView view = swarm.localView();
        return Stream.concat(
                        view.resources(Notifier.TYPE).stream().map(notifier -> "notifier " + notifier.name()),
                        Stream.of("the setting heartbeat-url")
                                .filter(user -> !view.setting(AlertSettings.HEARTBEAT_URL)
                                        .isEmpty()))
                .map(user -> new Use("org.skep.alerts", user))
                .toList();
    }
}
