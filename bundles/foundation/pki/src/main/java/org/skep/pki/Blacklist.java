package org.skep.pki;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.skep.protocol.BlacklistedCertificate;
import org.skep.protocol.Cluster;
import org.skep.protocol.Node;
import org.skep.protocol.Times;

/**
 * The certificate blacklist of removed nodes. A node stays on the blacklist until a week after its last certificate has
 * expired.
 */
public final class Blacklist {

    private static final Duration RETENTION = Duration.ofDays(7);

    private Blacklist() {}

    /** Returns the cluster with the node added to the blacklist and expired entries removed. */
    public static Cluster add(Cluster cluster, Node node, Instant now) {
        Cluster.Builder next = cluster.toBuilder();
        List<String> expired = cluster.getBlacklistedCertificatesMap().entrySet().stream()
                .filter(entry -> Times.instant(entry.getValue().getExpiry()).isBefore(now))
                .map(Map.Entry::getKey)
                .toList();
        expired.forEach(next::removeBlacklistedCertificates);
        // A node without a certificate may be about to receive its first one, so assume a full validity period from
        // now.
        Instant expiry =
                NodeCertificates.latestEnd(node.getCertificate()).orElse(now.plus(NodeCertificates.life(cluster)));
        return next.putBlacklistedCertificates(
                        node.getId(),
                        BlacklistedCertificate.newBuilder()
                                .setExpiry(Times.timestamp(expiry.plus(RETENTION)))
                                .build())
                .build();
    }
}
