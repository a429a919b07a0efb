package org.skep.network;

import com.github.dockerjava.api.DockerClient;
import com.github.dockerjava.api.exception.NotFoundException;
import com.github.dockerjava.api.model.Container;
import com.github.dockerjava.api.model.ContainerNetwork;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ReferenceCardinality;
import org.osgi.service.component.annotations.ReferencePolicy;
import org.skep.api.ErrorCodes;
import org.skep.api.SkepException;
import org.skep.api.network.Cidr;
import org.skep.api.network.ContainerNetworks;
import org.skep.api.network.NetworkDescription;
import org.skep.api.network.NetworkDriver;
import org.skep.api.network.SwarmNetworks;
import org.skep.api.runtime.ContainerLabels;
import org.skep.api.util.DriverTable;

/** Connects the standalone containers of this node's Docker Engine to swarm networks. */
@Component(service = ContainerNetworks.class)
public final class ContainerNetworkConnector implements ContainerNetworks {

    private static final String TASK_NAME_LABEL = "com.docker.swarm.task.name";

    private static final Duration NETWORK_TIMEOUT = Duration.ofSeconds(5);
    private static final long POLL_INTERVAL_MILLIS = 50;

    private final DockerClient engine;
    private final DriverTable<NetworkDriver> drivers = new DriverTable<>();

    @Reference(cardinality = ReferenceCardinality.OPTIONAL, policy = ReferencePolicy.DYNAMIC)
    private volatile SwarmNetworks swarm;

    @Activate
    public ContainerNetworkConnector(@Reference DockerClient engine) {
        this.engine = engine;
    }

    ContainerNetworkConnector(DockerClient engine, SwarmNetworks swarm) {
        this(engine);
        this.swarm = swarm;
    }

    @Reference(
            cardinality = ReferenceCardinality.MULTIPLE,
            policy = ReferencePolicy.DYNAMIC,
            target = "(skep.driver=*)")
    void addDriver(NetworkDriver driver, Map<String, Object> properties) {
        drivers.add(driver, properties);
    }

    void removeDriver(NetworkDriver driver) {
        drivers.remove(driver);
    }

    @Override
    public void connect(
            NetworkDescription network, String driver, String container, List<String> addresses, List<String> aliases)
            throws InterruptedException {
        requireStandalone(network, container, /* allowMissing= */ false);
        NetworkDriver networkDriver = drivers.get(driver)
                .orElseThrow(() -> SkepException.state("NO_DRIVER", "this host has no network driver " + driver, ""));
        String engineNetworkName;
        if (networkDriver.spansSwarm()) {
            checkAddresses(network, addresses);
            engineNetworkName = network.name();
        } else {
            engineNetworkName = networkDriver.ensure(network);
        }
        ContainerNetwork endpoint = new ContainerNetwork().withAliases(aliases);
        if (!addresses.isEmpty()) {
            endpoint.withIpamConfig(ipam(addresses));
        }
        try {
            engine.connectToNetworkCmd()
                    .withNetworkId(engineNetworkName)
                    .withContainerId(container)
                    .withContainerNetwork(endpoint)
                    .exec();
        } catch (RuntimeException e) {
            throw DockerNetworks.toSkepException(network, e);
        }
    }

    private static ContainerNetwork.Ipam ipam(List<String> addresses) {
        ContainerNetwork.Ipam ipam = new ContainerNetwork.Ipam();
        addresses.forEach(address -> {
            if (address.contains(":")) {
                ipam.withIpv6Address(address);
            } else {
                ipam.withIpv4Address(address);
            }
        });
        return ipam;
    }

    /** Addresses must be in this host's ranges, because the engine does not coordinate with other hosts. */
    private void checkAddresses(NetworkDescription network, List<String> addresses) {
        SwarmNetworks current = swarm;
        List<String> ranges = Optional.ofNullable(current)
                .map(networks -> networks.now().networks().get(network.id()))
                .map(swarmNetwork -> Stream.of(swarmNetwork.containerRange(), swarmNetwork.ipv6ContainerRange())
                        .filter(range -> Cidr.parse(range).isPresent())
                        .toList())
                .orElse(List.of());
        if (ranges.isEmpty()) {
            throw SkepException.state(
                    "NO_ADDRESSES",
                    "this host has no addresses for containers on network " + network.name(),
                    "recreate the network with a larger --subnet");
        }
        for (String address : addresses) {
            if (ranges.stream().noneMatch(range -> contains(range, address))) {
                throw SkepException.user(
                        "ADDRESS_ELSEWHERE",
                        "address " + address + " on network " + network.name()
                                + " is outside this host's range for containers",
                        "use an address in " + String.join(" or ", ranges));
            }
        }
    }

    private static boolean contains(String range, String address) {
        return Cidr.parse(range)
                .flatMap(cidr -> Cidr.parseAddress(address).filter(cidr::contains))
                .isPresent();
    }

    @Override
    public void disconnect(NetworkDescription network, String container, boolean force) {
        requireStandalone(network, container, force);
        try {
            engine.disconnectFromNetworkCmd()
                    .withNetworkId(network.name())
                    .withContainerId(container)
                    .withForce(force)
                    .exec();
        } catch (RuntimeException e) {
            throw DockerNetworks.toSkepException(network, e);
        }
    }

    private void requireStandalone(NetworkDescription network, String container, boolean allowMissing) {
        Map<String, String> labels;
        try {
            labels = engine.inspectContainerCmd(container).exec().getConfig().getLabels();
        } catch (NotFoundException e) {
            if (allowMissing) {
                return;
            }
            throw SkepException.user(ErrorCodes.CONTAINER_NOT_FOUND, "no container " + container + " on this host", "");
        } catch (RuntimeException e) {
            throw DockerNetworks.toSkepException(network, e);
        }
        if (labels != null && labels.containsKey(ContainerLabels.TASK)) {
            throw SkepException.state(
                    "CONTAINER_IS_TASK",
                    "container " + container + " is task "
                            + labels.getOrDefault(TASK_NAME_LABEL, labels.get(ContainerLabels.TASK))
                            + ", whose networks are managed by its service",
                    "use \"service update\" with --network-add or --network-rm");
        }
    }

    @Override
    public void awaitNetwork(NetworkDescription network, String driver) throws InterruptedException {
        NetworkDriver networkDriver = drivers.get(driver).orElse(null);
        long deadline = System.nanoTime() + NETWORK_TIMEOUT.toNanos();
        while (networkDriver != null
                && networkDriver.spansSwarm()
                && !existsInEngine(network)
                && System.nanoTime() - deadline < 0) {
            TimeUnit.MILLISECONDS.sleep(POLL_INTERVAL_MILLIS);
        }
    }

    private boolean existsInEngine(NetworkDescription network) {
        try {
            return engine.listNetworksCmd().withNameFilter(network.name()).exec().stream()
                    .anyMatch(found -> found.getName().equals(network.name()));
        } catch (RuntimeException e) {
            // If the engine is unreachable, no container can use the network, so stop waiting.
            return true;
        }
    }

    @Override
    public List<String> containers() {
        return engine.listContainersCmd().exec().stream()
                .filter(container -> !container.getLabels().containsKey(ContainerLabels.TASK))
                .map(Container::getNames)
                .flatMap(names -> Arrays.stream(names).limit(1))
                .map(name -> name.substring(1))
                .toList();
    }
}
