package org.skep.sandbox;

import java.io.Closeable;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;

/**
 * The nodes of a sandbox. They share an exchange directory with these files:
 *
 * <ul>
 *   <li>{@code requested-ports}, from the leader: lines of PORT/PROTOCOL and SERVICE, separated by tabs
 *   <li>{@code ports}: the same lines, with the error as a third field
 *   <li>{@code nodes}: the addresses of the running nodes
 *   <li>{@code shares}, only for container nodes: the directories of {@code --share}
 * </ul>
 */
sealed interface Nodes permits ProcessNodes, ContainerNodes {

    Pattern READY = Pattern.compile("(?m)^skepd \\S+ ready");

    static Nodes of(Context context, Settings settings) throws IOException {
        return settings.hasContainers() ? new ContainerNodes(context, settings) : new ProcessNodes(context, settings);
    }

    /** Returns the address under which the other nodes reach a node. */
    String address(String node) throws IOException;

    String managerAddress(String node) throws IOException;

    List<String> running() throws IOException, InterruptedException;

    /** Returns when the daemons accept commands. */
    void powerOn(List<String> nodes) throws IOException, InterruptedException;

    /** Removes everything that a host loses in a power failure. */
    void powerOff(List<String> nodes) throws IOException, InterruptedException;

    /** Runs a command with the node's local client. Secrets go in the input, because other users can read arguments. */
    String skep(String node, String input, String... arguments) throws IOException, InterruptedException;

    String hostKey(String node) throws IOException, InterruptedException;

    void writeExchangeFile(String name, String text) throws IOException, InterruptedException;

    /** Returns {@code requested-ports} when the file differs from {@code known}, or at the latest after the time. */
    String awaitRequestedPorts(String known, Duration time) throws IOException, InterruptedException;

    /** Opens a published port on localhost. */
    Closeable open(Port port) throws IOException, InterruptedException;

    /** Returns those opened ports that have closed without a request, as after a restart of the engine. */
    default List<Port> findLost(Set<Port> opened) throws IOException, InterruptedException {
        return List.of();
    }
}
