package org.skep.pki.authority;

import java.time.Instant;
import java.util.function.Supplier;
import org.skep.api.ErrorKind;
import org.skep.api.SkepException;
import org.skep.api.node.NodeIdentity;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Limits invalid join attempts and certificate renewals, to protect the log and the CPU. Once an address exceeds the
 * limit, its tokens are rejected without being checked, so the response does not reveal whether a token is valid.
 */
final class JoinRateLimiter {

    private static final Logger LOG = LoggerFactory.getLogger(JoinRateLimiter.class);
    private static final int MAX_INVALID_TOKENS_PER_MINUTE = 10;
    /**
     * The maximum number of renewals per node and minute. The limit is high because a node renews its certificate on
     * every role change.
     */
    private static final int MAX_RENEWALS_PER_MINUTE = 200;

    private static final int MAX_LOG_LINES_PER_MINUTE = 20;
    private static final String LOG_LINES_KEY = "lines";

    private final Supplier<Instant> clock;
    private final AttemptCounter invalidTokens = new AttemptCounter();
    private final AttemptCounter renewals = new AttemptCounter();
    private final AttemptCounter logLines = new AttemptCounter();

    JoinRateLimiter(Supplier<Instant> clock) {
        this.clock = clock;
    }

    /**
     * Checks the limit for a node that joins with a token.
     *
     * @param address host and port of the caller
     * @throws SkepException {@code TOO_MANY_ATTEMPTS}
     */
    void checkLimit(String address) {
        if (invalidTokens.get(host(address), clock.get()) >= MAX_INVALID_TOKENS_PER_MINUTE) {
            throw tooMany("too many attempts to join with an invalid token");
        }
    }

    void recordInvalidToken(String address) {
        Instant now = clock.get();
        int count = invalidTokens.increment(host(address), now);
        if ((count == 1 || count == MAX_INVALID_TOKENS_PER_MINUTE)
                && logLines.increment(LOG_LINES_KEY, now) <= MAX_LOG_LINES_PER_MINUTE) {
            LOG.warn(
                    "Rejected a join request from {}: invalid token{}",
                    address,
                    count == 1 ? "" : "; further attempts within a minute are rejected without logging");
        }
    }

    /**
     * Counts a renewal and checks the limit for the node.
     *
     * @throws SkepException {@code TOO_MANY_ATTEMPTS}
     */
    void checkLimit(NodeIdentity node) {
        if (renewals.increment(node.nodeId(), clock.get()) > MAX_RENEWALS_PER_MINUTE) {
            throw tooMany("node " + node.nodeId() + " has requested too many certificates");
        }
    }

    private static SkepException tooMany(String message) {
        return new SkepException(ErrorKind.RESOURCE, "TOO_MANY_ATTEMPTS", message, "try again in a minute", null);
    }

    /** Drops the port, which changes with every connection. */
    private static String host(String address) {
        int colon = address.lastIndexOf(':');
        return colon < 0 ? address : address.substring(0, colon);
    }
}
