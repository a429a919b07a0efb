package org.skep.network;

import com.github.dockerjava.api.DockerClient;
import com.github.dockerjava.api.command.CreateNetworkCmd;
import com.github.dockerjava.api.exception.DockerException;
import com.github.dockerjava.api.exception.NotFoundException;
import com.github.dockerjava.api.model.Network;
import com.github.dockerjava.api.model.Network.Ipam;
import com.github.dockerjava.transport.DockerHttpClient;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ReferenceCardinality;
import org.osgi.service.component.annotations.ReferencePolicy;
import org.skep.api.ErrorCodes;
import org.skep.api.SkepException;
import org.skep.api.network.EngineNetworks;
import org.skep.api.network.NetworkDescription;
import org.skep.api.network.NetworkOptions;
import org.skep.api.node.SwarmMembership;
import org.skep.api.runtime.RuntimeDriver;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Creates the engine's network for the first task that needs the network, and removes the network after the last. */
@Component(service = {EngineNetworks.class, DockerNetworks.class})
public final class DockerNetworks implements EngineNetworks {

    private static final Logger LOG = LoggerFactory.getLogger(DockerNetworks.class);

    static final String NODE_LABEL = "org.skep.node";
    static final String NETWORK_LABEL = "org.skep.network";

    /** Marks a network that stays after its last task. */
    static final String STANDALONE_LABEL = "org.skep.standalone";

    private static final Pattern JSON_MESSAGE_FIELD = Pattern.compile("\"message\":\"((?:[^\"\\\\]|\\\\.)*)\"");

    private final DockerClient engine;
    private final DockerHttpClient transport;

    /** Creating a network takes several requests, and concurrent calls would claim the same subnets. */
    private final Lock creationLock = new ReentrantLock();

    @Reference(cardinality = ReferenceCardinality.OPTIONAL, policy = ReferencePolicy.DYNAMIC)
    private volatile SwarmMembership membership;

    @Reference(cardinality = ReferenceCardinality.OPTIONAL, policy = ReferencePolicy.DYNAMIC)
    private volatile LanRangeReporter lanRanges;

    private volatile SwarmMembership departed;

    @Activate
    public DockerNetworks(@Reference DockerClient engine, @Reference DockerHttpClient transport) {
        this.engine = engine;
        this.transport = transport;
    }

    DockerNetworks(DockerClient engine, DockerHttpClient transport, SwarmMembership membership) {
        this(engine, transport);
        this.membership = membership;
    }

    @Override
    public String ensure(NetworkDescription network, String driver) throws InterruptedException {
        try {
            // A network with a configuration exists before its range is granted, so wait for a concurrent creation.
            if (network.options().containsKey(NetworkOptions.CONFIG_FROM)
                    || findOwned(network).isEmpty()) {
                createOrReplace(network, driver);
            }
            return network.name();
        } catch (RuntimeException e) {
            if (Thread.interrupted()) {
                throw new InterruptedException();
            }
            throw toSkepException(network, e);
        }
    }

    private void createOrReplace(NetworkDescription network, String driver) throws InterruptedException {
        creationLock.lockInterruptibly();
        try {
            if (findOwned(network)
                    .filter(found -> !ConfigOnlyNetwork.wasReplaced(engine, network, found) || !remove(found.getId()))
                    .isEmpty()) {
                create(network, driver);
            }
        } finally {
            creationLock.unlock();
        }
    }

    @Override
    public void release(NetworkDescription network) {
        boolean interrupted = false;
        try {
            while (!tryRelease(network)) {
                interrupted |= Thread.interrupted();
            }
        } finally {
            if (interrupted) {
                Thread.currentThread().interrupt();
            }
        }
    }

    /** Returns false if interrupted. The caller must then retry, because nothing else would release the network. */
    private boolean tryRelease(NetworkDescription network) {
        try {
            findOwned(network)
                    .filter(found -> Objects.equals(departed, membership)
                            || !found.getLabels().containsKey(STANDALONE_LABEL))
                    .ifPresent(found -> {
                        if (!remove(found.getId())) {
                            LOG.info(
                                    "Keeping network {} on this node: a container is still connected to it",
                                    network.name());
                        }
                    });
            return true;
        } catch (RuntimeException e) {
            if (Thread.currentThread().isInterrupted()) {
                return false;
            }
            throw toSkepException(network, e);
        }
    }

    /** Replaces a network of the same name that is left over from a removed swarm network. */
    private void create(NetworkDescription network, String driver) throws InterruptedException {
        for (Network existing : engine.listNetworksCmd().exec()) {
            if (existing.getName().equals(network.name()) && !(isOwned(existing) && remove(existing.getId()))) {
                throw SkepException.state(
                        "NETWORK_NAME_TAKEN",
                        "the Docker Engine already has a different network named " + network.name(),
                        "remove that network from the engine, or use another network name");
            }
        }
        requireGrant(network, command(network, driver).exec().getId(), driver);
        LOG.info("Created network {}", network.name());
    }

