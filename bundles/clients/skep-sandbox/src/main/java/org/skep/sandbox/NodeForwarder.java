package org.skep.sandbox;

import java.io.Closeable;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import org.skep.api.file.IoReasons;
import org.skep.network.proxy.PortForwarder;

/** Forwards one port to the same port of the running nodes. */
public final class NodeForwarder {

    static final String READY = "ready";

    private static final int ATTEMPTS_PER_NODE = 5;

    private NodeForwarder() {}

    /** Runs in a container. The arguments are PORT/PROTOCOL and the file with the addresses of the running nodes. */
    public static void main(String[] arguments) throws IOException, InterruptedException {
        try (Closeable _ = open("0.0.0.0", Port.parse(arguments[0]), Path.of(arguments[1]))) {
            // After another status, the engine would open the port again at its next start, although no node runs.
            Runtime.getRuntime()
                    .addShutdownHook(new Thread(() -> Runtime.getRuntime().halt(0)));
            System.out.println(READY);
            new CountDownLatch(1).await();
        }
    }

    static Closeable open(String host, Port port, Path nodesFile) throws IOException, InterruptedException {
        return PortForwarder.open(
                new InetSocketAddress(host, port.number()), port.tcp(), () -> backends(nodesFile, port));
    }

    private static List<InetSocketAddress> backends(Path nodesFile, Port port) {
        try {
            List<String> nodes = Files.readAllLines(nodesFile);
            // A node can still route a connection to a lost task, so each node gets several attempts.
            return Collections.nCopies(ATTEMPTS_PER_NODE, nodes).stream()
                    .flatMap(List::stream)
                    .map(address -> new InetSocketAddress(address, port.number()))
                    .toList();
        } catch (IOException e) {
            System.err.println("cannot read " + nodesFile + ": " + IoReasons.of(e));
            return List.of();
        }
    }
}
