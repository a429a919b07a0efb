package org.skep.rules.placement;

import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import org.skep.protocol.Names;
import org.skep.protocol.Node;
import org.skep.protocol.Volume;
import org.skep.protocol.session.NodeRequestBroker;
import org.skep.protocol.value.ByteSize;

/** Describes how a move of volumes off a node interrupts a service. Omits the sizes that the node does not report in time. */
public final class MoveInterruption {
    private final String nodeId;
    private final Optional<MountSearch> sizes;

    /** Waits for the node to measure the volumes, if there is a broker. */
    public MoveInterruption(Optional<NodeRequestBroker> broker, Node source, List<Volume> volumes) {
        nodeId = source.getId();
        sizes = broker.map(requests -> new MountSearch(
                        requests,
                        List.of(source),
                        volumes.stream().map(Names::of).collect(Collectors.toSet()),
                        Instant.now(),
                        /* measure= */ true)
                .await());
    }

    /** Returns the text that follows the name of the service. */
    public String describe(List<Volume> volumes) {
        List<String> names = volumes.stream()
                .map(Names::of)
                .distinct()
                .sorted()
                .map(this::withSize)
                .toList();
        return "stops while " + String.join(" and ", names) + (names.size() == 1 ? " moves" : " move");
    }

    private String withSize(String name) {
        return "volume " + name
                + sizes.flatMap(search -> search.sizeBytes(name, nodeId))
                        .map(bytes -> " (" + ByteSize.print(bytes) + ")")
                        .orElse("");
    }
}
