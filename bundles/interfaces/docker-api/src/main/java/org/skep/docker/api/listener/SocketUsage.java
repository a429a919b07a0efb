package org.skep.docker.api.listener;

import java.util.List;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.skep.api.swarm.PluginUsage;
import org.skep.control.Control;
import org.skep.control.access.Principal;
import org.skep.protocol.Names;

/** Reports the services that get the Docker API by mounting the Docker socket. */
@Component
public final class SocketUsage implements PluginUsage {

    private final Control control;

    @Activate
    public SocketUsage(@Reference Control control) {
        this.control = control.withDefault(Principal.DAEMON);
    }

    @Override
    public List<Use> uses() {
        return control.services().list().stream()
                .filter(service -> service.getSpec().getTask().getContainer().getMountsList().stream()
                        .anyMatch(mount -> mount.getSource().endsWith("/docker.sock")))
                .map(service -> new Use("org.skep.docker.api", "service " + Names.of(service)))
                .toList();
    }
}
