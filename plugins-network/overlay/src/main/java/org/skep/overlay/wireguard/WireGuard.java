package org.skep.overlay.wireguard;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.skep.api.SkepException;
import org.skep.api.network.Cidr;
import org.skep.api.network.NetworkMap;
import org.skep.overlay.config.DataPlaneConfig;
import org.skep.overlay.config.OverlayNetwork;
import org.skep.overlay.host.HostSystem;

/**
 * Manages the WireGuard interface that carries the traffic of encrypted networks between hosts. The tunnel has no
 * subnet: hosts use their data path addresses inside the tunnel, and only the VXLAN interfaces of encrypted networks
 * send through the tunnel. Not thread-safe.
 */
public final class WireGuard {

    /** The bytes that WireGuard adds to a packet. */
    public static final int OVERHEAD = 60;

    /**
     * An unroutable address for the WireGuard interface. With reverse path filtering, the kernel drops all input on an
     * interface that has no address.
     */
    private static final String PLACEHOLDER_ADDRESS = "127.0.0.2";

    private static final String USERSPACE_PROGRAM = "wireguard-go";
    private static final Path LINK_CONF_DIRECTORY = Path.of("/proc/sys/net/ipv4/conf", HostSystem.WIREGUARD_LINK);
    private static final Path TUN = Path.of("/dev/net/tun");
    private static final String TEST_INTERFACE = "skepwgtrial";

    private static final Pattern PEER = Pattern.compile("(?m)^(\\S+)\\s+([0-9.]+)/32$");

    private final HostSystem host;
    private final Consumer<String> keyListener;

    private boolean inKernel;

    /** The reason that this host cannot encrypt, or empty if it can. */
    private String unavailableReason = "WireGuard support has not been checked yet";

    private WireGuardKey key = WireGuardKey.NONE;

    /** The settings with which the interface was set up, or empty if it is not set up. */
    private Optional<LinkState> linkState = Optional.empty();

    /** The configured peers' public keys by data address, or null if they are unknown. */
    private Map<String, String> peers;

    private record LinkState(Optional<Integer> interfaceIndex, int port, Cidr dataAddress) {}

    /** @param keyListener receives this host's public key whenever it changes */
    public WireGuard(HostSystem host, Consumer<String> keyListener) {
        this.host = host;
        this.keyListener = keyListener;
    }

    /** Detects WireGuard support. An interface that exists from before a daemon restart keeps its key. */
    public void detect() throws InterruptedException {
        unavailableReason = findMissingRequirement(TEST_INTERFACE);
        if (!isAvailable()) {
            return;
        }
        String publicKey = interfaceExists()
                ? host.run("", "wg", "show", HostSystem.WIREGUARD_LINK, "public-key")
                        .strip()
                : "";
        if (WireGuardKey.isValidPublicKey(publicKey)) {
            key = new WireGuardKey(publicKey, Optional.empty());
            keyListener.accept(publicKey);
        } else {
            renewKey();
        }
    }

    /** Returns whether the host can encrypt. Has its own test interface, so that it can run beside {@link #detect}. */
    public static boolean isSupported(HostSystem host) throws InterruptedException {
        return new WireGuard(host, _ -> {}).findMissingRequirement("skepwginit").isEmpty();
    }

    private String findMissingRequirement(String testInterface) throws InterruptedException {
        if (host.findProgram("wg").isEmpty()) {
            return "wg is missing (package wireguard-tools)";
        }
        try {
            host.run(
                    "link add " + testInterface + " type wireguard\nlink del " + testInterface + "\n",
                    "ip",
                    "-batch",
                    "-");
            inKernel = true;
            return "";
        } catch (SkepException e) {
            if (host.findProgram(USERSPACE_PROGRAM).isEmpty()) {
                return "its kernel has no WireGuard, and wireguard-go is missing (package wireguard-go)";
            }
            return host.exists(TUN) ? "" : "its kernel has no WireGuard, and wireguard-go needs " + TUN;
        }
    }

    public boolean isAvailable() {
        return unavailableReason.isEmpty();
    }

    /** Returns a warning if encryption is unavailable or slow on this host. */
    public List<String> warnings() {
        if (!isAvailable()) {
            return List.of("encrypted networks are unavailable on this host: " + unavailableReason);
        }
        return inKernel
                ? List.of()
                : List.of("encrypted networks are slow on this host: its kernel has no WireGuard, "
                        + "so wireguard-go is used");
    }

    /**
     * Generates a key pair and publishes the public key. Until other hosts receive the key, they drop this host's
     * packets, and senders must retransmit.
     */
    public void renewKey() throws InterruptedException {
        if (!isAvailable()) {
            return;
        }
        WireGuardKey newKey = WireGuardKey.generate(host);
        if (interfaceExists()) {
            host.run(
                    newKey.privateKey().orElseThrow(),
                    "wg",
                    "set",
                    HostSystem.WIREGUARD_LINK,
                    "private-key",
                    "/dev/stdin");
        }
        key = newKey;
        keyListener.accept(key.publicKey());
    }

