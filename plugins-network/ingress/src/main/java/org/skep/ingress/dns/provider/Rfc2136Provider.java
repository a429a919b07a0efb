package org.skep.ingress.dns.provider;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.Base64;
import java.util.Map;
import org.osgi.service.component.annotations.Component;
import org.skep.api.network.DnsProvider;
import org.skep.ingress.route.DnsSettings;
import org.xbill.DNS.DClass;
import org.xbill.DNS.Message;
import org.xbill.DNS.Name;
import org.xbill.DNS.Rcode;
import org.xbill.DNS.SimpleResolver;
import org.xbill.DNS.TSIG;
import org.xbill.DNS.TXTRecord;
import org.xbill.DNS.Update;

/** Sends dynamic updates to a name server such as BIND, Knot or PowerDNS. */
@Component
public final class Rfc2136Provider implements DnsProvider {

    private static final int TTL_SECONDS = 60;

    @Override
    public String name() {
        return "rfc2136";
    }

    @Override
    public void add(TxtRecord record, Map<String, String> options) throws IOException {
        Update update = new Update(Name.fromString(record.zone()));
        update.add(toRecord(record));
        send(update, new ProviderOptions(options));
    }

    @Override
    public void remove(TxtRecord record, Map<String, String> options) throws IOException {
        Update update = new Update(Name.fromString(record.zone()));
        update.delete(toRecord(record));
        send(update, new ProviderOptions(options));
    }

    private static TXTRecord toRecord(TxtRecord record) throws IOException {
        return new TXTRecord(Name.fromString(record.name()), DClass.IN, TTL_SECONDS, record.value());
    }

    private static void send(Update update, ProviderOptions options) throws IOException {
        InetSocketAddress server = DnsSettings.server(options.require("RFC2136_NAMESERVER"))
                .orElseThrow(() -> new IOException("RFC2136_NAMESERVER is not HOST[:PORT]"));
        SimpleResolver resolver = new SimpleResolver(
                new InetSocketAddress(InetAddress.getByName(server.getHostString()), server.getPort()));
        resolver.setTCP(true);
        resolver.setTSIGKey(key(options));
        Message response = resolver.send(update);
        if (response.getRcode() != Rcode.NOERROR) {
            throw new IOException("the name server responded with " + Rcode.string(response.getRcode())
                    + "; check the TSIG key, its algorithm (hmac-sha256 by default), and its permissions for the zone");
        }
        if (!response.isVerified()) {
            throw new IOException("the response of the name server has no valid signature");
        }
    }

    private static TSIG key(ProviderOptions options) throws IOException {
        Name algorithm = Name.fromString(options.find("RFC2136_TSIG_ALGORITHM").orElse("hmac-sha256"), Name.root);
        Name name = Name.fromString(options.require("RFC2136_TSIG_KEY"), Name.root);
        try {
            return new TSIG(algorithm, name, Base64.getDecoder().decode(options.require("RFC2136_TSIG_SECRET")));
        } catch (IllegalArgumentException e) {
            // The exception's message may quote a part of the secret.
            throw new IOException("RFC2136_TSIG_SECRET is not Base64, or RFC2136_TSIG_ALGORITHM is unknown");
        }
    }
}
