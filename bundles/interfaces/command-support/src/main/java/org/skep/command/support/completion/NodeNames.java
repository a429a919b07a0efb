package org.skep.command.support.completion;

import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.skep.api.command.Candidates;
import org.skep.control.Control;
import org.skep.protocol.Node;

/** The host names of all nodes, and {@code self}. Nodes that share a host name are listed by ID. */
@Component(service = Candidates.class)
public final class NodeNames extends NameCandidates {

    @Activate
    public NodeNames(@Reference Control control) {
        super(() -> Stream.concat(Stream.of("self"), of(control, node -> true)).toList());
    }

    public static Stream<String> of(Control control, Predicate<Node> filter) {
        Map<String, List<Node>> byName = control.nodes().list().stream()
                .collect(Collectors.groupingBy(node -> node.getDescription().getHostname()));
        // A host name that two nodes share is ambiguous, so their IDs are used.
        return byName.entrySet().stream()
                .flatMap(entry -> entry.getValue().stream()
                        .filter(filter)
                        .map(node -> entry.getValue().size() == 1 ? entry.getKey() : node.getId()));
    }
}
