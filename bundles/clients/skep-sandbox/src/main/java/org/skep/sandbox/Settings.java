package org.skep.sandbox;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * The file {@code sandbox}, to which a start adds each value as soon as the value is known.
 *
 * @param engine the user's engine, unless tasks are processes
 * @param id the ID of the {@link EngineObjects}, or empty for process nodes
 * @param image the ID of the image of container nodes, or empty for process nodes
 * @param block the number of the sandbox's {@link AddressBlock}, or 0
 * @param network the first address of the network of container nodes, or empty
 */
record Settings(int nodeCount, Optional<EngineEndpoint> engine, String id, String image, int block, String network) {

    static final int MAX_NODES = 9;

    static Optional<Settings> parse(String text) {
        Map<String, String> values = new HashMap<>();
        text.lines().map(line -> line.split("=", 2)).forEach(pair -> values.put(pair[0], pair[pair.length - 1]));
        return Optional.ofNullable(values.get("nodes"))
                .map(nodes -> new Settings(
                        Integer.parseInt(nodes),
                        Optional.ofNullable(values.get("engine"))
                                .filter(host -> !host.isEmpty())
                                .map(host -> new EngineEndpoint(host, values.getOrDefault("certificates", ""))),
                        values.getOrDefault("id", ""),
                        values.getOrDefault("image", ""),
                        Integer.parseInt(values.getOrDefault("block", "0")),
                        values.getOrDefault("network", "")));
    }

    String format() {
        return List.of(
                        "nodes=" + nodeCount,
                        "engine=" + engine.map(EngineEndpoint::host).orElse(""),
                        "certificates="
                                + engine.map(EngineEndpoint::certificates).orElse(""),
                        "id=" + id,
                        "image=" + image,
                        "block=" + block,
                        "network=" + network)
                .stream()
                .collect(Collectors.joining("\n", "", "\n"));
    }

    Settings withBlock(int number) {
        return new Settings(nodeCount, engine, id, image, number, network);
    }

    Settings withNetwork(String address) {
        return new Settings(nodeCount, engine, id, image, block, address);
    }

    boolean hasContainers() {
        return !image.isEmpty();
    }

    AddressBlock addresses() {
        return new AddressBlock(block, hasContainers());
    }

    List<String> nodes() {
        return nodeNames(nodeCount);
    }

    static List<String> nodeNames(int count) {
        return IntStream.rangeClosed(1, count)
                .mapToObj(number -> "node" + number)
                .toList();
    }

    static int numberOf(String node) {
        return Integer.parseInt(node.substring("node".length()));
    }
}
