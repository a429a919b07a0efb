package org.skep.runtime.docker.container;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.Arrays;
import java.util.Optional;
import java.util.stream.Collectors;
import org.skep.api.runtime.NetworkConnection;

/** A task's connection to one network, as the engine's {@code EndpointSettings}. The client library lacks several fields. */
record EndpointSettingsMapper(NetworkConnection network) {

    ObjectNode json() {
        ObjectNode endpoint = JsonNodeFactory.instance.objectNode();
        network.aliases().forEach(endpoint.putArray("Aliases")::add);
        if (!network.addresses().isEmpty()) {
            ObjectNode addresses = endpoint.putObject("IPAMConfig");
            network.addresses()
                    .forEach(address -> addresses.put(
                            address.contains(":") ? "IPv6Address" : "IPv4Address", withoutPrefixLength(address)));
        }
        macAddress().ifPresent(address -> endpoint.put("MacAddress", address));
        if (!network.options().isEmpty()) {
            network.options().forEach(endpoint.putObject("DriverOpts")::put);
        }
        if (network.wayOut()) {
            // Make this network the default gateway. Engines before 28.0 ignore the priority, and use the network whose
            // name sorts first.
            endpoint.put("GwPriority", 1);
        }
        return endpoint;
    }

    /**
     * Derives the MAC address from the IPv4 address, because other hosts expect this MAC address. Engines before 28.0
     * derived it in the same way.
     */
    Optional<String> macAddress() {
        return network.addresses().stream()
                .filter(address -> !address.contains(":"))
                .findFirst()
                .map(address -> Arrays.stream(withoutPrefixLength(address).split("\\."))
                        .map(part -> String.format("%02x", Integer.parseInt(part)))
                        .collect(Collectors.joining(":", "02:42:", "")));
    }

    private static String withoutPrefixLength(String cidr) {
        return cidr.replaceFirst("/.*", "");
    }
}
