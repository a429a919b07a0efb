package org.skep.api.network;

import java.io.IOException;
import java.util.Map;

/**
 * Publishes the TXT records of DNS-01 challenges. Register an implementation as a service. Both methods must be
 * idempotent, must keep the other values of the name, and must return within 30 seconds. Users see the messages of
 * exceptions, so the messages must not contain options.
 */
public interface DnsProvider {

    /** One value of a TXT record. The names end with a dot. */
    record TxtRecord(String zone, String name, String value) {}

    /** Returns the value of the setting {@code dns-provider} that selects this provider. */
    String name();

    /** @param options the entries of the setting {@code dns-options} */
    void add(TxtRecord record, Map<String, String> options) throws IOException, InterruptedException;

    void remove(TxtRecord record, Map<String, String> options) throws IOException, InterruptedException;
}
