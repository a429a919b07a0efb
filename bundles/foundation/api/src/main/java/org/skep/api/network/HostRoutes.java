package org.skep.api.network;

import java.io.IOException;
import java.math.BigInteger;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Reads the address ranges in this host's routing table from the kernel. */
public final class HostRoutes {

    private static final Logger LOG = LoggerFactory.getLogger(HostRoutes.class);

    /** Keeps the node description small. A router may have a million routes. */
    private static final int MAX_RANGES = 256;

    private static final int MAX_LINES = 10_000;

    /**
     * Routes with a prefix this short count as default routes, because VPNs replace the default route with two /1
     * routes.
     */
    private static final int MAX_DEFAULT_ROUTE_PREFIX = 1;

    private static final String LINK_LOCAL = "169.254.0.0/16";
    private static final int IPV6_BYTES = 16;

    private final Path procNet;

    public HostRoutes() {
        this(Path.of("/proc/net"));
    }

    /** @param procNet the path of {@code /proc/net} */
    HostRoutes(Path procNet) {
        this.procNet = procNet;
    }

    private record Route(String interfaceName, InetAddress destination, int prefix) {

        /**
         * Whether the subnet allocator must avoid this route's destination. The bridges of the swarm's own networks,
         * whose names start with {@code sb}, are excluded.
         */
        boolean isRelevant() {
            return prefix > MAX_DEFAULT_ROUTE_PREFIX
                    && !interfaceName.equals("lo")
                    && !interfaceName.startsWith("sb")
                    && !destination.isLinkLocalAddress()
                    && !destination.isMulticastAddress();
        }

        String toCidr() {
            return destination.getHostAddress() + "/" + prefix;
        }
    }

    /** Returns the ranges in CIDR notation, widest first, without default, link-local and multicast routes. */
    public List<String> ranges() {
        return ranges(name -> true);
    }

    List<String> ranges(Predicate<String> interfaceNames) {
        return Stream.concat(read("route", HostRoutes::parseIpv4Route), read("ipv6_route", HostRoutes::parseIpv6Route))
                .filter(route -> route.isRelevant() && interfaceNames.test(route.interfaceName()))
                .sorted(Comparator.comparingInt(Route::prefix).thenComparing(Route::toCidr))
                .map(Route::toCidr)
                .distinct()
                .limit(MAX_RANGES)
                .toList();
    }

    /** Returns whether the subnet overlaps one of the ranges, or the link-local addresses. A subnet that cannot be parsed counts as an overlap. */
    public static boolean overlap(List<String> ranges, String subnet) {
        return !subnet.isEmpty()
                && Cidr.parse(subnet)
                        .map(parsed -> Stream.concat(ranges.stream(), Stream.of(LINK_LOCAL))
                                .flatMap(range -> Cidr.parse(range).stream())
                                .anyMatch(parsed::overlaps))
                        .orElse(true);
    }

    private Stream<Route> read(String name, Function<String[], Optional<Route>> parser) {
        try (Stream<String> lines = Files.lines(procNet.resolve(name))) {
            return lines
                    .limit(MAX_LINES)
                    .map(line -> line.strip().split("\\s+"))
                    .flatMap(fields -> parser.apply(fields).stream())
                    .toList()
                    .stream();
        } catch (IOException e) {
            LOG.debug("no routes in {}/{}", procNet, name, e);
            return Stream.empty();
        }
    }

    /** Parses {@code Iface Destination Gateway Flags RefCnt Use Metric Mask ...}. Numbers are in native byte order. */
    private static Optional<Route> parseIpv4Route(String[] fields) {
        if (fields.length < 8 || !fields[1].matches("[0-9A-F]{8}")) {
            return Optional.empty();
        }
        int destination = Integer.parseUnsignedInt(fields[1], 16);
        byte[] address = ByteBuffer.allocate(Integer.BYTES)
                .order(ByteOrder.nativeOrder())
                .putInt(destination)
                .array();
        return route(fields[0], address, Integer.bitCount(Integer.parseUnsignedInt(fields[7], 16)));
    }

    /**
     * Parses a line of {@code ipv6_route}: the destination and prefix length in hexadecimal come first, and the
     * interface name comes last.
     */
    private static Optional<Route> parseIpv6Route(String[] fields) {
        if (fields.length < 10 || !fields[0].matches("[0-9a-f]{32}")) {
            return Optional.empty();
        }
        // The leading 01 byte keeps BigInteger from dropping leading zero bytes.
        byte[] all = new BigInteger("01" + fields[0], 16).toByteArray();
        byte[] address = Arrays.copyOfRange(all, all.length - IPV6_BYTES, all.length);
        return route(fields[9], address, Integer.parseInt(fields[1], 16));
    }

    private static Optional<Route> route(String interfaceName, byte[] address, int prefix) {
        try {
            return Optional.of(new Route(interfaceName, InetAddress.getByAddress(address), prefix));
        } catch (UnknownHostException e) {
            throw new IllegalStateException(e);
        }
    }
}
