package org.skep.overlay.check;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.skep.api.network.Cidr;
import org.skep.api.network.HostPath;
import org.skep.api.network.NetworkMap;
import org.skep.api.util.Threads;
import org.skep.overlay.config.OverlayNetwork;

/**
 * Tests connectivity from this host to the other hosts on an overlay network, and diagnoses failures. The check queries
 * each host's DNS server, because DNS packets take the same path as traffic between tasks.
 *
 * @param mtu this host's MTU on the network
 */
public record ConnectivityCheck(PeerProbe probe, OverlayNetwork overlay, int mtu) {

    /** Low, so that responses from a large swarm do not flood this host. */
    private static final int PARALLELISM = 8;

    private static final long TIMEOUT_SECONDS = 30;

    private static final int SMALL_PACKET_SIZE = 100;
    private static final int ATTEMPTS = 3;

    /** Checks all other hosts. The result omits hosts whose check did not finish in time. */
    public List<HostPath> checkAll(NetworkMap map) throws InterruptedException {
        List<Callable<HostPath>> checks = new ArrayList<>();
        for (NetworkMap.Host host : map.hosts().values()) {
            Optional<Cidr> peerAddress = Cidr.parseIpv4(host.addresses().getOrDefault(overlay.networkId(), ""));
            if (peerAddress.isPresent() && !host.nodeId().equals(map.nodeId())) {
                checks.add(() -> checkHost(host, peerAddress.get()));
            }
        }
        ExecutorService threads = Threads.pool("overlay-check", PARALLELISM);
        try {
            List<HostPath> paths = new ArrayList<>();
            for (Future<HostPath> result : threads.invokeAll(checks, TIMEOUT_SECONDS, TimeUnit.SECONDS)) {
                if (!result.isCancelled()) {
                    paths.add(result.get());
                }
            }
            return paths;
        } catch (ExecutionException e) {
            throw new IllegalStateException(e.getCause());
        } finally {
            threads.shutdownNow();
        }
    }

    HostPath checkHost(NetworkMap.Host host, Cidr peerAddress) {
        Optional<PeerProbe.DnsResponse> response = fastestResponse(peerAddress);
        if (response.isEmpty() && probe.respondsToTcp(peerAddress)) {
            // The path works, so the DNS server may only be busy.
            response = fastestResponse(peerAddress);
        }
        if (response.isEmpty()) {
            return diagnoseNoResponse(host, peerAddress);
        }
        int pathMtu = findPathMtu(peerAddress);
        String problem = "";
        if (pathMtu < mtu) {
            problem = "packets larger than " + pathMtu + " bytes are lost, but the network's MTU is " + mtu
                    + ": recreate the network with --opt " + OverlayNetwork.MTU + "=" + pathMtu
                    + ", or raise the MTU between the hosts";
        } else if (!response.get().resolved()) {
            problem = "the node's DNS server cannot resolve the network's services";
        }
        return new HostPath(
                host.nodeId(),
                true,
                pathMtu,
                response.get().roundTrip(),
                response.get().resolved(),
                problem);
    }

    /** Returns the fastest of several responses, because a busy host delays some of them. */
    private Optional<PeerProbe.DnsResponse> fastestResponse(Cidr peerAddress) {
        Optional<PeerProbe.DnsResponse> fastest = Optional.empty();
        for (int i = 0; i < ATTEMPTS; i++) {
            Optional<PeerProbe.DnsResponse> next = probe.queryDns(peerAddress, SMALL_PACKET_SIZE);
            if (fastest.isEmpty()
                    || next.isPresent()
                            && next.get().roundTrip().compareTo(fastest.get().roundTrip()) < 0) {
                fastest = next;
            }
        }
        return fastest;
    }

    private int findPathMtu(Cidr peerAddress) {
        int largestDelivered = SMALL_PACKET_SIZE;
        int smallestLost = mtu + 1;
        for (int size = mtu; smallestLost - largestDelivered > 1; size = (largestDelivered + smallestLost) / 2) {
            if (isDelivered(peerAddress, size)) {
                largestDelivered = size;
            } else {
                smallestLost = size;
            }
        }
        return largestDelivered;
    }

    /** Sends up to two packets, because one may be lost by chance. */
    private boolean isDelivered(Cidr peerAddress, int size) {
        return Stream.generate(() -> probe.queryDns(peerAddress, size)).limit(2).anyMatch(Optional::isPresent);
    }

    private HostPath diagnoseNoResponse(NetworkMap.Host host, Cidr peerAddress) {
        boolean reached = true;
        String problem;
        if (probe.respondsToTcp(peerAddress)) {
            problem = "the node's DNS server does not respond: check that skepd is running there";
        } else if (probe.pingOverlay(peerAddress)) {
            problem = "ping works, but UDP and TCP do not: the network card corrupts the checksums of VXLAN packets;"
                    + " try \"ethtool -K LINK tx-checksum-ip-generic off\" on both hosts";
        } else {
            reached = false;
            problem = Cidr.parseIpv4(host.dataAddress())
                            .filter(probe::pingUnderlay)
                            .isPresent()
                    ? "the hosts reach each other, but not over UDP port " + overlay.underlayPort()
                            + ": open it in their firewalls"
                    : "the hosts cannot reach each other's data path addresses, which \"node inspect\" shows";
        }
        return new HostPath(host.nodeId(), reached, 0, Duration.ZERO, false, problem);
    }
}
