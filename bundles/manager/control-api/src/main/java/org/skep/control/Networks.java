package org.skep.control;

import static org.skep.control.LeaderStub.reference;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import java.util.function.Function;
import org.skep.api.ErrorCodes;
import org.skep.api.SkepException;
import org.skep.api.network.PredefinedNetworks;
import org.skep.api.network.StandaloneNetworks;
import org.skep.api.util.Threads;
import org.skep.protocol.Names;
import org.skep.protocol.Network;
import org.skep.protocol.NetworkDescriptions;
import org.skep.protocol.NetworkSpec;
import org.skep.protocol.control.ControlGrpc;
import org.skep.protocol.control.NetworkList;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Manages networks, and their copies for standalone containers in this host's engine. */
public final class Networks extends ObjectReader<Network> {

    private static final Logger LOG = LoggerFactory.getLogger(Networks.class);

    private static final Duration ENGINE_TIMEOUT = Duration.ofSeconds(10);

    private final Optional<StandaloneNetworks> standalone;
    private final Duration engineTimeout;

    public Networks(LeaderStub api) {
        this(api, Optional.empty());
    }

    public Networks(LeaderStub api, Optional<StandaloneNetworks> standalone) {
        this(api, standalone, ENGINE_TIMEOUT);
    }

    public Networks(LeaderStub api, Optional<StandaloneNetworks> standalone, Duration engineTimeout) {
        super(
                api,
                ControlGrpc.getListNetworksMethod(),
                NetworkList::getNetworksList,
                ControlGrpc.getGetNetworkMethod());
        this.standalone = standalone;
        this.engineTimeout = engineTimeout;
    }

    /** @param warnings as for {@link #provide} */
    public Network create(NetworkSpec spec, Consumer<String> warnings) throws InterruptedException {
        Network network = api.call(leader -> leader.createNetwork(spec));
        provide(network, warnings);
        return network;
    }

    /**
     * Sets up a bridge network, or an attachable network with a configuration, for this host's containers.
     *
     * @param warnings receives the reason if the containers cannot use the network
     */
    public void provide(Network network, Consumer<String> warnings) throws InterruptedException {
        NetworkSpec spec = network.getSpec();
        String driver = network.getSpec().getDriverConfig().getName();
        if (standalone.isPresent()
                && !PredefinedNetworks.NAMES.contains(Names.of(network))
                && (driver.equals(PredefinedNetworks.BRIDGE) || (spec.hasNetwork() && spec.getAttachable()))) {
            try {
                withTimeout(() -> {
                    standalone.get().create(NetworkDescriptions.of(network), driver);
                    return null;
                });
            } catch (SkepException e) {
                warnings.accept("the network exists, but containers on this host cannot use it: " + e.line());
            }
        }
    }

    public void remove(String reference) {
        Network network = get(reference);
        String id = network.getId();
        Optional<List<String>> response = onEngine(network, engine -> engine.containers(id));
        List<String> containers = response.orElse(List.of());
        if (!containers.isEmpty()) {
            throw SkepException.state(
                    ErrorCodes.IN_USE,
                    "network " + Names.of(network) + " is in use by container " + String.join(", ", containers),
                    "stop or disconnect the container first");
        }
        api.call(leader -> leader.removeNetwork(reference(id)));
        if (response.isPresent()) {
            // The next command may need the subnet.
            onEngine(network, engine -> engine.remove(id));
        }
    }

    /** An engine that is down must not prevent a change of the swarm. The manager removes the copy later. */
    private <T> Optional<T> onEngine(Network network, Function<StandaloneNetworks, T> request) {
        try {
            return network.getSpansSwarm() ? Optional.empty() : withTimeout(() -> standalone.map(request));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw SkepException.state(ErrorCodes.INTERRUPTED, "interrupted while waiting for the Docker Engine", "");
        } catch (RuntimeException e) {
            LOG.debug("Cannot reach the engine", e);
            return Optional.empty();
        }
    }

    /** The engine's client has no timeout, but ends a request after an interrupt. */
    private <T> T withTimeout(Callable<T> request) throws InterruptedException {
        FutureTask<T> task = new FutureTask<>(request);
        Threads.start("skep-engine-network", task);
        try {
            return task.get(engineTimeout.toMillis(), TimeUnit.MILLISECONDS);
        } catch (ExecutionException e) {
            throw e.getCause() instanceof RuntimeException cause ? cause : new IllegalStateException(e.getCause());
        } catch (TimeoutException e) {
            throw SkepException.external(
                    "ENGINE_TIMEOUT",
                    "the Docker Engine did not respond within " + engineTimeout.toSeconds() + "s",
                    "when the engine works, repeat the command with --if-not-exists",
                    e);
        } finally {
            task.cancel(true);
        }
    }
}
