package org.skep.docker.json;

import com.google.protobuf.ByteString;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import org.skep.api.SkepException;
import org.skep.protocol.HostNetworking;
import org.skep.protocol.ManagerStatus;
import org.skep.protocol.Node;
import org.skep.protocol.NodeDescription;
import org.skep.protocol.NodeRole;
import org.skep.protocol.NodeSpec;
import org.skep.protocol.NodeTLSInfo;
import org.skep.protocol.Resources;

/** Converts nodes to and from Docker API JSON. */
public final class NodeTree {

    private static final Shape<NodeSpec, NodeSpec.Builder> SPEC = Shape.of(
                    NodeSpec::newBuilder, NodeSpec.Builder::build)
            .putIfNotEmpty(
                    "Name",
                    Form.TEXT,
                    spec -> spec.getAnnotations().getName(),
                    (spec, name) -> spec.getAnnotationsBuilder().setName(name))
            .put(
                    "Labels",
                    Form.LABELS,
                    spec -> spec.getAnnotations().getLabelsMap(),
                    (spec, labels) -> spec.getAnnotationsBuilder().putAllLabels(labels))
            .put("Role", Form.word(NodeRole.class), NodeSpec::getDesiredRole, NodeSpec.Builder::setDesiredRole)
            .put(
                    "Availability",
                    Form.word(NodeSpec.Availability.class),
                    NodeSpec::getAvailability,
                    NodeSpec.Builder::setAvailability);

    private NodeTree() {}

    public static Map<String, Object> of(Node node) {
        // Tree.has omits a field if the condition is false, and Tree.some omits a field that is empty.
        return Tree.object(node.getId(), node.getMeta())
                .put("Spec", SPEC.write(node.getSpec()))
                .put("Description", description(node.getDescription()))
                .put(
                        "Status",
                        new Tree()
                                .put("State", Tree.word(node.getStatus().getState()))
                                .some("Message", node.getStatus().getMessage())
                                .put("Addr", node.getStatus().getAddr())
                                .build())
                .has(node.hasManagerStatus(), "ManagerStatus", node.getManagerStatus(), NodeTree::manager)
                .build();
    }

    /** Parses a node update, which must contain the complete spec. */
    public static NodeSpec spec(JsonValue json, NodeSpec current) {
        for (String name : List.of("Role", "Availability")) {
            if (json.get(name).filter(word -> !word.isEmpty()).isEmpty()) {
                throw SkepException.user("INVALID_ARGUMENT", name + " is missing", "send the complete node spec");
            }
        }
        return SpecMerger.merge(current, List.of(SPEC.read(JsonValue.of(SPEC.write(current)))), SPEC.read(json));
    }

    public static String role(NodeRole role) {
        return role == NodeRole.NODE_ROLE_MANAGER ? "manager" : "worker";
    }

    private static Map<String, Object> description(NodeDescription description) {
        return new Tree()
                .put("Hostname", description.getHostname())
                .put(
                        "Platform",
                        new Tree()
                                .put("Architecture", description.getPlatform().getArchitecture())
                                .put("OS", description.getPlatform().getOs())
                                .build())
                .put("Resources", resources(description.getResources()))
                .put(
                        "Engine",
                        new Tree()
                                .put("EngineVersion", description.getEngine().getEngineVersion())
                                .some(
                                        "Labels",
                                        Tree.sorted(description.getEngine().getLabelsMap()))
                                .put(
                                        "Plugins",
                                        Tree.list(
                                                description.getEngine().getPluginsList(),
                                                plugin -> new Tree()
                                                        .put("Type", plugin.getType())
                                                        .put("Name", plugin.getName())
                                                        .build()))
                                .build())
                .has(description.hasTlsInfo(), "TLSInfo", description.getTlsInfo(), NodeTree::tls)
                .has(description.hasNetworking(), "Networking", description.getNetworking(), NodeTree::networking)
                .some("Problem", description.getProblem())
                .some("SkepVersion", description.getSkepVersion())
                .some("FeatureLevel", description.getFeatureLevel())
                .build();
    }

    private static Map<String, Object> networking(HostNetworking hostNetworking) {
        return new Tree()
                .put("DataPathAddr", hostNetworking.getDataAddress())
                .some("PublicKey", hostNetworking.getPublicKey())
                .some("Warnings", List.copyOf(hostNetworking.getWarningsList()))
                .build();
    }

    static Map<String, Object> tls(NodeTLSInfo info) {
        return new Tree()
                .put("TrustRoot", info.getTrustRoot().toStringUtf8())
                .put("CertIssuerSubject", base64(info.getCertIssuerSubject()))
                .put("CertIssuerPublicKey", base64(info.getCertIssuerPublicKey()))
                .build();
    }

    public static String base64(ByteString bytes) {
        return Base64.getEncoder().encodeToString(bytes.toByteArray());
    }

    private static Map<String, Object> resources(Resources resources) {
        return new Tree()
                .some("NanoCPUs", resources.getNanoCpus())
                .some("MemoryBytes", resources.getMemoryBytes())
                .some("GenericResources", Tree.list(resources.getGenericList(), TaskFields.GENERIC.write()))
                .build();
    }

    private static Map<String, Object> manager(ManagerStatus status) {
        return new Tree()
                // Present even if false, because scripts read it for every manager.
                .put("Leader", status.getLeader())
                .put("Reachability", Tree.word(status.getReachability()))
                .put("Addr", status.getAddr())
                .build();
    }
}
