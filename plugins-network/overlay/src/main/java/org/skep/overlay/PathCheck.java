package org.skep.overlay;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.skep.api.network.HostPath;
import org.skep.api.network.NetworkMap;

/**
 * Finds out how this host reaches others on a network, and what is in the way. A name server listens for tasks on each host,
 * so that its answers show what passes between tasks.
 *
 * @param mtu of this host on the network
 */
record PathCheck(Wire wire, Overlay overlay, int mtu) {

    /** Few, so that a large swarm does not drown a host in answers. */
    private static final int AT_ONCE = 8;

    private static final long PATIENCE_SECONDS = 30;

    private static final int SMALL = 100;
    private static final int TRIES = 3;

    /** @return without hosts for which there was no time */
    List<HostPath> all(NetworkMap map) throws InterruptedException {
        List<Callable<HostPath>> looks = new ArrayList<>();
        for (NetworkMap.Host host : map.hosts().values()) {
            Optional<Ipv4> there = Ipv4.parse(host.addresses().getOrDefault(overlay.networkId(), ""));
            if (there.isPresent() && !host.nodeId().equals(map.nodeId())) {
                looks.add(() -> one(host, there.get()));
            }
        }
        ExecutorService threads = Executors.newFixedThreadPool(AT_ONCE, task -> {
            Thread thread = new Thread(task, "overlay-check");
            thread.setDaemon(true);
            return thread;
        });
        try {
            List<HostPath> paths = new ArrayList<>();
            for (Future<HostPath> look : threads.invokeAll(looks, PATIENCE_SECONDS, TimeUnit.SECONDS)) {
                if (!look.isCancelled()) {
                    paths.add(look.get());
                }
            }
            return paths;
        } catch (ExecutionException e) {
            throw new IllegalStateException(e.getCause());
        } finally {
            threads.shutdownNow();
        }
    }

    HostPath one(NetworkMap.Host host, Ipv4 there) {
        Optional<Wire.Answer> answer = best(there);
        if (answer.isEmpty()) {
            return silent(host, there);
        }
        int largest = largest(there);
        String trouble = "";
        if (largest < mtu) {
            trouble = "packets of more than " + largest + " bytes get lost, though the network has an MTU of " + mtu
                    + ": make it anew with --opt " + Overlay.MTU + "=" + largest
                    + ", or let larger ones pass between the hosts";
        } else if (!answer.get().names()) {
            trouble = "the name server there does not know the services of the network";
        }
        return new HostPath(
                host.nodeId(),
                true,
                largest,
                answer.get().roundTrip(),
                answer.get().names(),
                trouble);
    }

    /** The quickest of some: others waited for a busy host. */
    private Optional<Wire.Answer> best(Ipv4 there) {
        Optional<Wire.Answer> best = Optional.empty();
        for (int i = 0; i < TRIES; i++) {
            Optional<Wire.Answer> next = wire.ask(there, SMALL);
            if (best.isEmpty()
                    || next.isPresent()
                            && next.get().roundTrip().compareTo(best.get().roundTrip()) < 0) {
                best = next;
            }
        }
        return best;
    }

    private int largest(Ipv4 there) {
        int passes = SMALL;
        int lost = mtu + 1;
        for (int size = mtu; lost - passes > 1; size = (passes + lost) / 2) {
            if (passes(there, size)) {
                passes = size;
            } else {
                lost = size;
            }
        }
        return passes;
    }

    /** One may get lost by chance, but not two. */
    private boolean passes(Ipv4 there, int size) {
        return Stream.generate(() -> wire.ask(there, size)).limit(2).anyMatch(Optional::isPresent);
    }

    private HostPath silent(NetworkMap.Host host, Ipv4 there) {
        boolean reached = true;
        String trouble;
        if (wire.hearsTcp(there)) {
            trouble = "nobody answers for the names of the swarm there: does skepd run?";
        } else if (wire.pings(there)) {
            trouble = "pings pass, but neither UDP nor TCP: the network card spoils checksums of packets in packets;"
                    + " try \"ethtool -K LINK tx-checksum-ip-generic off\" on both hosts";
        } else {
            reached = false;
            trouble = Ipv4.parse(host.dataAddress()).filter(wire::pingsDirectly).isPresent()
                    ? "the hosts reach each other, but not over UDP port " + overlay.wirePort()
                            + ": let it pass their firewalls"
                    : "the hosts do not reach each other's data addresses, which \"node inspect\" shows";
        }
        return new HostPath(host.nodeId(), reached, 0, Duration.ZERO, false, trouble);
    }
}
