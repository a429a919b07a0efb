package org.skep.control;

import java.time.Duration;
import java.util.Locale;
import org.skep.api.SkepException;
import org.skep.protocol.ClusterSpec;
import org.skep.protocol.Times;

/** Validates the numeric settings of a new or existing swarm. */
public final class ClusterLimits {

    private static final Duration MIN_CERT_EXPIRY = Duration.ofHours(1);
    private static final Duration MAX_CERT_EXPIRY = Duration.ofDays(20 * 365);
    /** A node that misses three heartbeats is down. With a shorter period, a busy host would be marked as down. */
    private static final Duration MIN_HEARTBEAT_PERIOD = Duration.ofSeconds(1);

    private static final Duration MAX_HEARTBEAT_PERIOD = Duration.ofHours(1);

    private ClusterLimits() {}

    /**
     * Checks a specification whose defaults are filled in.
     *
     * @throws SkepException {@code INVALID_ARGUMENT}, with the value and its allowed range
     */
    public static void check(ClusterSpec spec) {
        check(
                "certificate expiry",
                spec.getCaConfig().getNodeCertExpiry(),
                MIN_CERT_EXPIRY,
                MAX_CERT_EXPIRY,
                "from 1h to 20 years");
        check(
                "dispatcher heartbeat",
                spec.getDispatcher().getHeartbeatPeriod(),
                MIN_HEARTBEAT_PERIOD,
                MAX_HEARTBEAT_PERIOD,
                "from 1s to 1h");
        if (spec.getRaft().getSnapshotInterval() <= 0) {
            throw invalid(
                    "snapshot interval",
                    Long.toUnsignedString(spec.getRaft().getSnapshotInterval()),
                    "at least 1 log entry");
        }
    }

    private static void check(
            String setting, com.google.protobuf.Duration value, Duration min, Duration max, String allowedRange) {
        // A protobuf duration may be too large to convert to a Java duration.
        boolean mayOverflow = Math.abs(value.getSeconds()) > Integer.MAX_VALUE;
        if (mayOverflow
                || Times.duration(value).compareTo(min) < 0
                || Times.duration(value).compareTo(max) > 0) {
            throw invalid(setting, formatSeconds(value), allowedRange);
        }
    }

    private static String formatSeconds(com.google.protobuf.Duration value) {
        return value.getNanos() == 0
                ? value.getSeconds() + "s"
                : String.format(Locale.ROOT, "%.3fs", value.getSeconds() + value.getNanos() / 1e9);
    }

    private static SkepException invalid(String setting, String value, String allowedRange) {
        return SkepException.user("INVALID_ARGUMENT", "invalid " + setting + " " + value, allowedRange);
    }
}
