package org.skep.overlay.check;

import java.io.IOException;
import java.net.ConnectException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetSocketAddress;
import java.net.NetworkInterface;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.time.Duration;
import java.util.Optional;
import org.skep.api.network.Cidr;
import org.skep.api.network.NetworkMap;
import org.skep.overlay.config.OverlayNetwork;
import org.skep.overlay.routing.PolicyRouting;
import org.xbill.DNS.DClass;
import org.xbill.DNS.GenericEDNSOption;
import org.xbill.DNS.Header;
import org.xbill.DNS.Message;
import org.xbill.DNS.Name;
import org.xbill.DNS.OPTRecord;
import org.xbill.DNS.Rcode;
import org.xbill.DNS.Record;
import org.xbill.DNS.ReverseMap;
import org.xbill.DNS.Section;
import org.xbill.DNS.TextParseException;
import org.xbill.DNS.Type;

/**
 * Probes other hosts with real sockets.
 *
 * @param source the address from which this host reaches the network
 * @param port the port of the DNS servers
 * @param question a query that the DNS servers on the network can answer
 */
public record SocketPeerProbe(Cidr source, int port, Record question) implements PeerProbe {

    private static final int TIMEOUT_MILLIS = 500;

    /** The IPv4 and UDP headers. */
    private static final int HEADER_SIZE = 28;

    /** The EDNS padding option, from RFC 7830. */
    private static final int PADDING_OPTION = 12;

    private static final int MAX_RESPONSE_SIZE = 4096;

    /**
     * Returns a probe that looks up the name of a service on the network. If the network has no service, the probe does
     * a reverse lookup of this host's address.
     */
    public static SocketPeerProbe of(NetworkMap map, OverlayNetwork overlay) {
        return new SocketPeerProbe(
                Cidr.parseIpv4(PolicyRouting.SOURCE).orElseThrow(),
                53,
                map.services().values().stream()
                        .filter(service -> service.networks().containsKey(overlay.networkId()))
                        .map(service -> question(service.name()))
                        .flatMap(Optional::stream)
                        .findFirst()
                        .orElseGet(() -> reverseQuestion(overlay.address())));
    }

    private static Optional<Record> question(String service) {
        try {
            return Optional.of(Record.newRecord(Name.fromString(service, Name.root), Type.A, DClass.IN));
        } catch (TextParseException e) {
            return Optional.empty();
        }
    }

    private static Record reverseQuestion(Cidr address) {
        return Record.newRecord(ReverseMap.fromAddress(address.toInetAddress()), Type.PTR, DClass.IN);
    }

    @Override
    public Optional<DnsResponse> queryDns(Cidr host, int size) {
        byte[] packet = encodeQuery(Math.max(0, size - HEADER_SIZE - encodeQuery(0).length));
        try (DatagramSocket socket = new DatagramSocket(new InetSocketAddress(source.toInetAddress(), 0))) {
            socket.connect(host.toInetAddress(), port);
            socket.setSoTimeout(TIMEOUT_MILLIS);
            long begin = System.nanoTime();
            socket.send(new DatagramPacket(packet, packet.length));
            DatagramPacket response = new DatagramPacket(new byte[MAX_RESPONSE_SIZE], MAX_RESPONSE_SIZE);
            socket.receive(response);
            Duration roundTrip = Duration.ofNanos(System.nanoTime() - begin);
            int code = new Header(response.getData()).getRcode();
            // NXDOMAIN is the correct response to the reverse lookup, because a host's address has no name.
            boolean resolved = code == Rcode.NOERROR || question.getType() == Type.PTR && code == Rcode.NXDOMAIN;
            return Optional.of(new DnsResponse(roundTrip, resolved));
        } catch (IOException e) {
            return Optional.empty();
        }
    }

    private byte[] encodeQuery(int padding) {
        Message message = Message.newQuery(question);
        message.addRecord(
                new OPTRecord(MAX_RESPONSE_SIZE, 0, 0, 0, new GenericEDNSOption(PADDING_OPTION, new byte[padding])),
                Section.ADDITIONAL);
        return message.toWire(Message.MAXLENGTH);
    }

    @Override
    public boolean respondsToTcp(Cidr host) {
        try (Socket socket = new Socket()) {
            socket.bind(new InetSocketAddress(source.toInetAddress(), 0));
            socket.connect(new InetSocketAddress(host.toInetAddress(), port), TIMEOUT_MILLIS);
            return true;
        } catch (SocketTimeoutException e) {
            return false;
        } catch (ConnectException e) {
            return true;
        } catch (IOException e) {
            return false;
        }
    }

    @Override
    public boolean pingOverlay(Cidr host) {
        try {
            return host.toInetAddress()
                    .isReachable(NetworkInterface.getByInetAddress(source.toInetAddress()), 0, 2 * TIMEOUT_MILLIS);
        } catch (IOException e) {
            return false;
        }
    }

    @Override
    public boolean pingUnderlay(Cidr host) {
        try {
            return host.toInetAddress().isReachable(2 * TIMEOUT_MILLIS);
        } catch (IOException e) {
            return false;
        }
    }
}