    /**
     * Creates and configures the interface if necessary.
     *
     * @param dataAddress this host's data path address
     * @throws SkepException if this host cannot encrypt
     */
    public void setUp(OverlayNetwork overlay, Optional<Cidr> dataAddress) throws InterruptedException {
        if (!isAvailable()) {
            throw encryptionUnavailable(overlay, "this host cannot encrypt: " + unavailableReason);
        }
        Cidr address = dataAddress.orElseThrow(
                () -> encryptionUnavailable(overlay, "this host has no IPv4 data path address (--data-path-addr)"));
        if (interfaceExists() && linkState.equals(Optional.of(linkState(overlay, address)))) {
            return;
        }
        if (!interfaceExists()) {
            createInterface();
        }
        Optional<Integer> underlayMtu = host.mtu(address);
        // With the underlay's MTU, a full-size packet of the ingress network is sent in fragments. With a smaller MTU,
        // the packet would be lost, because the ICMP error of the VXLAN interface does not pass through NAT.
        host.run(
                "link set " + HostSystem.WIREGUARD_LINK + " mtu " + host.underlayMtu(Optional.of(address)) + " up\n"
                        // Behind NAT, no real interface has the data path address that other hosts send to, so add that
                        // address here.
                        + "addr replace " + (underlayMtu.isPresent() ? PLACEHOLDER_ADDRESS : address.hostAddress())
                        + "/32 dev " + HostSystem.WIREGUARD_LINK
                        + "\n",
                "ip",
                "-batch",
                "-");
        host.write(LINK_CONF_DIRECTORY.resolve("rp_filter"), "2");
        try {
            host.run(
                    "", "wg", "set", HostSystem.WIREGUARD_LINK, "listen-port", String.valueOf(overlay.wireGuardPort()));
        } catch (SkepException e) {
            throw encryptionUnavailable(
                    overlay, "port " + overlay.wireGuardPort() + "/udp of this host: " + e.getMessage());
        }
        peers = null;
        linkState = Optional.of(linkState(overlay, address));
    }

    private LinkState linkState(OverlayNetwork overlay, Cidr dataAddress) {
        return new LinkState(host.interfaceIndex(HostSystem.WIREGUARD_LINK), overlay.wireGuardPort(), dataAddress);
    }

    private void createInterface() throws InterruptedException {
        if (key.privateKey().isEmpty()) {
            renewKey(); // The private key was lost with the previous interface.
        }
        if (inKernel) {
            host.run("", "ip", "link", "add", HostSystem.WIREGUARD_LINK, "type", "wireguard");
        } else {
            // Use a new session, so that the process outlives the daemon and ignores signals from its terminal.
            host.run("", "setsid", USERSPACE_PROGRAM, HostSystem.WIREGUARD_LINK);
        }
        host.run(key.privateKey().orElseThrow(), "wg", "set", HostSystem.WIREGUARD_LINK, "private-key", "/dev/stdin");
    }

    private static SkepException encryptionUnavailable(OverlayNetwork overlay, String reason) {
        return SkepException.external(
                "NO_ENCRYPTION", "network " + overlay.name() + " is encrypted, but " + reason, "", null);
    }

    /**
     * Configures a peer for each host that shares an encrypted network with this host. Deletes the interface if there
     * is no such network.
     */
    public void write(DataPlaneConfig config) throws InterruptedException {
        List<OverlayNetwork> encrypted =
                config.overlays().stream().filter(OverlayNetwork::encrypted).toList();
        if (encrypted.isEmpty()) {
            tearDown();
            return;
        }
        Map<String, String> current = peers == null ? readPeers() : peers;
        Map<String, String> desired = new HashMap<>();
        for (NetworkMap.Host other : config.hosts().values()) {
            String address = config.dataAddresses().get(other.nodeId());
            if (address != null
                    && !config.isLocal(other.nodeId())
                    && encrypted.stream().anyMatch(overlay -> other.addresses().containsKey(overlay.networkId()))) {
                if (WireGuardKey.isValidPublicKey(other.publicKey())) {
                    desired.put(address, other.publicKey());
                } else if (current.containsKey(address)) {
                    // Keep the old key, because a daemon that has just started may not have published its key yet. A
                    // host that rejoined has two node entries, and the new entry's key takes precedence.
                    desired.putIfAbsent(address, current.get(address));
                }
            }
        }
        updatePeers(current, desired, encrypted.get(0).wireGuardPort());
    }

    private void updatePeers(Map<String, String> current, Map<String, String> desired, int port)
            throws InterruptedException {
        List<String> command = new ArrayList<>(List.of("wg", "set", HostSystem.WIREGUARD_LINK));
        desired.forEach((address, peerKey) -> {
            if (!peerKey.equals(current.get(address))) {
                // The keepalive triggers a handshake immediately, so a new key takes effect as soon as it is received.
                command.addAll(
                        List.of("peer", peerKey, "endpoint", address + ":" + port, "allowed-ips", address + "/32"));
                command.addAll(List.of("persistent-keepalive", "25"));
            }
        });
        Set<String> removed = new HashSet<>(current.values());
        removed.removeAll(desired.values());
        removed.forEach(old -> command.addAll(List.of("peer", old, "remove")));
        if (!desired.equals(current)) {
            peers = null;
            host.run("", command.toArray(String[]::new));
        }
        peers = desired;
    }

    private Map<String, String> readPeers() throws InterruptedException {
        Map<String, String> found = new HashMap<>();
        Matcher lines = PEER.matcher(host.run("", "wg", "show", HostSystem.WIREGUARD_LINK, "allowed-ips"));
        while (lines.find()) {
            found.put(lines.group(2), lines.group(1));
        }
        return found;
    }

    /** Deletes the interface. */
    public void tearDown() throws InterruptedException {
        linkState = Optional.empty();
        if (interfaceExists()) {
            host.run("", "ip", "link", "del", HostSystem.WIREGUARD_LINK);
            if (key.privateKey().isEmpty()) {
                renewKey();
            }
        }
    }

    private boolean interfaceExists() {
        return host.exists(LINK_CONF_DIRECTORY); // This also finds an interface that is down.
    }
}
