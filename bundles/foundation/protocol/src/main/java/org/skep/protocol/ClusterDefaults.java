package org.skep.protocol;

import com.google.protobuf.Duration;

/** The default settings of a swarm. */
public final class ClusterDefaults {

    private static final ClusterSpec DEFAULTS = ClusterSpec.newBuilder()
            .setAnnotations(Annotations.newBuilder().setName("default"))
            .setOrchestration(OrchestrationConfig.newBuilder().setTaskHistoryRetentionLimit(5))
            .setRaft(RaftConfig.newBuilder()
                    .setSnapshotInterval(10_000)
                    .setLogEntriesForSlowFollowers(500)
                    .setHeartbeatTick(1)
                    .setElectionTick(10))
            .setDispatcher(DispatcherConfig.newBuilder().setHeartbeatPeriod(seconds(5)))
            .setCaConfig(CAConfig.newBuilder().setNodeCertExpiry(seconds(2160L * 3600)))
            .setEncryptionConfig(EncryptionConfig.getDefaultInstance())
            .build();

    private ClusterDefaults() {}

    /**
     * Returns the spec with defaults for its unset settings. A numeric setting of zero counts as unset, except for the
     * task history limit.
     */
    public static ClusterSpec fill(ClusterSpec requested) {
        return fill(requested, DEFAULTS);
    }

    /** Like {@link #fill(ClusterSpec)}, with the unset settings from another spec. */
    public static ClusterSpec fill(ClusterSpec requested, ClusterSpec defaults) {
        ClusterSpec.Builder spec = defaults.toBuilder().mergeFrom(requested);
        if (requested.getAnnotations().getLabelsCount() > 0) {
            spec.getAnnotationsBuilder()
                    .clearLabels()
                    .putAllLabels(requested.getAnnotations().getLabelsMap());
        }
        if (requested.getTaskDefaults().hasLogDriver()) {
            spec.setTaskDefaults(requested.getTaskDefaults());
        }
        if (requested.hasOrchestration()) {
            // A task history limit of zero is a valid setting.
            spec.setOrchestration(requested.getOrchestration());
        }
        // Replace durations as a whole. Merging would mix their seconds and nanos with the default.
        if (requested.getDispatcher().hasHeartbeatPeriod()) {
            spec.getDispatcherBuilder()
                    .setHeartbeatPeriod(requested.getDispatcher().getHeartbeatPeriod());
        }
        if (requested.getCaConfig().hasNodeCertExpiry()) {
            spec.getCaConfigBuilder().setNodeCertExpiry(requested.getCaConfig().getNodeCertExpiry());
        }
        return spec.build();
    }

    private static Duration seconds(long seconds) {
        return Duration.newBuilder().setSeconds(seconds).build();
    }
}
