package org.skep.ingress.dns;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.channels.DatagramChannel;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.skep.api.file.IoReasons;
import org.skep.api.network.DnsProvider;
import org.xbill.DNS.AAAARecord;
import org.xbill.DNS.ARecord;
import org.xbill.DNS.CNAMERecord;
import org.xbill.DNS.DClass;
import org.xbill.DNS.ExtendedResolver;
import org.xbill.DNS.Message;
import org.xbill.DNS.NSRecord;
import org.xbill.DNS.Name;
import org.xbill.DNS.Rcode;
import org.xbill.DNS.Resolver;
import org.xbill.DNS.SOARecord;
import org.xbill.DNS.Section;
import org.xbill.DNS.SimpleResolver;
import org.xbill.DNS.TXTRecord;
import org.xbill.DNS.Type;

/** Finds where a TXT record belongs, and checks the record on the zone's name servers. */
final class DnsLookup {

    private static final Duration TIMEOUT = Duration.ofSeconds(3);
    private static final int MAX_ALIASES = 8;
    private static final String UNUSED_LABEL = "_skep-wildcard";

    private final Resolver resolver;
    private final int nameServerPort;

    /** @param resolvers empty for the host's resolvers */
    DnsLookup(List<InetSocketAddress> resolvers, int nameServerPort) {
        resolver = resolvers.isEmpty()
                ? new ExtendedResolver()
                : new ExtendedResolver(resolvers.stream().map(DnsLookup::server).toList());
        resolver.setTimeout(TIMEOUT.multipliedBy(2));
        this.nameServerPort = nameServerPort;
    }

    static Resolver server(InetSocketAddress address) {
        SimpleResolver server = new SimpleResolver(address);
        server.setTimeout(TIMEOUT);
        return server;
    }

    /**
     * Follows CNAME records, so that users can delegate challenges to a zone with a harmless key.
     *
     * @param zone empty to look up the zone
     */
    DnsProvider.TxtRecord locate(String challengeName, String zone, String value) throws IOException {
        Name name = Name.fromString(challengeName, Name.root);
        for (int aliases = 0; ; aliases++) {
            List<CNAMERecord> found = query(resolver, name, Type.CNAME, CNAMERecord.class);
            if (found.isEmpty() || aliases == 0 && isWildcardOfOwnZone(found.get(0), zone)) {
                break;
            }
            if (aliases == MAX_ALIASES) {
                throw new IOException("the CNAME records of " + challengeName + " form a loop");
            }
            name = found.get(0).getTarget();
        }
        Name apex = zone.isEmpty() ? findZone(name) : Name.fromString(zone, Name.root);
        if (!name.subdomain(apex)) {
            throw new IOException(name + " is not in the zone " + apex + " of the setting dns-zone");
        }
        return new DnsProvider.TxtRecord(apex.toString(), name.toString(), value);
    }

    /**
     * A wildcard CNAME record, such as for a load balancer, also answers for the challenge's name until the TXT record
     * exists. Such a record is a delegation only if the name is outside the zone that an admin has set.
     */
    private boolean isWildcardOfOwnZone(CNAMERecord alias, String zone) throws IOException {
        if (!zone.isEmpty() && !alias.getName().subdomain(Name.fromString(zone, Name.root))) {
            return false;
        }
        Name sibling = Name.fromString(UNUSED_LABEL, new Name(alias.getName(), 1));
        return query(resolver, sibling, Type.CNAME, CNAMERecord.class).stream()
                .anyMatch(other -> other.getTarget().equals(alias.getTarget()));
    }

    private Name findZone(Name name) throws IOException {
        for (Name candidate = name; candidate.labels() > 1; candidate = new Name(candidate, 1)) {
            if (!query(resolver, candidate, Type.SOA, SOARecord.class).isEmpty()) {
                return candidate;
            }
        }
        throw new IOException("cannot find the zone of " + name + "; set dns-resolvers or dns-zone");
    }

    /**
     * Names a server that lacks the record. Queries the zone's own servers, because resolvers cache negative responses.
     */
    Optional<String> findMissing(DnsProvider.TxtRecord record) {
        try {
            List<NSRecord> servers = query(resolver, Name.fromString(record.zone()), Type.NS, NSRecord.class);
            for (NSRecord server : servers) {
                if (!serves(server.getTarget(), record)) {
                    return Optional.of("the name server " + server.getTarget() + " lacks the record");
                }
            }
            return servers.isEmpty() ? Optional.of("the zone has no NS records") : Optional.empty();
        } catch (IOException e) {
            return Optional.of(e.getMessage());
        }
    }

    private boolean serves(Name server, DnsProvider.TxtRecord record) throws IOException {
        List<InetAddress> addresses = query(resolver, server, Type.A, ARecord.class).stream()
                .map(ARecord::getAddress)
                .toList();
        if (addresses.stream().noneMatch(this::hasRoute)) {
            List<InetAddress> ipv6 = query(resolver, server, Type.AAAA, AAAARecord.class).stream()
                    .map(AAAARecord::getAddress)
                    .toList();
            addresses = ipv6.isEmpty() ? addresses : ipv6;
        }
        for (InetAddress address : addresses) {
            Resolver direct = server(new InetSocketAddress(address, nameServerPort));
            if (query(direct, Name.fromString(record.name()), Type.TXT, TXTRecord.class).stream()
                    .noneMatch(text -> String.join("", text.getStrings()).equals(record.value()))) {
                return false;
            }
        }
        return !addresses.isEmpty();
    }

    /** An IPv6-only host has no route to IPv4 addresses. Connecting a UDP socket sends no packet. */
    private boolean hasRoute(InetAddress address) {
        try (DatagramChannel channel = DatagramChannel.open()) {
            channel.connect(new InetSocketAddress(address, nameServerPort));
            return true;
        } catch (IOException e) {
            return false;
        }
    }

    /** Returns only the records of the name itself, not those of an alias. */
    private static <T extends org.xbill.DNS.Record> List<T> query(Resolver server, Name name, int type, Class<T> kind)
            throws IOException {
        String question = "the DNS query " + Type.string(type) + " " + name;
        Message response;
        try {
            response = server.send(Message.newQuery(org.xbill.DNS.Record.newRecord(name, type, DClass.IN)));
        } catch (IOException e) {
            throw new IOException(question + " failed: " + IoReasons.of(e), e);
        }
        if (response.getRcode() != Rcode.NOERROR && response.getRcode() != Rcode.NXDOMAIN) {
            throw new IOException(question + " failed with " + Rcode.string(response.getRcode()));
        }
        return response.getSection(Section.ANSWER).stream()
                .filter(answer -> answer.getName().equals(name) && kind.isInstance(answer))
                .map(kind::cast)
                .toList();
    }
}
