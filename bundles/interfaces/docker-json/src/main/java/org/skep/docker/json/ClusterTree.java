package org.skep.docker.json;

import com.google.protobuf.ByteString;
import com.google.protobuf.Duration;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;
import org.skep.protocol.CAConfig;
import org.skep.protocol.Cluster;
import org.skep.protocol.ClusterDefaults;
import org.skep.protocol.ClusterSpec;
import org.skep.protocol.DispatcherConfig;
import org.skep.protocol.EncryptionConfig;
import org.skep.protocol.NodeTLSInfo;
import org.skep.protocol.OrchestrationConfig;
import org.skep.protocol.RaftConfig;
import org.skep.protocol.RootCA;
import org.skep.protocol.TaskDefaults;

/** Converts the cluster object to and from Docker API JSON. The output contains no secrets. */
public final class ClusterTree {

    private static final Form<OrchestrationConfig> ORCHESTRATION = Shape.of(
                    OrchestrationConfig::newBuilder, OrchestrationConfig.Builder::build)
            .put(
                    "TaskHistoryRetentionLimit",
                    Form.NUMBER,
                    OrchestrationConfig::getTaskHistoryRetentionLimit,
                    OrchestrationConfig.Builder::setTaskHistoryRetentionLimit)
            .form();
    private static final Form<RaftConfig> RAFT = Shape.of(RaftConfig::newBuilder, RaftConfig.Builder::build)
            .put(
                    "SnapshotInterval",
                    Form.COUNT,
                    RaftConfig::getSnapshotInterval,
                    RaftConfig.Builder::setSnapshotInterval)
            .put(
                    "KeepOldSnapshots",
                    Form.COUNT,
                    RaftConfig::getKeepOldSnapshots,
                    RaftConfig.Builder::setKeepOldSnapshots)
            .put(
                    "LogEntriesForSlowFollowers",
                    Form.COUNT,
                    RaftConfig::getLogEntriesForSlowFollowers,
                    RaftConfig.Builder::setLogEntriesForSlowFollowers)
            .put("ElectionTick", Form.SMALL, RaftConfig::getElectionTick, RaftConfig.Builder::setElectionTick)
            .put("HeartbeatTick", Form.SMALL, RaftConfig::getHeartbeatTick, RaftConfig.Builder::setHeartbeatTick)
            .form();
    private static final Form<DispatcherConfig> DISPATCHER = Shape.of(
                    DispatcherConfig::newBuilder, DispatcherConfig.Builder::build)
            .put(
                    "HeartbeatPeriod",
                    Form.DURATION,
                    DispatcherConfig::getHeartbeatPeriod,
                    unlessZero(DispatcherConfig.Builder::setHeartbeatPeriod))
            .form();
    private static final Form<CAConfig> CA_CONFIG = Shape.of(CAConfig::newBuilder, CAConfig.Builder::build)
            .put(
                    "NodeCertExpiry",
                    Form.DURATION,
                    CAConfig::getNodeCertExpiry,
                    unlessZero(CAConfig.Builder::setNodeCertExpiry))
            .putIfNotEmpty("ForceRotate", Form.COUNT, CAConfig::getForceRotate, CAConfig.Builder::setForceRotate)
            .requestOnly(
                    "SigningCACert",
                    Form.TEXT,
                    (caConfig, pem) -> caConfig.setSigningCaCert(ByteString.copyFromUtf8(pem)))
            .requestOnly(
                    "SigningCAKey",
                    Form.TEXT,
                    (caConfig, pem) -> caConfig.setSigningCaKey(ByteString.copyFromUtf8(pem)))
            .unsupported("ExternalCAs")
            .form();
    private static final Form<TaskDefaults> TASK_DEFAULTS = Shape.of(
                    TaskDefaults::newBuilder, TaskDefaults.Builder::build)
            .putIfPresent(
                    "LogDriver",
                    Form.DRIVER,
                    TaskDefaults::hasLogDriver,
                    TaskDefaults::getLogDriver,
                    TaskDefaults.Builder::setLogDriver)
            .form();
    private static final Form<EncryptionConfig> ENCRYPTION = Shape.of(
                    EncryptionConfig::newBuilder, EncryptionConfig.Builder::build)
            .put(
                    "AutoLockManagers",
                    Form.SWITCH,
                    EncryptionConfig::getAutoLockManagers,
                    EncryptionConfig.Builder::setAutoLockManagers)
            .form();

