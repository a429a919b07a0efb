package org.skep.shell.commands.network;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ReferencePolicyOption;
import org.osgi.service.component.annotations.ServiceScope;
import org.skep.api.ErrorCodes;
import org.skep.api.SkepException;
import org.skep.api.command.CommandName;
import org.skep.api.command.Outcome;
import org.skep.api.command.Recorded;
import org.skep.api.command.Session;
import org.skep.api.command.ShellCommand;
import org.skep.api.command.Validatable;
import org.skep.api.network.ContainerNetworks;
import org.skep.command.support.completion.NetworkNames;
import org.skep.command.support.flag.UnsupportedFlags;
import org.skep.control.Control;
import org.skep.control.access.Needs;
import org.skep.control.access.Permission;
import org.skep.docker.json.NetworkTree;
import org.skep.protocol.Network;
import org.skep.protocol.NetworkDescriptions;
import org.skep.shell.commands.completion.ContainerNames;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code network connect}: connects a container on this host to a network. */
@Component(service = ShellCommand.class, scope = ServiceScope.PROTOTYPE)
@CommandName("network connect")
@Needs(Permission.MANAGE_NETWORKS)
@Command(name = "connect", description = "Connect a container on this host to a network")
public final class NetworkConnect implements ShellCommand, Validatable {

    private static final String[] UNSUPPORTED_FLAGS = {"--driver-opt", "--gw-priority=0", "--link", "--link-local-ip"};

    @Parameters(
            index = "0",
            paramLabel = "NETWORK",
            description = "Network name or ID",
            completionCandidates = NetworkNames.class)
    private String reference;

    @Parameters(
            index = "1",
            paramLabel = "CONTAINER",
            description = "Container name or ID",
            completionCandidates = ContainerNames.class)
    private String container;

    @Recorded
    @Option(names = "--ip", paramLabel = "ADDRESS", description = "IPv4 address for the container (e.g. 10.1.0.65)")
    private Optional<String> address = Optional.empty();

    @Recorded
    @Option(names = "--ip6", paramLabel = "ADDRESS", description = "IPv6 address for the container (e.g. fd20::65)")
    private Optional<String> ipv6Address = Optional.empty();

    @Recorded
    @Option(names = "--alias", paramLabel = "NAME", description = "Add a network-scoped alias for the container")
    private List<String> aliases = new ArrayList<>();

    private final Control control;
    private final List<ContainerNetworks> engines;
    private CommandSpec command;

    @Activate
    public NetworkConnect(
            @Reference Control control,
            @Reference(policyOption = ReferencePolicyOption.GREEDY) List<ContainerNetworks> engines) {
        this.control = control;
        this.engines = engines;
    }

    @Spec
    void command(CommandSpec spec) {
        command = spec;
        UnsupportedFlags.add(spec, /* takeValue= */ true, UNSUPPORTED_FLAGS);
    }

    @Override
    public void validate() {
        UnsupportedFlags.reject(command, UNSUPPORTED_FLAGS);
    }

    @Override
    public Outcome run(Session session) throws InterruptedException {
        Network network = control.networks().get(reference);
        if (network.getSpansSwarm() && !network.getSpec().getAttachable()) {
            throw SkepException.state(
                    ErrorCodes.NOT_ATTACHABLE,
                    "cannot connect a container to network "
                            + network.getSpec().getAnnotations().getName() + ": the network is not attachable",
                    "create the network with --attachable");
        }
        List<String> addresses =
                Stream.of(address, ipv6Address).flatMap(Optional::stream).toList();
        requireEngine(engines)
                .connect(NetworkDescriptions.of(network), NetworkTree.driver(network), container, addresses, aliases);
        return Outcome.done();
    }

    static ContainerNetworks requireEngine(List<ContainerNetworks> engines) {
        return engines.stream()
                .findFirst()
                .orElseThrow(() -> SkepException.state("NO_ENGINE", "this host has no Docker Engine", ""));
    }
}
