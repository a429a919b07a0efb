package org.skep.migration;

import static org.skep.migration.EngineJson.text;

import java.time.Duration;
import java.util.Optional;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.skep.api.SkepException;
import org.skep.api.node.EngineAddress;
import org.skep.api.node.NodeConfig;
import org.skep.command.support.feature.EngineWarning;
import org.skep.http.client.EngineCall;

/** The warning of {@code info} about an engine that is in a Docker swarm. */
@Component
public final class SwarmModeNotice implements EngineWarning {
    private static final Duration TIMEOUT = Duration.ofSeconds(2);

    private final NodeConfig config;

    @Activate
    public SwarmModeNotice(@Reference NodeConfig config) {
        this.config = config;
    }

    @Override
    public Optional<String> check() throws InterruptedException {
        return of(new SwarmModeClient(new EngineCall(EngineAddress.of(config), TIMEOUT)::send));
    }

    static Optional<String> of(SwarmModeClient client) throws InterruptedException {
        String state;
        try {
            state = text(client.get("/info"), "Swarm.LocalNodeState");
        } catch (SkepException e) {
            // The command must work while the engine is unavailable.
            return Optional.empty();
        }
        return state.isEmpty() || state.equals("inactive")
                ? Optional.empty()
                : Optional.of("this node's Docker Engine is in a Docker swarm; \"swarm migrate\" moves that swarm to"
                        + " Skep, and \"swarm migrate --finish\" ends swarm mode afterwards");
    }
}
