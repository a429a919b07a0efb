package org.skep.docker.api.swarm;

import static org.skep.control.access.Permission.MANAGE_NODES;

import java.io.IOException;
import java.util.List;
import java.util.Locale;
import org.skep.control.Control;
import org.skep.docker.api.http.ApiCall;
import org.skep.docker.api.http.ApiRouter;
import org.skep.docker.api.http.Filters;
import org.skep.docker.api.http.ReadHandlers;
import org.skep.docker.json.JsonValue;
import org.skep.docker.json.NodeTree;
import org.skep.protocol.Node;

/** Handles {@code /nodes}. */
public record NodeEndpoints(Control control, ReadHandlers reads) {

    public void register(ApiRouter routes) {
        routes.get("/nodes", reads.encoded(this::list))
                .get("/nodes/{}", reads.of(call -> NodeTree.of(control.nodes().get(call.name()))))
                .add("POST", "/nodes/{}/update", MANAGE_NODES, this::update)
                .add("DELETE", "/nodes/{}", MANAGE_NODES, this::remove);
    }

    private byte[] list(ApiCall call) {
        Filters filters = call.filters("id", "label", "membership", "name", "node.label", "role");
        List<Node> nodes = control.nodes().list().stream()
                .filter(node -> filters.matchesPrefix("id", node.getId())
                        && filters.matchesPrefix("name", node.getDescription().getHostname())
                        && filters.matchesLabels(
                                "label", node.getDescription().getEngine().getLabelsMap())
                        && filters.matchesLabels(
                                "node.label", node.getSpec().getAnnotations().getLabelsMap())
                        && filters.matchesKeyword("role", List.of("worker", "manager"), NodeTree.role(node.getRole()))
                        && filters.matchesKeyword("membership", List.of("accepted", "pending"), membership(node)))
                .toList();
        return reads.encodeList(nodes, NodeTree::of);
    }

    private static String membership(Node node) {
        return node.getSpec().getMembership().name().toLowerCase(Locale.ROOT);
    }

    private void update(ApiCall call) throws IOException {
        long version = call.objectVersion();
        JsonValue json = call.body();
        Node node = control.nodes().get(call.name());
        control.nodes().update(node.getId(), version, NodeTree.spec(json, node.getSpec()));
        call.respondEmpty(200);
    }

    private void remove(ApiCall call) throws IOException {
        control.nodes().remove(call.name(), call.flag("force"));
        call.respondEmpty(200);
    }
}
