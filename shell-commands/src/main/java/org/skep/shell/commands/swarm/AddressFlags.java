package org.skep.shell.commands.swarm;

import java.util.Optional;
import org.skep.api.command.Recorded;
import org.skep.control.SwarmLifecycle;
import picocli.CommandLine.Option;

/** Mixin with the address flags of {@code swarm init} and {@code swarm join}. */
public final class AddressFlags {

    @Recorded
    @Option(
            names = "--advertise-addr",
            paramLabel = "HOST|IFNAME[:PORT]",
            description = "Address to advertise to other nodes")
    private Optional<String> advertise = Optional.empty();

    @Recorded
    @Option(
            names = "--listen-addr",
            paramLabel = "IP|IFNAME[:PORT]",
            description = "Address to listen on as a manager (default 0.0.0.0:2377)")
    private Optional<String> listen = Optional.empty();

    @Recorded
    @Option(
            names = "--data-path-addr",
            paramLabel = "IP|IFNAME",
            description = "Address or interface to use for data path traffic")
    private Optional<String> dataPath = Optional.empty();

    SwarmLifecycle.Addresses addresses() {
        return new SwarmLifecycle.Addresses(advertise, listen, dataPath);
    }
}
