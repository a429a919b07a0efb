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
                                : "the module br_netfilter is not loaded, and modprobe cannot find the module (package"
                                        + " kernel-modules-extra on Red Hat systems; for a container, load the module on its host)");
            }
            unmet.addAll(new NftablesRequirements(host).findMissing());
            unmet.addAll(checkVxlan(host, port));
        }
        return unmet;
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
            return List.of(
                    e.getMessage().matches(".*(Unknown device type|Operation not supported).*")
                            ? "the kernel has no module vxlan"
                            : "the kernel cannot create a VXLAN interface (" + e.getMessage() + ")");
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