    /** Removes the new network again, unless this host may use the network's addresses. */
    private void requireGrant(NetworkDescription network, String id, String driver) throws InterruptedException {
        LanRangeReporter reporter = lanRanges;
        try {
            if (reporter != null) {
                reporter.requireGrant(network.name(), id, driver);
            }
        } catch (InterruptedException | RuntimeException e) {
            boolean interrupted = Thread.interrupted();
            remove(id);
            if (interrupted) {
                Thread.currentThread().interrupt();
            }
            throw e;
        }
    }

    private CreateNetworkCmd command(NetworkDescription network, String driver) {
        Map<String, String> labels = new HashMap<>(network.labels());
        labels.put(NODE_LABEL, nodeId());
        labels.put(NETWORK_LABEL, network.id());
        CreateNetworkCmd command = engine.createNetworkCmd()
                .withName(network.name())
                .withCheckDuplicate(true)
                .withDriver(driver)
                .withOptions(network.options())
                .withInternal(network.internal())
                .withEnableIpv6(network.ipv6())
                .withLabels(labels);
        if (!network.subnets().isEmpty()) {
            command.withIpam(new Ipam()
                    .withConfig(
                            network.subnets().stream().map(DockerNetworks::pool).toList()));
        }
        String config = network.options().get(NetworkOptions.CONFIG_FROM);
        return config == null ? command : ConfigOnlyNetwork.read(engine, config).applyTo(command, engine, transport);
    }

    private static Ipam.Config pool(NetworkDescription.Subnet subnet) {
        Ipam.Config pool = new Ipam.Config().withSubnet(subnet.cidr());
        if (!subnet.range().isEmpty()) {
            pool.withIpRange(subnet.range());
        }
        if (!subnet.gateway().isEmpty()) {
            pool.withGateway(subnet.gateway());
        }
        return pool;
    }

    private Optional<Network> findOwned(NetworkDescription network) {
        return owned(NETWORK_LABEL + "=" + network.id()).stream()
                .filter(found -> found.getName().equals(network.name()))
                .findFirst();
    }

    /** Returns this node's networks that match a label filter. */
    List<Network> owned(String label) {
        return engine.listNetworksCmd()
                .withFilter("label", List.of(label, NODE_LABEL + "=" + nodeId()))
                .exec();
    }

    private boolean isOwned(Network found) {
        return found.getLabels() != null && nodeId().equals(found.getLabels().get(NODE_LABEL));
    }

    void removeTemporaryNetworks() throws InterruptedException {
        for (Network found : engine.listNetworksCmd().exec()) {
            if (ConfigOnlyNetwork.isTemporary(found)) {
                // A creation may still be reading the network.
                creationLock.lockInterruptibly();
                try {
                    remove(found.getId());
                } finally {
                    creationLock.unlock();
                }
            }
        }
    }

    /** Returns false if the network is in use. */
    boolean remove(String id) {
        try {
            engine.removeNetworkCmd(id).exec();
        } catch (NotFoundException e) {
            LOG.debug("Network {} is already removed", id, e);
        } catch (DockerException e) {
            LOG.debug("Network {} is in use", id, e);
            return false;
        }
        Optional.ofNullable(lanRanges).ifPresent(reporter -> reporter.onRemoved(id));
        return true;
    }

    /** Lets the last task release a standalone network too, because this node leaves its swarm. */
    void stopKeeping() {
        departed = membership;
    }

    private String nodeId() {
        SwarmMembership current = membership;
        if (current == null) {
            throw SkepException.state(ErrorCodes.NOT_IN_SWARM, "this node is not in a swarm", "");
        }
        return current.nodeId();
    }

    /** Converts the failure of an engine call to a one-line error. */
    static SkepException toSkepException(NetworkDescription network, RuntimeException failure) {
        if (failure instanceof SkepException skep) {
            return skep;
        }
        String prefix = "network " + network.name() + ": ";
        if (failure.getCause() instanceof IOException cause) {
            return SkepException.external(
                    RuntimeDriver.UNAVAILABLE,
                    prefix + "the Docker Engine is unreachable: " + describe(cause),
                    "",
                    failure);
        }
        return SkepException.external("NETWORK_REFUSED", prefix + describe(failure), "", failure);
    }

    private static String describe(Throwable failure) {
        String text = failure.getMessage() == null ? failure.getClass().getSimpleName() : failure.getMessage();
        Matcher message = JSON_MESSAGE_FIELD.matcher(text);
        String detail = message.find() ? message.group(1).replaceAll("\\\\(.)", "$1") : text;
        return detail.strip().replaceAll("\\s+", " ");
    }
}
