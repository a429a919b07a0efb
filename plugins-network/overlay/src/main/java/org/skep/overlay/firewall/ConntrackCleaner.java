package org.skep.overlay.firewall;

import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.skep.api.SkepException;
import org.skep.api.network.Cidr;
import org.skep.api.network.NetworkMap;
import org.skep.api.runtime.PublishedPort;
import org.skep.overlay.config.DataPlaneConfig;
import org.skep.overlay.config.IngressPort;
import org.skep.overlay.config.OverlayNetwork;
import org.skep.overlay.config.PortReservations;
import org.skep.overlay.host.HostSystem;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Deletes conntrack entries that route to removed tasks, so that a client's next packet gets a response instead of
 * waiting for a TCP timeout. Also deletes UDP flows that started before the destination port was published, so that
 * those flows reach tasks.
 */
public final class ConntrackCleaner {

    private static final Logger LOG = LoggerFactory.getLogger(ConntrackCleaner.class);
    private static final String PROGRAM = "conntrack";

    /** A flow's protocol, state (if the protocol has states) and reply source. */
    private static final Pattern FLOW = Pattern.compile("(?m)^(\\w+) [\\d ]+(?:([A-Z_\\d]+) )?src=.*? src=(\\S+) ");

    /**
     * A flow whose reply source equals the flow's original destination, which means that no DNAT applies to the flow.
     */
    private static final Pattern UNTRANSLATED_FLOW =
            Pattern.compile(" dst=(\\S+) sport=\\d+ dport=(\\d+) .*src=\\1 .* sport=\\2 ");

    /** A flow's original destination and its reply source. */
    private static final Pattern DESTINATION_AND_REPLY_SOURCE = Pattern.compile("(?m)^.*? dst=(\\S+) .*? src=(\\S+) ");

    /**
     * The maximum number of addresses to list with one conntrack run each. Every run scans the whole table, so for more
     * addresses a single unfiltered run is cheaper.
     */
    private static final int MAX_FILTERED_LISTINGS = 4;

    private final HostSystem host;
    /** Null until the first update, which also deletes flows to tasks that ended while the daemon was down. */
    private Set<ServiceRules> previousServices;

    private Set<IngressPort> previousPorts = Set.of();
    private Set<String> downTaskAddresses = Set.of();

    public ConntrackCleaner(HostSystem host) {
        this.host = host;
    }

    public void update(DataPlaneConfig config, Collection<ServiceRules> services) throws InterruptedException {
        Set<ServiceRules> current = Set.copyOf(services);
        if (previousServices == null) {
            previousServices = Set.of();
            deleteFlows("ipv4", findStaleTargets(config, services));
        }
        Set<String> removedTaskAddresses = removedValues(
                current, service -> config.overlays().stream().flatMap(overlay -> service.addresses(overlay).stream()));
        // A host resets TCP connections to a closed port, but UDP flows would keep going to that port indefinitely.
        Set<String> staleUdpEndpoints = removedValues(current, service -> service.udpHostPorts().stream());
        previousServices = current;
        staleUdpEndpoints.addAll(findUntranslatedUdpEndpoints(config.reservedPorts()));
        for (String endpoint : staleUdpEndpoints) {
            String[] parts = endpoint.split(" ");
            run("-D", "ipv4", "-p", "udp", "--reply-src", parts[0], "--reply-port-src", parts[1]);
        }
        deleteFlows("ipv4", removedTaskAddresses);
    }

    private Set<String> findStaleTargets(DataPlaneConfig config, Collection<ServiceRules> services)
            throws InterruptedException {
        Set<String> targets = findNatTargets("ipv4", config.overlays());
        config.hosts()
                .values()
                .forEach(other -> other.addresses()
                        .values()
                        .forEach(address ->
                                Cidr.parseIpv4(address).map(Cidr::hostAddress).ifPresent(targets::remove)));
        for (OverlayNetwork overlay : config.overlays()) {
            services.forEach(service -> service.addresses(overlay).forEach(targets::remove));
        }
        return targets;
    }

    /** Returns the DNAT targets of all flows into the given networks, excluding this host's standalone containers. */
    public Set<String> findNatTargets(String family, Collection<OverlayNetwork> overlays) throws InterruptedException {
        Set<String> targets = new HashSet<>();
        Matcher flows = DESTINATION_AND_REPLY_SOURCE.matcher(overlays.isEmpty() ? "" : run("-L", family));
        while (flows.find()) {
            String replySource = flows.group(2);
            if (!replySource.equals(flows.group(1))
                    && overlays.stream()
                            .anyMatch(overlay ->
                                    overlay.containsAddress(replySource) && !overlay.isInContainerRange(replySource))) {
                targets.add(Cidr.parseIpv6(replySource).map(Cidr::hostAddress).orElse(replySource));
            }
        }
        return targets;
    }

