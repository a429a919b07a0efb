package org.skep.network;

import java.io.IOException;
import java.math.BigInteger;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.skep.api.network.Cidr;

/**
 * Keeps the engine from giving the address of a LAN's router to a task. The engine reserves only the configured gateway.
 *
 * @param routes the lines of {@code /proc/net/route}
 */
record RouterAddresses(List<String> routes) {

    static RouterAddresses read() {
        try {
            return new RouterAddresses(Files.readAllLines(Path.of("/proc/net/route")));
        } catch (IOException e) {
            return new RouterAddresses(List.of());
        }
    }

    /** Returns the reserved addresses of one of the engine's address pools, with the routers added. */
    Map<Object, Object> addTo(Map<?, ?> pool) {
        Map<Object, Object> reserved = new TreeMap<>();
        if (pool.get("AuxiliaryAddresses") instanceof Map<?, ?> configured) {
            reserved.putAll(configured);
        }
        String gateway = pool.get("Gateway") instanceof String text ? text : "";
        Cidr.parseIpv4(String.valueOf(pool.get("Subnet")))
                .ifPresent(subnet -> Stream.concat(
                                gateways(),
                                // The host may have no address on the LAN. Most routers have the first address.
                                Stream.of(address(subnet.network().address().add(BigInteger.ONE)))
                                        .filter(any -> gateway.isEmpty()))
                        .filter(subnet::contains)
                        .map(Cidr::hostAddress)
                        .filter(router -> !router.equals(gateway) && !reserved.containsValue(router))
                        .forEach(router -> reserved.put("router-" + router, router)));
        return reserved;
    }

    private Stream<Cidr> gateways() {
        return routes.stream()
                .skip(1)
                .map(line -> Integer.parseUnsignedInt(line.split("\\s+")[2], 16))
                .map(value ->
                        ByteOrder.nativeOrder().equals(ByteOrder.LITTLE_ENDIAN) ? Integer.reverseBytes(value) : value)
                .map(value -> address(BigInteger.valueOf(Integer.toUnsignedLong(value))));
    }

    private static Cidr address(BigInteger value) {
        return new Cidr(value, Cidr.IPV4_BITS, Cidr.IPV4_BITS);
    }
}
