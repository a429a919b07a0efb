package org.skep.allocator;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.skep.protocol.Endpoint;
import org.skep.protocol.Endpoint.VirtualIP;
import org.skep.protocol.EndpointSpec;
import org.skep.protocol.EndpointSpec.ResolutionMode;
import org.skep.protocol.Network;
import org.skep.protocol.PortConfig;
import org.skep.protocol.PortConfig.PublishMode;
import org.skep.protocol.Service;
import org.skep.rules.SpecsInUse;
import org.skep.rules.placement.PublishedPorts;
import org.skep.rules.placement.PublishedPorts.Port;
import org.skep.store.Transaction;
import org.skep.store.View;

/**
 * Allocates a service's published ports, and a virtual IP (VIP) on each of the service's overlay networks. Earlier
 * allocations are kept if they still match the spec.
 */
final class ServiceAllocator implements PendingAllocations.ObjectAllocator {

    private final AllocationState allocations;
    private final NetworkAllocator networkAllocator;

    ServiceAllocator(AllocationState allocations, NetworkAllocator networkAllocator) {
        this.allocations = allocations;
        this.networkAllocator = networkAllocator;
    }

    @Override
    public boolean isAllocated(View view, String id) {
        return view.services()
                .get(id)
                .map(service -> isFullyAllocated(service, view))
                .orElse(true);
    }

    @Override
    public void allocate(Transaction tx, String id) throws NotAllocatableException {
        if (isAllocated(tx, id)) {
            return;
        }
        Service service = tx.services().get(id).orElseThrow();
        List<PortConfig> ports = ports(service, tx);
        List<VirtualIP> vips = virtualIps(service, tx);
        Service allocated = service.toBuilder()
                .setEndpoint(Endpoint.newBuilder()
                        .setSpec(endpointSpec(service))
                        .addAllPorts(ports)
                        .addAllVirtualIps(vips))
                .build();
        allocations.remove(service);
        allocations.add(allocated);
        tx.update(allocated);
    }

    private static EndpointSpec endpointSpec(Service service) {
        return SpecsInUse.effective(service).getEndpoint();
    }

    private static boolean isFullyAllocated(Service service, View view) {
        Endpoint endpoint = service.getEndpoint();
        return endpoint.hasSpec()
                && endpoint.getSpec().equals(endpointSpec(service))
                && endpoint.getPortsCount() == endpoint.getSpec().getPortsCount()
                && networksWithVip(endpoint).equals(Set.copyOf(networksNeedingVip(service, view)));
    }

    private static Set<String> networksWithVip(Endpoint endpoint) {
        Set<String> ids = new HashSet<>();
        endpoint.getVirtualIpsList().forEach(vip -> ids.add(vip.getNetworkId()));
        return ids;
    }

    /** Returns the networks on which the service needs a VIP. */
    private static List<String> networksNeedingVip(Service service, View view) {
        if (endpointSpec(service).getMode() != ResolutionMode.VIP) {
            return List.of();
        }
        return SpecsInUse.effective(service).getTask().getNetworksList().stream()
                .flatMap(config -> TaskAllocator.findNetwork(view, config.getTarget()).stream())
                .filter(Network::getSpansSwarm)
                .map(Network::getId)
                .distinct()
                .toList();
    }

    private List<PortConfig> ports(Service service, View view) throws NotAllocatableException {
        EndpointSpec spec = endpointSpec(service);
        Set<Port> taken = new HashSet<>();
        for (PortConfig requested : spec.getPortsList()) {
            Optional<Port> port = PublishedPorts.port(requested);
            if (port.isPresent()) {
                if (isIngress(requested)) {
                    requireFree(port.get(), service, view);
                }
                taken.add(port.get());
            }
        }
        List<PortConfig> allocated = new ArrayList<>();
        for (PortConfig requested : spec.getPortsList()) {
            if (isIngress(requested) && requested.getPublishedPort() == 0) {
                Optional<Port> previous = previousPorts(requested, service)
                        .filter(port -> !taken.contains(port))
                        .filter(port -> allocations
                                .ports()
                                .findOtherOwner(port, service.getId())
                                .isEmpty())
                        .findFirst();
                Port port = previous.isPresent()
                        ? previous.get()
                        : allocations.ports().allocateDynamic(requested.getProtocol(), taken);
                taken.add(port);
                allocated.add(
                        requested.toBuilder().setPublishedPort(port.number()).build());
            } else {
                allocated.add(requested);
            }
        }
        return allocated;
    }

    static boolean isIngress(PortConfig port) {
        return port.getPublishMode() == PublishMode.INGRESS;
    }

    private void requireFree(Port port, Service service, View view) throws NotAllocatableException {
        Optional<String> owner = allocations.ports().findOtherOwner(port, service.getId());
        if (owner.isPresent()) {
            String name = view.services()
                    .get(owner.get())
                    .map(other -> other.getSpec().getAnnotations().getName())
                    .orElse(owner.get());
            throw new NotAllocatableException("port " + port + " is already in use by service " + name);
        }
    }

    /** Returns the ingress ports that were allocated earlier for the same target port and protocol. */
    private static Stream<Port> previousPorts(PortConfig requested, Service service) {
        return service.getEndpoint().getPortsList().stream()
                .filter(ServiceAllocator::isIngress)
                .filter(port -> port.getTargetPort() == requested.getTargetPort())
                .filter(port -> port.getProtocol() == requested.getProtocol())
                .flatMap(port -> PublishedPorts.port(port).stream());
    }

    private List<VirtualIP> virtualIps(Service service, Transaction tx) throws NotAllocatableException {
        Set<String> previousNetworks = networksWithVip(service.getEndpoint());
        List<VirtualIP> allocated = new ArrayList<>();
        try {
            for (String network : networksNeedingVip(service, tx)) {
                networkAllocator.allocate(tx, network);
                virtualIps(network, service, tx)
                        .forEach(address -> allocated.add(VirtualIP.newBuilder()
                                .setNetworkId(network)
                                .setAddr(address)
                                .build()));
            }
            return allocated;
        } catch (NotAllocatableException e) {
            // Release the VIPs that this call allocated.
            allocated.stream()
                    .filter(vip -> !previousNetworks.contains(vip.getNetworkId()))
                    .forEach(vip -> allocations
                            .network(vip.getNetworkId())
                            .orElseThrow()
                            .release(service.getId(), List.of(vip.getAddr())));
            throw e;
        }
    }

    private List<String> virtualIps(String networkId, Service service, View view) throws NotAllocatableException {
        NetworkAddresses network = allocations.network(networkId).orElseThrow();
        List<String> previousAddresses = service.getEndpoint().getVirtualIpsList().stream()
                .filter(vip -> vip.getNetworkId().equals(networkId))
                .map(VirtualIP::getAddr)
                .toList();
        if (!previousAddresses.isEmpty() && network.claim(service.getId(), previousAddresses)) {
            return previousAddresses;
        }
        network.release(service.getId(), previousAddresses);
        return network.allocateForService(service.getId(), view.nodes().size());
    }
}
