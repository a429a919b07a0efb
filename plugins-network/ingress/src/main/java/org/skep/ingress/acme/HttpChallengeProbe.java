package org.skep.ingress.acme;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.UnknownHostException;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.concurrent.TimeUnit;

/** Sends a challenge request to the addresses of a host name, as the CA does. */
final class HttpChallengeProbe implements ChallengeProbe {

    private static final int MAX_ADDRESSES = 4;
    private static final int TIMEOUT_MILLIS = 2_000;
    private static final int MAX_RESPONSE_BYTES = 512;

    @Override
    public boolean responds(String host, int port, String thumbprint) throws UnknownHostException {
        return Arrays.stream(InetAddress.getAllByName(host))
                .limit(MAX_ADDRESSES)
                .allMatch(address -> request(address, host, port).endsWith("probe." + thumbprint));
    }

    /** Returns the start of the response, or an empty string after an error. */
    private static String request(InetAddress address, String host, int port) {
        String request = "GET /.well-known/acme-challenge/probe HTTP/1.0\r\nHost: " + host + "\r\n\r\n";
        try (Socket socket = new Socket()) {
            socket.connect(new InetSocketAddress(address, port), TIMEOUT_MILLIS);
            socket.getOutputStream().write(request.getBytes(StandardCharsets.US_ASCII));
            return readResponse(socket);
        } catch (IOException e) {
            return "";
        }
    }

    /** The timeout applies to the whole response, so that a slow server cannot delay the other host names. */
    private static String readResponse(Socket socket) throws IOException {
        long start = System.nanoTime();
        byte[] response = new byte[MAX_RESPONSE_BYTES];
        int length = 0;
        long remaining = TIMEOUT_MILLIS;
        while (length < response.length && remaining > 0) {
            socket.setSoTimeout((int) remaining);
            int count = socket.getInputStream().read(response, length, response.length - length);
            if (count < 0) {
                break;
            }
            length += count;
            remaining = TIMEOUT_MILLIS - TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - start);
        }
        return new String(response, 0, length, StandardCharsets.US_ASCII);
    }
}
