package org.skep.itests.cluster.soak;

import java.time.Duration;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.stream.Stream;
import org.skep.itests.hosts.VirtualHost;

/** The faults that can be injected into a host or its links, and how each is repaired. */
enum Fault {
    DAEMON_KILLED(
            (host, others) -> host.skepd().kill(),
            (host, others) -> host.skepd().launch()),
    POWER_LOST(
            (host, others) -> host.powerOff(),
            (host, others) -> host.powerOn().skepd().launch()),
    FROZEN((host, others) -> host.freeze(), (host, others) -> host.thaw()),
    DISK_SLOW((host, others) -> host.throttleDisk(), (host, others) -> host.unthrottleDisk()),
    DISK_FULL((host, others) -> host.fillDisk(), (host, others) -> host.freeDisk()),
    CLOCK_AHEAD(
            (host, others) -> host.skepd().setClockOffset(Duration.ofHours(1)),
            (host, others) -> host.skepd().setClockOffset(Duration.ZERO)),
    CUT_OFF(
            (host, others) -> {
                drop(List.of(host), others);
                drop(others, List.of(host));
            },
            Fault::clearDrops),
    DEAF((host, others) -> drop(others, List.of(host)), Fault::clearDrops),
    MUTE((host, others) -> drop(List.of(host), others), Fault::clearDrops);

    private final BiConsumer<VirtualHost, List<VirtualHost>> inject;
    private final BiConsumer<VirtualHost, List<VirtualHost>> repair;

    Fault(BiConsumer<VirtualHost, List<VirtualHost>> inject, BiConsumer<VirtualHost, List<VirtualHost>> repair) {
        this.inject = inject;
        this.repair = repair;
    }

    /** @param others for a network fault, the hosts at the other end of the affected links */
    void inject(VirtualHost host, List<VirtualHost> others) {
        inject.accept(host, others);
    }

    void repair(VirtualHost host, List<VirtualHost> others) {
        repair.accept(host, others);
    }

    boolean isNetworkFault() {
        return this == CUT_OFF || this == DEAF || this == MUTE;
    }

    private static void drop(List<VirtualHost> from, List<VirtualHost> to) {
        from.stream().filter(VirtualHost::isOn).forEach(sender -> to.forEach(sender::dropTo));
    }

    private static void clearDrops(VirtualHost host, List<VirtualHost> others) {
        Stream.concat(Stream.of(host), others.stream())
                .filter(VirtualHost::isOn)
                .forEach(VirtualHost::clearDrops);
    }
}