    private static final Shape<ClusterSpec, ClusterSpec.Builder> SPEC = Shape.of(
                    ClusterSpec::newBuilder, ClusterSpec.Builder::build)
            .withAnnotations(ClusterSpec::getAnnotations, ClusterSpec.Builder::getAnnotationsBuilder)
            .put("Orchestration", ORCHESTRATION, ClusterSpec::getOrchestration, ClusterSpec.Builder::setOrchestration)
            .put("Raft", RAFT, ClusterSpec::getRaft, ClusterSpec.Builder::setRaft)
            .put("Dispatcher", DISPATCHER, ClusterSpec::getDispatcher, ClusterSpec.Builder::setDispatcher)
            .put("CAConfig", CA_CONFIG, ClusterSpec::getCaConfig, ClusterSpec.Builder::setCaConfig)
            .put("TaskDefaults", TASK_DEFAULTS, ClusterSpec::getTaskDefaults, ClusterSpec.Builder::setTaskDefaults)
            .put(
                    "EncryptionConfig",
                    ENCRYPTION,
                    ClusterSpec::getEncryptionConfig,
                    ClusterSpec.Builder::setEncryptionConfig);

    private ClusterTree() {}

    public static Map<String, Object> of(Cluster cluster) {
        return Tree.object(cluster.getId(), cluster.getMeta())
                .put("Spec", SPEC.write(cluster.getSpec()))
                .put("TLSInfo", NodeTree.tls(tlsInfo(cluster.getRootCa())))
                .put("RootRotationInProgress", cluster.getRootCa().hasRootRotation())
                .put("DefaultAddrPool", List.copyOf(cluster.getDefaultAddressPoolList()))
                .put("SubnetSize", cluster.getSubnetSize())
                .put("DataPathPort", cluster.getVXLANUDPPort())
                .build();
    }

    /**
     * Returns the TLS info that a node reports once it has a certificate from the newest root. Clients compare this
     * with each node's TLS info to show the progress of a root rotation.
     */
    private static NodeTLSInfo tlsInfo(RootCA root) {
        ByteString issuer = root.hasRootRotation() ? root.getRootRotation().getCaCert() : root.getCaCert();
        NodeTLSInfo.Builder info = NodeTLSInfo.newBuilder().setTrustRoot(root.getCaCert());
        if (!issuer.isEmpty()) {
            try {
                X509Certificate certificate = (X509Certificate)
                        CertificateFactory.getInstance("X.509").generateCertificate(issuer.newInput());
                info.setCertIssuerSubject(ByteString.copyFrom(
                                certificate.getSubjectX500Principal().getEncoded()))
                        .setCertIssuerPublicKey(
                                ByteString.copyFrom(certificate.getPublicKey().getEncoded()));
            } catch (CertificateException e) {
                throw new IllegalStateException("the swarm's root certificate cannot be read", e);
            }
        }
        return info.build();
    }

    /** Parses the spec of a new swarm. */
    public static ClusterSpec spec(JsonValue json) {
        ClusterSpec requested = SPEC.read(json);
        // Keep Orchestration only if the limit is set explicitly. Zero is a valid limit, but clients also send an empty
        // Orchestration object when the user has set no limit.
        return json.at("Orchestration.TaskHistoryRetentionLimit").isPresent()
                ? requested
                : requested.toBuilder().clearOrchestration().build();
    }

    /** Parses the spec of a swarm update. Omitted fields get their defaults. */
    public static ClusterSpec spec(JsonValue json, ClusterSpec current) {
        return SpecMerger.merge(
                current,
                List.of(ClusterDefaults.fill(spec(JsonValue.of(SPEC.write(current))))),
                ClusterDefaults.fill(spec(json)));
    }

    /** Wraps a setter so that it ignores a zero duration. As in Docker, zero selects the default. */
    private static <B> BiConsumer<B, Duration> unlessZero(BiConsumer<B, Duration> set) {
        return (message, duration) -> {
            if (!duration.equals(Duration.getDefaultInstance())) {
                set.accept(message, duration);
            }
        };
    }
}
