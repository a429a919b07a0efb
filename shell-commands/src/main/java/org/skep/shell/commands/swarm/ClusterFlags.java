package org.skep.shell.commands.swarm;

import org.skep.api.command.Differences;
import org.skep.api.command.Recorded;
import org.skep.command.support.flag.UnsupportedFlags;
import org.skep.command.support.value.DurationConverter;
import org.skep.command.support.value.NumberParser;
import org.skep.command.support.value.ValueErrors;
import org.skep.protocol.ClusterSpec;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** Mixin with the cluster settings of {@code swarm init} and {@code swarm update}. */
public final class ClusterFlags {

    private static final String[] UNSUPPORTED_FLAGS = {"--external-ca"};

    @Option(names = "--autolock", description = "Require an unlock key to start a stopped manager")
    private Boolean autolock;

    @Recorded
    @Option(
            names = "--cert-expiry",
            paramLabel = "DURATION",
            description = "Validity period for node certificates (default 2160h)",
            converter = DurationConverter.class)
    private com.google.protobuf.Duration certExpiry;

    @Recorded
    @Option(
            names = "--dispatcher-heartbeat",
            paramLabel = "DURATION",
            description = "Dispatcher heartbeat period (default 5s)",
            converter = DurationConverter.class)
    private com.google.protobuf.Duration heartbeat;

    @Recorded
    @Option(
            names = "--max-snapshots",
            paramLabel = "N",
            description = "Number of additional Raft snapshots to retain; only 0 is supported")
    private String maxSnapshots;

    @Recorded
    @Option(
            names = "--snapshot-interval",
            paramLabel = "N",
            description = "Number of log entries between Raft snapshots (default 10000)",
            converter = SnapshotIntervalConverter.class)
    private Long snapshotInterval;

    @Recorded
    @Option(
            names = "--task-history-limit",
            paramLabel = "N",
            description = "Number of finished tasks to retain per slot; -1 for all (default 5)",
            converter = HistoryLimitConverter.class)
    private Long taskHistoryLimit;

    @Option(
            names = "--restrict-operators",
            description = "Allow only admins to give tasks access to their hosts (default true)")
    private Boolean restrictOperators;

    @Option(
            names = "--encrypt-ingress",
            description =
                    "Encrypt routes and published ports between hosts (default true if the first host has WireGuard)")
    private Boolean encryptIngress;

    private CommandSpec command;

    @Spec(Spec.Target.MIXEE)
    void command(CommandSpec spec) {
        command = spec;
        UnsupportedFlags.add(spec, true, UNSUPPORTED_FLAGS);
    }

    /** @throws ParameterException if an unsupported flag or value is set */
    void check() {
        UnsupportedFlags.reject(command, UNSUPPORTED_FLAGS);
        if (maxSnapshots != null && !maxSnapshots.equals("0")) {
            throw new ParameterException(
                    command.commandLine(),
                    "--max-snapshots " + ValueErrors.printable(maxSnapshots)
                            + " isn't supported: a manager keeps only its newest snapshot");
        }
    }

    boolean isAnySet() {
        return autolock != null
                || restrictOperators != null
                || encryptIngress != null
                || certExpiry != null
                || heartbeat != null
                || maxSnapshots != null
                || snapshotInterval != null
                || taskHistoryLimit != null;
    }

    /** Compares the flags that are set with an existing swarm. */
    Differences differences(ClusterSpec existing) {
        ClusterSpec.Builder requested = existing.toBuilder();
        apply(requested);
        return Differences.NONE
                .compare("--autolock", existing.getEncryptionConfig(), requested.getEncryptionConfig())
                .compare("--restrict-operators", existing.getRestrictOperators(), requested.getRestrictOperators())
                .compare("--encrypt-ingress", existing.getEncryptIngress(), requested.getEncryptIngress())
                .compare("--cert-expiry", existing.getCaConfig(), requested.getCaConfig())
                .compare("--dispatcher-heartbeat", existing.getDispatcher(), requested.getDispatcher())
                .compare("--snapshot-interval", existing.getRaft(), requested.getRaft())
                .compare("--task-history-limit", existing.getOrchestration(), requested.getOrchestration());
    }

    /** Applies the flags that are set. */
    void apply(ClusterSpec.Builder spec) {
        if (autolock != null) {
            spec.getEncryptionConfigBuilder().setAutoLockManagers(autolock);
        }
        if (restrictOperators != null) {
            spec.setRestrictOperators(restrictOperators);
        }
        if (encryptIngress != null) {
            spec.setEncryptIngress(encryptIngress);
        }
        if (certExpiry != null) {
            spec.getCaConfigBuilder().setNodeCertExpiry(certExpiry);
        }
        if (heartbeat != null) {
            spec.getDispatcherBuilder().setHeartbeatPeriod(heartbeat);
        }
        if (maxSnapshots != null && spec.hasRaft()) {
            // check() accepts only 0, but a Docker API client may have stored another value.
            spec.getRaftBuilder().setKeepOldSnapshots(0);
        }
        if (snapshotInterval != null) {
            spec.getRaftBuilder().setSnapshotInterval(snapshotInterval);
        }
        if (taskHistoryLimit != null) {
            spec.getOrchestrationBuilder().setTaskHistoryRetentionLimit(taskHistoryLimit);
        }
    }

    static final class SnapshotIntervalConverter implements ITypeConverter<Long> {
        @Override
        public Long convert(String text) {
            return NumberParser.upTo(text, "a number of log entries", Integer.MAX_VALUE);
        }
    }

    static final class HistoryLimitConverter implements ITypeConverter<Long> {
        @Override
        public Long convert(String text) {
            return NumberParser.historyLimit(text);
        }
    }
}
