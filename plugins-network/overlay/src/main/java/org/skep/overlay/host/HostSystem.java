package org.skep.overlay.host;

import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.skep.api.SkepException;
import org.skep.api.network.Cidr;

/** The operating system facilities that the overlay driver uses. */
public interface HostSystem {

    String WIREGUARD_LINK = "skepwg";
    int DEFAULT_MTU = 1500;

    /** The error code for a failed command or kernel setting. */
    String COMMAND_FAILED = "HOST_REFUSED";

    /** Returns the path of a program, or empty if it is not installed. */
    Optional<Path> findProgram(String name);

    /**
     * Runs a program and waits for it to exit.
     *
     * @param input the program's standard input
     * @return the program's output
     * @throws SkepException with the program's error message if the program fails or is not installed
     */
    String run(String input, String... command) throws InterruptedException;

    boolean exists(Path path);

    default boolean hasIpv6() {
        return exists(Path.of("/proc/net/if_inet6"));
    }

    /** Reads a kernel setting; empty if the host does not have it. */
    Optional<String> read(Path path);

    /** Writes a kernel setting, such as a file in {@code /proc/sys}. */
    void write(Path path, String value);

    /** Returns the index of an interface that is up, or empty. A recreated interface gets a new index. */
    Optional<Integer> interfaceIndex(String name);

    /** Returns the IPv4 DNS servers that the engine gives containers by default. */
    List<String> nameServers();

    /** Returns the MTU of the interface that has the address, or empty if no interface has it. */
    Optional<Integer> mtu(Cidr address);

    /** Returns the MTU between the hosts. Behind NAT, no interface has the data path address. */
    default int underlayMtu(Optional<Cidr> dataAddress) {
        return dataAddress.flatMap(this::mtu).or(this::defaultRouteMtu).orElse(DEFAULT_MTU);
    }

    default Optional<Integer> defaultRouteMtu() {
        return Optional.empty();
    }
}
