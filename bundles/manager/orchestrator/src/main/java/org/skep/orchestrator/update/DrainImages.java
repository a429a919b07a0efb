package org.skep.orchestrator.update;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.skep.protocol.FeatureLevel;
import org.skep.protocol.Names;
import org.skep.protocol.Node;
import org.skep.protocol.Service;
import org.skep.protocol.TaskSpec;
import org.skep.protocol.session.NodeRequestBroker;
import org.skep.store.RegistryAuthInjector;
import org.skep.store.View;

/** Gets the image onto destinations before a drain stops tasks of a service. A new leader starts again. */
public final class DrainImages {

    /** Further nodes pull only if all of these fail, so that a drain does not copy each image to every node. */
    private static final int NODES_AT_ONCE = 3;

    /**
     * @param nodeIds the nodes that have the image
     * @param error the failure of a node; empty if no node has failed
     */
    public record Result(List<String> nodeIds, String error) {}

    private record Key(String serviceId, String image, String nodeId) {}

    private final NodeRequestBroker broker;
    private final Map<Key, NodePull> pulls = new HashMap<>();
    private final Set<Key> awaited = new HashSet<>();

    public DrainImages(NodeRequestBroker broker) {
        this.broker = broker;
    }

    /** Starts the missing pulls. Returns empty while a node pulls. */
    public Optional<Result> poll(Service service, List<Node> destinations, View view) {
        TaskSpec task = service.getSpec().getTask();
        List<Key> asked = new ArrayList<>();
        List<String> usable = new ArrayList<>();
        String error = "";
        boolean pulling = false;
        for (Node node : destinations) {
            if (asked.size() >= NODES_AT_ONCE && (pulling || !usable.isEmpty())) {
                break;
            }
            Key key = new Key(service.getId(), task.getContainer().getImage(), node.getId());
            asked.add(key);
            // An older node pulls only for a task.
            Optional<String> result = node.getDescription().getFeatureLevel() < FeatureLevel.SAFETY_RULES
                    ? Optional.of("")
                    : pulls.computeIfAbsent(
                                    key,
                                    any -> NodePull.start(
                                            broker, node.getId(), RegistryAuthInjector.pullRequest(task, view)))
                            .result()
                            .map(NodePull.Result::error);
            if (result.isEmpty()) {
                pulling = true;
            } else if (result.get().isEmpty()) {
                usable.add(node.getId());
            } else {
                error = "node " + Names.of(node) + " cannot get the image: " + result.get();
            }
        }
        if (pulling) {
            awaited.addAll(asked);
            return Optional.empty();
        }
        return Optional.of(new Result(usable, error));
    }

    /** Drops the pulls that no poll since the last call waits for, and returns whether any pulls remain. */
    public boolean endPass() {
        List.copyOf(pulls.keySet()).stream()
                .filter(key -> !awaited.contains(key))
                .forEach(key -> pulls.remove(key).cancel());
        awaited.clear();
        return !pulls.isEmpty();
    }
}
