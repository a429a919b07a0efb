package org.skep.ingress.proxy;

import java.io.IOException;
import java.io.UncheckedIOException;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.skep.api.file.TmpfsLocations;
import org.skep.api.node.Departure;
import org.skep.api.node.NodeConfig;

/** Stops HAProxy when a locked or damaged node leaves its swarm. Such a node has no {@link ProxyManager}. */
@Component
public final class ProxyCleanup implements Departure {

    private final NodeConfig config;

    @Activate
    public ProxyCleanup(@Reference NodeConfig config) {
        this.config = config;
    }

    @Override
    public void depart() {
        try {
            if (TmpfsLocations.isAvailable()) {
                new Haproxy(ProxyFiles.of(config)).stop();
            }
        } catch (IOException e) {
            throw new UncheckedIOException("cannot stop HAProxy", e);
        }
    }
}
