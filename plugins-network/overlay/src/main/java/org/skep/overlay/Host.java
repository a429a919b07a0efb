package org.skep.overlay;

import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.skep.api.SkepException;

/** What the drivers need of the machine they run on. */
interface Host {

    /** Code of what is thrown when the machine does not do as it is told. */
    String REFUSED = "HOST_REFUSED";

    /** Where a program is; empty if the host does not have it. */
    Optional<Path> program(String name);

    /**
     * Runs a program to its end.
     *
     * @param input what it reads
     * @return what it printed
     * @throws SkepException with what it said, if it failed or is not there
     */
    String run(String input, String... command) throws InterruptedException;

    boolean has(Path path);

    /** Reads a kernel setting; empty if the host does not have it. */
    Optional<String> read(Path path);

    /** Sets something of the kernel, such as a file in {@code /proc/sys}. */
    void set(Path path, String value);

    /** A link's number, which another of the same name does not get; empty if there is none that is up. */
    Optional<Integer> link(String name);

    /** The IPv4 addresses that the engine has containers ask for names, if nobody tells it otherwise. */
    List<String> nameServers();

    /** The largest packet that leaves by the link with this address; empty if no link has it. */
    Optional<Integer> mtu(Ipv4 address);
}
