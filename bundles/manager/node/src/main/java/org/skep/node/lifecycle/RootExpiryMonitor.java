package org.skep.node.lifecycle;

import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import org.skep.pki.NodeKeys;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Warns before the swarm's root certificate expires. Node certificates are renewed automatically, but the root
 * certificate is not.
 */
final class RootExpiryMonitor {

    private static final Logger LOG = LoggerFactory.getLogger(RootExpiryMonitor.class);
    private static final Duration WARNING_PERIOD = Duration.ofDays(60);

    private final NodeKeys keys;
    private volatile String warning = "";

    RootExpiryMonitor(NodeKeys keys) {
        this.keys = keys;
    }

    /** Returns an empty string unless the root certificate expires soon. */
    String warning() {
        return warning;
    }

    static Optional<String> warningFor(Instant expiry) {
        return Optional.of("swarm's root certificate expires at " + expiry
                        + ", and all node certificates expire with it: replace it with \"swarm ca --rotate\"")
                .filter(text -> expiry.isBefore(Instant.now().plus(WARNING_PERIOD)));
    }

    void check() {
        String newWarning = keys.rootExpiry()
                .flatMap(RootExpiryMonitor::warningFor)
                .map("the "::concat)
                .orElse("");
        if (!newWarning.equals(warning) && !newWarning.isEmpty()) {
            LOG.warn("{}", newWarning);
        }
        warning = newWarning;
    }
}
