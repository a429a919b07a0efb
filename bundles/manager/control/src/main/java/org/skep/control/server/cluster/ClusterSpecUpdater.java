package org.skep.control.server.cluster;

import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import org.skep.api.SkepException;
import org.skep.control.ClusterLimits;
import org.skep.control.server.validation.SpecLimits;
import org.skep.control.support.ControlErrors;
import org.skep.control.support.ErrorValues;
import org.skep.pki.UnlockKey;
import org.skep.protocol.CAConfig;
import org.skep.protocol.Cluster;
import org.skep.protocol.ClusterSpec;
import org.skep.protocol.EncryptionKey;
import org.skep.protocol.Names;
import org.skep.protocol.Node;

/** Validates a new cluster specification and applies it to the cluster object. */
final class ClusterSpecUpdater {

    private ClusterSpecUpdater() {}

    /** @param spec derived from the redacted specification; the redacted fields keep their stored values */
    static Cluster apply(Cluster cluster, ClusterSpec spec) {
        ClusterSpec current = ClusterRedactor.redact(cluster).getSpec();
        if (!spec.getAnnotations().getName().equals(current.getAnnotations().getName())) {
            throw SkepException.user(
                    "INVALID_ARGUMENT",
                    "the swarm cannot be renamed to "
                            + ErrorValues.sanitize(spec.getAnnotations().getName()),
                    "");
        }
        SpecLimits.checkSize("swarm", spec);
        SpecLimits.checkLabels("swarm", spec.getAnnotations().getLabelsMap());
        ClusterLimits.check(spec);
        checkCaUnchanged(current.getCaConfig(), spec.getCaConfig());
        if (!spec.getAcceptancePolicy().equals(current.getAcceptancePolicy())) {
            throw ControlErrors.notSupported("an acceptance policy", "nodes join with join tokens");
        }
        ClusterSpec.Builder complete = spec.toBuilder();
        complete.getCaConfigBuilder()
                .setSigningCaKey(cluster.getSpec().getCaConfig().getSigningCaKey());
        if (cluster.getSpec().hasAcceptancePolicy()) {
            complete.setAcceptancePolicy(cluster.getSpec().getAcceptancePolicy());
        }
        return cluster.toBuilder()
                .setSpec(complete)
                .clearUnlockKeys()
                .addAllUnlockKeys(unlockKeys(cluster, spec))
                .build();
    }

    /** A node that cannot encrypt would lose its connections, or keep serving its tasks on unencrypted host ports. */
    static void checkCanEncrypt(Collection<Node> nodes) {
        String unable = nodes.stream()
                .filter(node ->
                        node.getDescription().getNetworking().getPublicKey().isEmpty())
                .map(Names::of)
                .sorted()
                .collect(Collectors.joining(", "));
        if (!unable.isEmpty()) {
            throw SkepException.state(
                    "NO_ENCRYPTION",
                    "cannot encrypt the ingress network: " + unable + " lacks overlay networks or WireGuard",
                    "\"node inspect --pretty\" shows what a host lacks; remove a former node with \"node rm\"");
        }
    }

    private static void checkCaUnchanged(CAConfig current, CAConfig requested) {
        if (!requested.getExternalCasList().equals(current.getExternalCasList())) {
            throw ControlErrors.notSupported("an external CA", "");
        }
        if (!requested.getSigningCaCert().equals(current.getSigningCaCert())
                || !requested.getSigningCaKey().isEmpty()
                || requested.getForceRotate() != current.getForceRotate()) {
            throw SkepException.user(
                    "INVALID_ARGUMENT", "a swarm update cannot change the root CA", "use \"swarm ca --rotate\"");
        }
    }

    private static List<EncryptionKey> unlockKeys(Cluster cluster, ClusterSpec spec) {
        boolean autolock = spec.getEncryptionConfig().getAutoLockManagers();
        Optional<UnlockKey> current = UnlockKey.of(cluster);
        if (autolock == current.isPresent()) {
            return cluster.getUnlockKeysList();
        }
        return UnlockKey.replaced(
                cluster.getUnlockKeysList(), autolock ? Optional.of(UnlockKey.random()) : Optional.empty());
    }
}
