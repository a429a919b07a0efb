package org.skep.node.address;

import java.net.Inet4Address;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.skep.api.SkepException;
import org.skep.control.SwarmLifecycle;
import org.skep.daemon.Endpoint;
import org.skep.daemon.NodeAddresses;
import org.skep.node.state.AddressConfig;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Resolves a node's listen, advertise and data path addresses from the command-line options and the host's interfaces.
 */
public final class AddressResolver {

    private static final Logger LOG = LoggerFactory.getLogger(AddressResolver.class);

    private static final String WILDCARD_ADDRESS = "0.0.0.0";
    private static final int MAX_PORT = 65_535;
    private static final String LOOPBACK = "127.0.0.1";

    /** Bridges that container engines create. Other hosts cannot reach their addresses. */
    private static final Pattern ENGINE_BRIDGES = Pattern.compile("docker0|docker_gwbridge|br-[0-9a-f]{12}");

    private static final Pattern IP_LITERAL = Pattern.compile("[0-9.]+|.*:.*");

    private final HostNetworkInfo host;
    private final String defaultListenAddress;

    public AddressResolver(HostNetworkInfo host) {
        this(host, Optional.empty());
    }

    /** @param publishAddress the daemon's only address, if a setting limits the daemon to loopback */
    public AddressResolver(HostNetworkInfo host, Optional<String> publishAddress) {
        this.host = host;
        defaultListenAddress = publishAddress.orElse(WILDCARD_ADDRESS);
    }

    /**
     * Chooses the addresses of a node that initializes or joins a swarm.
     *
     * @param remote the manager to join; if several addresses qualify, the one that routes to the manager is used
     * @throws SkepException {@code INVALID_ADDRESS}, with the available addresses in the hint
     */
    public AddressConfig choose(SwarmLifecycle.Addresses options, Optional<Endpoint> remote) {
        Endpoint listen = Endpoint.parse(options.listen().orElse(defaultListenAddress), Endpoint.MANAGER_PORT);
        checkPort(listen);
        String bindAddress = resolveListenHost(listen.host());
        String dataPath = options.dataPath().orElse("");
        if (!dataPath.isEmpty()) {
            checkLocal(dataPath, resolveAdvertiseHost(dataPath), "");
        }
        if (options.advertise().isPresent()) {
            Endpoint requested = Endpoint.parse(options.advertise().get(), listen.port());
            checkPort(requested);
            Endpoint advertise = new Endpoint(resolveAdvertiseHost(requested.host()), requested.port());
            if (options.listen().isEmpty()) {
                checkLocal(
                        requested.host(),
                        advertise.host(),
                        "; if the address is forwarded to this host (NAT), add --listen-addr " + WILDCARD_ADDRESS);
            }
            return new AddressConfig(
                    listen.toString(), advertise, requested.host(), dataPath, !resolvesToThisHost(advertise.host()));
        }
        String chosen = isWildcard(bindAddress) ? detectAddress(remote) : bindAddress;
        return new AddressConfig(listen.toString(), new Endpoint(chosen, listen.port()), "", dataPath, false);
    }

    /** Returns a warning if the host no longer has its advertise address. */
    public Optional<String> findLostAddress(AddressConfig config) {
        String address = config.advertise().host();
        List<String> available = externalAddresses();
        // Do not warn if the host has no address at all: its network is down, and the same address is expected to
        // return.
        if (config.behindNat() || isLocal(address) || available.isEmpty()) {
            return Optional.empty();
        }
        return Optional.of("this host no longer has its advertise address " + address + "; its addresses are "
                + String.join(", ", available));
    }