    /**
     * Finds UDP flows that predate a newly published port. The kernel applies NAT only to a flow's first packet, so
     * these flows still go to this host.
     *
     * @return "ADDRESS PORT" for each local endpoint with such a flow
     */
    private Set<String> findUntranslatedUdpEndpoints(Set<IngressPort> currentPorts) throws InterruptedException {
        Set<String> newPorts = currentPorts.stream()
                .filter(port -> port.protocol() == PublishedPort.Protocol.UDP
                        && port.number() != PortReservations.DNS_PORT
                        && !previousPorts.contains(port))
                .map(port -> String.valueOf(port.number()))
                .collect(Collectors.toSet());
        previousPorts = currentPorts;
        Set<String> endpoints = new HashSet<>();
        if (!newPorts.isEmpty()) {
            Matcher flows = UNTRANSLATED_FLOW.matcher(run("-L", "ipv4", "-p", "udp"));
            while (flows.find()) {
                if (newPorts.contains(flows.group(2))) {
                    endpoints.add(flows.group(1) + " " + flows.group(2));
                }
            }
            // Keep only local endpoints (the MTU lookup finds only this host's addresses), so that outgoing flows to
            // the same port on other hosts are not deleted.
            endpoints.removeIf(endpoint ->
                    Cidr.parseIpv4(endpoint.split(" ")[0]).flatMap(host::mtu).isEmpty());
        }
        return endpoints;
    }

    /**
     * Deletes UDP flows to tasks on down hosts, which would otherwise last as long as the client keeps sending. A down
     * host's tasks may still be running if only its daemon has stopped, so this keeps TCP connections, and the flows of
     * services that have no other backend.
     */
    public void deleteUdpFlowsToDownHosts(NetworkMap map) throws InterruptedException {
        Set<String> ipv4Addresses = new HashSet<>();
        Set<String> ipv6Addresses = new HashSet<>();
        if (map.hosts().values().stream().anyMatch(NetworkMap.Host::down)) {
            Set<String> servicesWithBackends = map.tasks().values().stream()
                    .filter(NetworkMap.Task::serving)
                    .map(NetworkMap.Task::serviceId)
                    .collect(Collectors.toSet());
            for (NetworkMap.Task task : map.tasks().values()) {
                NetworkMap.Host taskHost = map.hosts().get(task.nodeId());
                if (taskHost != null
                        && taskHost.down()
                        && !task.serving()
                        && servicesWithBackends.contains(task.serviceId())) {
                    for (NetworkMap.Attachment attachment : task.networks().values()) {
                        attachment
                                .address()
                                .flatMap(Cidr::parseIpv4)
                                .map(Cidr::hostAddress)
                                .ifPresent(ipv4Addresses::add);
                        attachment
                                .ipv6Address()
                                .flatMap(Cidr::parseIpv6)
                                .map(Cidr::hostAddress)
                                .ifPresent(ipv6Addresses::add);
                    }
                }
            }
        }
        Set<String> previouslyDown = downTaskAddresses;
        downTaskAddresses = new HashSet<>(ipv4Addresses);
        downTaskAddresses.addAll(ipv6Addresses);
        ipv4Addresses.removeAll(previouslyDown);
        ipv6Addresses.removeAll(previouslyDown);
        deleteFlows("ipv4", ipv4Addresses, "udp"::equals);
        deleteFlows("ipv6", ipv6Addresses, "udp"::equals);
    }

    /** Deletes the open flows that are routed to the given addresses, which must be of the given family. */
    public void deleteFlows(String family, Set<String> addresses) throws InterruptedException {
        deleteFlows(family, addresses, protocol -> true);
    }

    /**
     * Deletes the matching flows, except TCP flows in TIME_WAIT. conntrack first reads the table and then deletes each
     * match by its addresses and ports. If a new connection has reused the addresses and ports of a TIME_WAIT flow in
     * between, conntrack would delete the new connection, which would then hang.
     */
    private void deleteFlows(String family, Set<String> addresses, Predicate<String> protocolFilter)
            throws InterruptedException {
        Set<List<String>> filters = new LinkedHashSet<>();
        Matcher flows = FLOW.matcher(listFlows(family, addresses));
        while (flows.find()) {
            String protocol = flows.group(1);
            String state = protocol.equals("tcp") ? flows.group(2) : null;
            String address =
                    Cidr.parseIpv6(flows.group(3)).map(Cidr::hostAddress).orElse(flows.group(3));
            if (addresses.contains(address) && protocolFilter.test(protocol) && !"TIME_WAIT".equals(state)) {
                filters.add(
                        state == null
                                ? List.of("-p", protocol, "--reply-src", address)
                                : List.of("-p", protocol, "--state", state, "--reply-src", address));
            }
        }
        for (List<String> filter : filters) {
            run("-D", family, filter.toArray(String[]::new));
        }
    }

    private String listFlows(String family, Set<String> replySources) throws InterruptedException {
        if (replySources.size() > MAX_FILTERED_LISTINGS) {
            return run("-L", family);
        }
        StringBuilder flows = new StringBuilder();
        for (String address : replySources) {
            flows.append(run("-L", family, "--reply-src", address));
        }
        return flows.toString();
    }

    private String run(String action, String family, String... filter) throws InterruptedException {
        if (host.findProgram(PROGRAM).isEmpty()) {
            return "";
        }
        List<String> command = new ArrayList<>(List.of(PROGRAM, action, "-f", family));
        command.addAll(List.of(filter));
        try {
            return host.run("", command.toArray(String[]::new));
        } catch (SkepException e) {
            // Ignore the failure, because conntrack also fails if no flow matches.
            LOG.trace("No flows deleted by {}", command, e);
            return "";
        }
    }

    /** Returns the values that changed services had before and no longer have. Skips unchanged services. */
    private Set<String> removedValues(Set<ServiceRules> current, Function<ServiceRules, Stream<String>> values) {
        Set<String> result = previousServices.stream()
                .filter(service -> !current.contains(service))
                .flatMap(values)
                .collect(Collectors.toCollection(HashSet::new));
        current.stream()
                .filter(service -> !previousServices.contains(service))
                .flatMap(values)
                .forEach(result::remove);
        return result;
    }
}
