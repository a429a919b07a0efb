package org.skep.ingress.traffic;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.StandardProtocolFamily;
import java.net.StandardSocketOptions;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.channels.ClosedChannelException;
import java.nio.channels.ClosedSelectorException;
import java.nio.channels.DatagramChannel;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.skep.api.file.IoReasons;
import org.skep.api.util.Threads;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Receives HAProxy's log lines over UDP. A replaced process keeps sending to the same port, so a reload loses no
 * request. The port has the number of the HTTP port. Port 80 is privileged, so no other user can listen while the
 * daemon is stopped.
 */
public final class LogReceiver implements AutoCloseable {

    /** The routing mesh redirects ports of 127.0.0.1, but not of this address. */
    public static final String ADDRESS = "127.0.0.2";

    public static final int MAX_BYTES = 4096;

    private static final Logger LOG = LoggerFactory.getLogger(LogReceiver.class);

    /** The kernel limits the size to {@code net.core.rmem_max}. */
    private static final int BUFFER_BYTES = 8 << 20;

    /** Under load, reading in batches costs much less than waking up for each line. */
    private static final long BATCH_MILLIS = 3;

    private final DatagramChannel channel;
    private final Selector selector;
    private final InetSocketAddress address;
    private final String prefix;
    private final Consumer<String> receiver;

    /** @param receiver receives each line that starts with the token, without the token */
    LogReceiver(InetSocketAddress address, String token, Consumer<String> receiver) throws IOException {
        this.address = address;
        this.receiver = receiver;
        prefix = token + " ";
        channel = DatagramChannel.open(StandardProtocolFamily.INET);
        try {
            channel.setOption(StandardSocketOptions.SO_RCVBUF, BUFFER_BYTES);
            channel.bind(address).configureBlocking(false);
            selector = Selector.open();
            channel.register(selector, SelectionKey.OP_READ);
        } catch (IOException e) {
            channel.close();
            throw e;
        }
    }

    boolean matches(InetSocketAddress otherAddress, String token) {
        return address.equals(otherAddress) && prefix.equals(token + " ") && channel.isOpen();
    }

    void start() {
        Threads.start("skep-ingress-log", this::receive);
    }

    private void receive() {
        ByteBuffer buffer = ByteBuffer.allocate(MAX_BYTES);
        try (channel) {
            while (channel.isOpen()) {
                selector.select(key -> {});
                while (channel.receive(buffer.clear()) != null) {
                    deliver(new String(buffer.array(), 0, buffer.position(), StandardCharsets.ISO_8859_1));
                }
                Thread.sleep(BATCH_MILLIS);
            }
        } catch (ClosedChannelException | ClosedSelectorException | InterruptedException e) {
            LOG.debug("Stopped receiving the proxy's log", e);
        } catch (IOException e) {
            LOG.warn("Cannot receive the proxy's log: {}", IoReasons.of(e));
        }
    }

    private void deliver(String line) {
        try {
            if (line.startsWith(prefix)) {
                receiver.accept(line.substring(prefix.length()));
            }
        } catch (RuntimeException e) {
            LOG.debug("Ignoring a malformed line of the proxy's log", e);
        }
    }

    /** Returns how many lines the kernel has dropped because its buffer was full. */
    long dropped() throws IOException {
        String local = "%08X:%04X"
                .formatted(
                        ByteBuffer.wrap(new byte[] {127, 0, 0, 2})
                                .order(ByteOrder.nativeOrder())
                                .getInt(),
                        address.getPort());
        try (Stream<String> lines = Files.lines(Path.of("/proc/net/udp"))) {
            return lines.map(line -> line.strip().split(" +"))
                    .filter(fields -> fields[1].equals(local))
                    .mapToLong(fields -> Long.parseLong(fields[fields.length - 1]))
                    .sum();
        }
    }

    @Override
    public void close() throws IOException {
        channel.close();
        selector.close();
    }
}
