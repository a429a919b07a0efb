package org.skep.command.support.completion;

import java.util.Map;
import java.util.function.Function;
import java.util.stream.Stream;
import org.skep.control.Control;
import org.skep.protocol.Node;
import org.skep.protocol.NodeDescription;
import org.skep.protocol.NodeRole;

/** The placement constraints that select at least one node. */
public final class Constraints extends NameCandidates {

    public Constraints(Control control) {
        super(() -> control.nodes().list().stream().flatMap(Constraints::of).toList());
    }

    private static Stream<String> of(Node node) {
        NodeDescription description = node.getDescription();
        return Stream.of(
                        Stream.of(
                                "node.hostname==" + description.getHostname(),
                                "node.role==" + (node.getRole() == NodeRole.NODE_ROLE_MANAGER ? "manager" : "worker"),
                                "node.platform.arch=="
                                        + description.getPlatform().getArchitecture()),
                        labels("node.labels.", node.getSpec().getAnnotations().getLabelsMap()),
                        labels("engine.labels.", description.getEngine().getLabelsMap()))
                .flatMap(Function.identity())
                .filter(constraint -> !constraint.endsWith("=="));
    }

    private static Stream<String> labels(String prefix, Map<String, String> labels) {
        return labels.entrySet().stream().map(label -> prefix + label.getKey() + "==" + label.getValue());
    }
}
