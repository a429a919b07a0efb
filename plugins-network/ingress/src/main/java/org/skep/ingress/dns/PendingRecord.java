package org.skep.ingress.dns;

import java.time.Instant;
import java.util.Optional;
import org.skep.api.network.DnsProvider;
import org.skep.api.swarm.ResourceType;
import org.skep.api.swarm.Swarm;
import org.skep.ingress.text.Texts;

/**
 * A TXT record of an order. The resource is stored before the record is added, so that any leader can remove the
 * record.
 *
 * @param addedAt empty until the provider has confirmed the record
 */
public record PendingRecord(
        String host,
        String orderUrl,
        String provider,
        DnsProvider.TxtRecord record,
        Instant createdAt,
        Optional<Instant> addedAt) {

    static final ResourceType<PendingRecord> TYPE = ResourceType.of("dns-record", PendingRecord.class);

    static String nameOf(String orderUrl, String value) {
        return Texts.digest(orderUrl + " " + value);
    }

    PendingRecord withAddedAt(Optional<Instant> time) {
        return new PendingRecord(host, orderUrl, provider, record, createdAt, time);
    }

    void store(Swarm swarm) throws InterruptedException {
        swarm.update(tx -> tx.put(TYPE, nameOf(orderUrl, record.value()), this));
    }
}