    /**
     * Chooses a new advertise address if the host has lost the current one. An address that the user specified is never
     * changed.
     */
    public AddressConfig refresh(AddressConfig previous, Optional<Endpoint> remote) {
        String address = previous.advertise().host();
        if (isLocal(address)) {
            return previous;
        }
        boolean fixedAddress = !previous.requestedAdvertise().isEmpty()
                && findInterface(previous.requestedAdvertise()).isEmpty();
        if (fixedAddress) {
            LOG.debug(
                    "The advertise address {} is no longer on this host; available addresses: {}",
                    address,
                    describeAddresses());
            return previous;
        }
        try {
            String bindAddress = resolveListenHost(
                    Endpoint.parse(previous.listen(), Endpoint.MANAGER_PORT).host());
            String replacement = !previous.requestedAdvertise().isEmpty()
                    ? resolveAdvertiseHost(previous.requestedAdvertise())
                    : isWildcard(bindAddress) ? detectAddress(remote) : bindAddress;
            if (parseLiteral(replacement).isLoopbackAddress()) {
                // The network is down or not up yet, so keep the previous address.
                return previous;
            }
            LOG.info("This host no longer has the address {}; advertising {} instead", address, replacement);
            return previous.withAdvertise(
                    new Endpoint(replacement, previous.advertise().port()));
        } catch (SkepException e) {
            LOG.debug(
                    "The advertise address {} is no longer on this host, and no replacement could be chosen: {}",
                    address,
                    e.line());
            return previous;
        }
    }

    /**
     * Resolves the configuration against the host's current addresses. If the listen address is gone, the manager
     * listens on loopback.
     */
    public NodeAddresses resolve(AddressConfig config) {
        Endpoint listen = Endpoint.parse(config.listen(), Endpoint.MANAGER_PORT);
        String bindAddress;
        try {
            bindAddress = resolveListenHost(listen.host());
        } catch (SkepException e) {
            LOG.error("{}; listening on {} instead", e.line(), LOOPBACK);
            bindAddress = LOOPBACK;
        }
        return new NodeAddresses(
                new Endpoint(bindAddress, listen.port()),
                config.advertise(),
                dataPath(config).orElseGet(() -> {
                    LOG.error(
                            "Data path interface {} has no address: overlay networks cannot reach other nodes",
                            config.dataPath());
                    return LOOPBACK;
                }));
    }

    /** Returns the address for overlay network traffic, or empty if the data path interface has no address. */
    public Optional<String> dataPath(AddressConfig config) {
        if (config.dataPath().isEmpty()) {
            return Optional.of(config.advertise().host());
        }
        try {
            return Optional.of(resolveAdvertiseHost(config.dataPath()));
        } catch (SkepException e) {
            LOG.debug("No data path: {}", e.line());
            return Optional.empty();
        }
    }

    private static void checkPort(Endpoint endpoint) {
        if (endpoint.port() == MAX_PORT) {
            throw invalid("cannot use port " + MAX_PORT + ": Raft requires the next port too", "use a lower port");
        }
    }

    private String resolveListenHost(String value) {
        if (IP_LITERAL.matcher(value).matches()) {
            InetAddress address = parseLiteral(value);
            if (!address.isAnyLocalAddress() && !isLocal(value)) {
                throw invalid(
                        "listen address " + value + " is not on this host",
                        "available addresses: " + describeAddresses());
            }
            return format(address);
        }
        return findInterface(value)
                .map(AddressResolver::singleAddress)
                .orElseThrow(() -> invalid(
                        "cannot listen on '" + value + "': there is no such interface",
                        "use an address or interface of this host, not a host name: " + describeAddresses()));
    }

    private String resolveAdvertiseHost(String value) {
        if (IP_LITERAL.matcher(value).matches()) {
            InetAddress address = parseLiteral(value);
            if (address.isAnyLocalAddress()) {
                throw invalid(
                        "cannot advertise " + value + ": other hosts cannot reach it",
                        "use an address of this host: " + describeAddresses());
            }
            return format(address);
        }
        Optional<HostNetworkInfo.Interface> networkInterface = findInterface(value);
        if (networkInterface.isPresent()) {
            return singleAddress(networkInterface.get());
        }
        if (resolve(value).isEmpty()) {
            throw invalid(
                    "cannot advertise '" + value + "': it is neither an interface nor a resolvable host name",
                    "use an address of this host: " + describeAddresses());
        }
        // Keep the host name, because its address may change.
        return value;
    }

    private List<InetAddress> resolve(String name) {
        try {
            return host.resolve(name);
        } catch (UnknownHostException e) {
            return List.of();
        }
    }

    private boolean resolvesToThisHost(String advertiseHost) {
        return IP_LITERAL.matcher(advertiseHost).matches()
                ? isLocal(advertiseHost)
                : resolve(advertiseHost).stream().anyMatch(address -> isLocal(format(address)));
    }

