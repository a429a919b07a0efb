package org.skep.network;

import java.time.Duration;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Deactivate;
import org.osgi.service.component.annotations.Reference;
import org.skep.api.runtime.NodeRuntime;
import org.skep.api.util.Threads;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Removes temporary networks that a killed daemon has left. They block their configuration and its subnets. */
@Component(immediate = true)
public final class TemporaryNetworkCleaner {

    private static final Logger LOG = LoggerFactory.getLogger(TemporaryNetworkCleaner.class);
    private static final Duration RETRY_DELAY = Duration.ofSeconds(10);

    private final Thread thread;

    @Activate
    public TemporaryNetworkCleaner(@Reference DockerNetworks networks, @Reference NodeRuntime runtime) {
        thread = Threads.start("skep-network-cleaner", () -> {
            try {
                while (runtime.name().equals("docker") && !tryClean(networks)) {
                    Thread.sleep(RETRY_DELAY.toMillis());
                }
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
        });
    }

    private static boolean tryClean(DockerNetworks networks) throws InterruptedException {
        try {
            networks.removeTemporaryNetworks();
            return true;
        } catch (RuntimeException e) {
            LOG.debug("Cannot remove temporary networks from the engine", e);
            return false;
        }
    }

    @Deactivate
    void close() throws InterruptedException {
        thread.interrupt();
        thread.join(1000);
    }
}
