package org.skep.sandbox;

import java.io.IOException;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.NetworkInterface;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.List;

/** A published port. */
record Port(int number, boolean tcp) {

    private static final int FIRST_UNPRIVILEGED = 1024;
    private static final int CONNECT_TIMEOUT_MILLIS = 1_000;

    /** @param text such as {@code 80/tcp} */
    static Port parse(String text) {
        return new Port(Integer.parseInt(text.substring(0, text.indexOf('/'))), text.endsWith("/tcp"));
    }

    String protocol() {
        return tcp ? "tcp" : "udp";
    }

    boolean isPrivileged() {
        return number < FIRST_UNPRIVILEGED;
    }

    /** Also checks ::1, which clients try first for localhost. */
    boolean isInUse() throws IOException {
        for (String host : List.of(AddressBlock.LOCALHOST, "::1")) {
            InetSocketAddress address = new InetSocketAddress(InetAddress.ofLiteral(host), number);
            // A bind can require root, and on macOS it succeeds beside a listener on all addresses.
            if (NetworkInterface.getByInetAddress(address.getAddress()) != null
                    && ((!isPrivileged() && !canBind(address)) || (tcp && canConnect(address)))) {
                return true;
            }
        }
        return false;
    }

    private boolean canBind(InetSocketAddress address) {
        try {
            (tcp ? new ServerSocket(number, 1, address.getAddress()) : new DatagramSocket(address)).close();
            return true;
        } catch (IOException _) {
            return false;
        }
    }

    private static boolean canConnect(InetSocketAddress address) {
        try (Socket socket = new Socket()) {
            socket.connect(address, CONNECT_TIMEOUT_MILLIS);
            return true;
        } catch (IOException _) {
            return false;
        }
    }

    @Override
    public String toString() {
        return number + "/" + protocol();
    }
}