    private void checkLocal(String requested, String advertiseHost, String extraHint) {
        if (!resolvesToThisHost(advertiseHost)) {
            String kind = IP_LITERAL.matcher(requested).matches() ? "address " : "host name ";
            throw invalid(
                    kind + requested + " is not on this host",
                    "available addresses: " + describeAddresses() + extraHint);
        }
    }

    private static InetAddress parseLiteral(String value) {
        try {
            InetAddress address = InetAddress.getByName(value);
            if (value.contains(":") || value.equals(address.getHostAddress())) {
                return address;
            }
        } catch (UnknownHostException e) {
            LOG.debug("Invalid address: {}", value, e);
        }
        throw invalid("invalid address '" + value + "'", "use an IPv4 or IPv6 address");
    }

    private Optional<HostNetworkInfo.Interface> findInterface(String name) {
        return host.interfaces().stream().filter(nic -> nic.name().equals(name)).findFirst();
    }

    private static String singleAddress(HostNetworkInfo.Interface nic) {
        List<String> candidates = candidates(nic.addresses(), address -> true);
        if (candidates.isEmpty()) {
            throw invalid("interface " + nic.name() + " has no address", "use another interface, or an address");
        }
        if (candidates.size() > 1) {
            throw invalid(
                    "interface " + nic.name() + " has several addresses: " + String.join(", ", candidates),
                    "specify one of these addresses");
        }
        return candidates.get(0);
    }

    private String detectAddress(Optional<Endpoint> remote) {
        List<String> candidates = externalAddresses();
        if (candidates.isEmpty()) {
            return LOOPBACK;
        }
        if (candidates.size() == 1) {
            return candidates.get(0);
        }
        return remote.flatMap(host::sourceAddressFor)
                .map(AddressResolver::format)
                .filter(this::isLocal)
                .orElseThrow(() -> invalid(
                        "cannot choose an advertise address because this host has several: "
                                + String.join(", ", candidates),
                        "choose one with --advertise-addr"));
    }

    private List<String> externalAddresses() {
        List<InetAddress> addresses = host.interfaces().stream()
                .filter(nic -> nic.up() && !nic.loopback())
                .filter(nic -> !ENGINE_BRIDGES.matcher(nic.name()).matches())
                .flatMap(nic -> nic.addresses().stream())
                .toList();
        return candidates(addresses, address -> !address.isLoopbackAddress());
    }

    /** Returns the usable IPv4 addresses. Returns the usable IPv6 addresses only if no IPv4 address is usable. */
    private static List<String> candidates(List<InetAddress> addresses, Predicate<InetAddress> filter) {
        List<InetAddress> usable = addresses.stream()
                .filter(address -> !address.isLinkLocalAddress())
                .filter(filter)
                .toList();
        List<String> ipv4 = usable.stream()
                .filter(Inet4Address.class::isInstance)
                .map(AddressResolver::format)
                .toList();
        return ipv4.isEmpty() ? usable.stream().map(AddressResolver::format).toList() : ipv4;
    }

    private boolean isLocal(String value) {
        if (!IP_LITERAL.matcher(value).matches()) {
            // Treat a host name as local, because its address may be forwarded to this host.
            return true;
        }
        InetAddress literal = parseLiteral(value);
        String address = format(literal);
        // Linux accepts all of 127.0.0.0/8, although the loopback interface lists only one address.
        return literal.isLoopbackAddress()
                || host.interfaces().stream()
                        .flatMap(nic -> nic.addresses().stream())
                        .map(AddressResolver::format)
                        .anyMatch(address::equals);
    }

    private static boolean isWildcard(String address) {
        return parseLiteral(address).isAnyLocalAddress();
    }

    private String describeAddresses() {
        String all = host.interfaces().stream()
                .filter(nic -> !nic.loopback())
                .flatMap(nic -> nic.addresses().stream()
                        .filter(address -> !address.isLinkLocalAddress())
                        .map(address -> format(address) + " (" + nic.name() + ")"))
                .collect(Collectors.joining(", "));
        return all.isEmpty() ? LOOPBACK : all;
    }

    private static String format(InetAddress address) {
        return address.getHostAddress().replaceFirst("%.*", "");
    }

    private static SkepException invalid(String message, String hint) {
        return SkepException.user("INVALID_ADDRESS", message, hint);
    }
}
