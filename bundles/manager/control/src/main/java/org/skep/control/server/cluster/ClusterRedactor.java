package org.skep.control.server.cluster;

import org.skep.protocol.Cluster;
import org.skep.protocol.ClusterSpec;

/** Removes keys, join tokens and users from a cluster object, so that any user may see it. */
final class ClusterRedactor {

    private ClusterRedactor() {}

    static Cluster redact(Cluster cluster) {
        Cluster.Builder redacted = cluster.toBuilder()
                .clearNetworkBootstrapKeys()
                .clearUnlockKeys()
                .clearAccess()
                .clearMigrationJournal()
                .setSpec(redact(cluster.getSpec()));
        redacted.getRootCaBuilder().clearCaKey().clearJoinTokens();
        if (cluster.getRootCa().hasRootRotation()) {
            redacted.getRootCaBuilder().getRootRotationBuilder().clearCaKey();
        }
        return redacted.build();
    }

    private static ClusterSpec redact(ClusterSpec spec) {
        ClusterSpec.Builder redacted = spec.toBuilder();
        if (spec.hasCaConfig()) {
            redacted.getCaConfigBuilder().clearSigningCaKey();
        }
        if (spec.hasAcceptancePolicy()) {
            redacted.getAcceptancePolicyBuilder().getPoliciesBuilderList().forEach(policy -> policy.clearSecret());
        }
        return redacted.build();
    }
}
