package org.skep.api.runtime;

import java.util.List;

/**
 * The DNS settings and extra host entries of a task.
 *
 * @param hosts host entries as {@code NAME:ADDRESS}
 * @param servers the addresses of DNS servers; empty for the runtime's default
 * @param searchDomains the DNS search domains; empty for the runtime's default
 * @param options resolver options, as in {@code resolv.conf}
 */
public record NameResolution(
        List<String> hosts, List<String> servers, List<String> searchDomains, List<String> options) {

    public static final NameResolution DEFAULT = new NameResolution(List.of(), List.of(), List.of(), List.of());

    public NameResolution {
        hosts = List.copyOf(hosts);
        servers = List.copyOf(servers);
        searchDomains = List.copyOf(searchDomains);
        options = List.copyOf(options);
    }
}
