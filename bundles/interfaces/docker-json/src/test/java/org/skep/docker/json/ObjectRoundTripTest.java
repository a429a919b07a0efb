package org.skep.docker.json;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.skep.api.SkepException;
import org.skep.protocol.Cluster;
import org.skep.protocol.ClusterDefaults;
import org.skep.protocol.ClusterSpec;
import org.skep.protocol.Config;
import org.skep.protocol.ConfigSpec;
import org.skep.protocol.Network;
import org.skep.protocol.NetworkSpec;
import org.skep.protocol.Node;
import org.skep.protocol.NodeSpec;
import org.skep.protocol.Secret;
import org.skep.protocol.SecretSpec;
import org.skep.template.Json;

/** Like {@link ServiceRoundTripTest}, for the other objects that clients create and update. */
class ObjectRoundTripTest {

    /** Fields that clients cannot set, or never receive. */
    private static final Set<String> UNMAPPED = Set.of(
            "Annotations.indices",
            "Annotations.task_ports",
            "NodeSpec.membership",
            "ClusterSpec.acceptance_policy",
            // Docker clients do not have these fields, and their updates preserve them.
            "ClusterSpec.restrict_operators",
            "ClusterSpec.encrypt_ingress",
            "NodeSpec.force_drain",
            "NodeSpec.keep_volumes",
            "CAConfig.external_cas",
            "CAConfig.signing_ca_cert",
            "CAConfig.signing_ca_key",
            "SecretSpec.data",
            "SecretSpec.driver",
            "NetworkSpec.network",
            // Derived from the subnet.
            "IPAMConfig.family");

    private static <M extends Message> M any(long seed, M message) {
        return new RandomMessages(seed, UNMAPPED).generate(message);
    }

    private static JsonValue json(Object object) {
        return JsonReader.read(Json.compact(object).getBytes(StandardCharsets.UTF_8));
    }

    private static JsonValue spec(Map<String, Object> object) {
        return json(object.get("Spec"));
    }

    private static void assertSame(Message sent, Message back) {
        assertThat(RandomMessages.differences(sent, back)).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3, 4})
    void everyFieldSurvivesRoundTrip(long seed) {
        ClusterSpec cluster = any(seed, ClusterSpec.getDefaultInstance());
        assertSame(
                cluster,
                ClusterTree.spec(spec(
                        ClusterTree.of(Cluster.newBuilder().setSpec(cluster).build()))));

        ConfigSpec config = any(seed, ConfigSpec.getDefaultInstance());
        assertSame(
                config,
                ContentTree.config(
                        spec(ContentTree.of(Config.newBuilder().setSpec(config).build()))));

        SecretSpec secret = any(seed, SecretSpec.getDefaultInstance());
        assertSame(
                secret,
                ContentTree.secret(
                        spec(ContentTree.of(Secret.newBuilder().setSpec(secret).build()))));

        NodeSpec node = any(seed, NodeSpec.getDefaultInstance());
        assertSame(
                node,
                NodeTree.spec(
                        spec(NodeTree.of(Node.newBuilder().setSpec(node).build())), NodeSpec.getDefaultInstance()));

        NetworkSpec.Builder network = any(seed, NetworkSpec.getDefaultInstance()).toBuilder();
        network.getIpamBuilder()
                .getConfigsBuilderList()
                .forEach(config4 -> config4.setFamilyValue(4).setSubnet("10.1.0.0/24"));
        assertSame(
                network.build(),
                NetworkTree.spec(json(
                        NetworkTree.of(Network.newBuilder().setSpec(network).build())
                                .build())));
    }

    @Test
    void updateKeepsUnmappedFields() {
        SecretSpec secret = new RandomMessages(1, Set.of()).generate(SecretSpec.getDefaultInstance());
        NodeSpec node = new RandomMessages(1, Set.of()).generate(NodeSpec.getDefaultInstance());
        ClusterSpec cluster = new RandomMessages(1, Set.of()).generate(ClusterSpec.getDefaultInstance());

        assertThat(ContentTree.secret(
                        spec(ContentTree.of(Secret.newBuilder().setSpec(secret).build())), secret))
                .isEqualTo(secret);
        assertThat(NodeTree.spec(
                        spec(NodeTree.of(Node.newBuilder().setSpec(node).build())), node))
                .isEqualTo(node);
        assertThat(ClusterTree.spec(
                        spec(ClusterTree.of(
                                Cluster.newBuilder().setSpec(cluster).build())),
                        cluster))
                .isEqualTo(cluster);
    }

    @Test
    void omittedSwarmFieldsGetDefaults() {
        ClusterSpec changed = ClusterDefaults.fill(ClusterSpec.getDefaultInstance()).toBuilder()
                .setOrchestration(
                        org.skep.protocol.OrchestrationConfig.newBuilder().setTaskHistoryRetentionLimit(1))
                .build();

        assertThat(ClusterTree.spec(json(Map.of("Name", "default", "CAConfig", Map.of("NodeCertExpiry", 0))), changed))
                .isEqualTo(ClusterDefaults.fill(ClusterSpec.getDefaultInstance()));
    }

    @Test
    void nodeUpdateRequiresRole() {
        assertThatThrownBy(() -> NodeTree.spec(json(Map.of("Availability", "drain")), NodeSpec.getDefaultInstance()))
                .isInstanceOf(SkepException.class)
                .hasMessage("Role is missing");
    }

    @Test
    void parsesNetworkAndVolumeRequests() {
        assertThat(NetworkTree.spec(json(Map.of(
                        "Name",
                        "front",
                        "Driver",
                        "overlay",
                        "CheckDuplicate",
                        true,
                        "IPAM",
                        Map.of("Driver", "default", "Options", Map.of(), "Config", java.util.List.of())))))
                .returns("front", spec -> spec.getAnnotations().getName())
                .returns("overlay", spec -> spec.getDriverConfig().getName())
                .returns(false, NetworkSpec::hasIpam);
        assertThat(VolumeTree.spec(json(Map.of("Name", "data", "DriverOpts", Map.of("size", "1g")))))
                .returns("data", spec -> spec.getAnnotations().getName())
                .returns("1g", spec -> spec.getDriver().getOptionsOrThrow("size"));
    }

    @Test
    void parsesSecretData() {
        assertThat(ContentTree.secret(json(Map.of("Name", "key", "Data", "aHVudGVyMg==")))
                        .getData())
                .isEqualTo(ByteString.copyFromUtf8("hunter2"));
    }
}
