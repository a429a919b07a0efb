package org.skep.overlay.check;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import org.skep.api.SkepException;
import org.skep.overlay.host.HostSystem;

/** The programs and kernel features that overlay networks require. */
final class HostRequirements {

    private static final String TEST_INTERFACE = "svtrial";

    /** The highest VXLAN ID, which is unlikely to be in use. */
    private static final int TEST_VNI = 0xffffff;

    private static final Path BRIDGE_FILTER = Path.of("/proc/sys/net/bridge/bridge-nf-call-iptables");

    private static final Map<String, String> PACKAGES_BY_PROGRAM =
            Map.of("ip", "iproute2", "bridge", "iproute2", "nft", "nftables", "iptables", "iptables");

    private static final String NFTABLES_FEATURE_PROBE = """
            table ip skep_trial {
              map zones { typeof ether saddr : ct zone; }
              chain early {
                type filter hook prerouting priority -300;
                socket transparent 0 ct original zone set ether saddr map @zones
              }
              chain pre {
                type nat hook prerouting priority -105;
                fib daddr type local meta l4proto tcp dnat ip addr . port to numgen inc mod 1 map { 0 : 192.0.2.1 . 80 }
              }
            }
            """;

    private HostRequirements() {}

    /**
     * Returns one message per unmet requirement.
     *
     * @param port the swarm's VXLAN UDP port, if known
     */
    static List<String> findMissing(HostSystem host, String user, OptionalInt port) throws InterruptedException {
        if (!"root".equals(user)) {
            return List.of("skepd does not run as root");
        }
        List<String> unmet = new ArrayList<>(PACKAGES_BY_PROGRAM.entrySet().stream()
                .filter(program -> host.findProgram(program.getKey()).isEmpty())
                .map(program -> program.getKey() + " is missing (package " + program.getValue() + ")")
                .sorted()
                .toList());
        if (unmet.isEmpty()) {
            if (!host.exists(BRIDGE_FILTER) && !succeeds(host, "modprobe", "-n", "-q", "br_netfilter")) {
                unmet.add(
                        host.findProgram("modprobe").isEmpty()
                                ? "modprobe is missing (package kmod), and the module br_netfilter is not loaded"
                                : "the kernel has no module br_netfilter (package kernel-modules-extra on Red Hat systems)");
            }
            unmet.addAll(checkNftables(host));
            unmet.addAll(checkVxlan(host, port));
        }
        return unmet;
    }

    /** Dry-runs a table with the least widely supported kinds of rules. */
    private static List<String> checkNftables(HostSystem host) throws InterruptedException {
        try {
            host.run(NFTABLES_FEATURE_PROBE, "nft", "-c", "-f", "-");
            return List.of();
        } catch (SkepException e) {
            return List.of("nftables 0.9.8 or later and Linux 5.4 or later are required (" + e.getMessage() + ")");
        }
    }

    private static boolean succeeds(HostSystem host, String... command) throws InterruptedException {
        try {
            host.run("", command);
            return true;
        } catch (SkepException e) {
            return false;
        }
    }

    private static List<String> checkVxlan(HostSystem host, OptionalInt port) throws InterruptedException {
        if (host.exists(Path.of("/proc/sys/net/ipv4/conf", TEST_INTERFACE))) {
            host.run("", "ip", "link", "del", TEST_INTERFACE);
        }
        try {
            host.run(
                    "link add " + TEST_INTERFACE + " type vxlan id " + TEST_VNI + " dstport " + port.orElse(4789)
                            + "\n",
                    "ip",
                    "-batch",
                    "-");
        } catch (SkepException e) {
            return List.of("the kernel cannot create a VXLAN interface (" + e.getMessage() + ")");
        }
        try {
            // The kernel binds the port only when the interface comes up.
            return port.isEmpty() || succeeds(host, "ip", "link", "set", TEST_INTERFACE, "up")
                    ? List.of()
                    : List.of("UDP port " + port.getAsInt()
                            + " is in use by another program (find it with \"ss -ulpn\")");
        } finally {
            host.run("", "ip", "link", "del", TEST_INTERFACE);
        }
    }
}
