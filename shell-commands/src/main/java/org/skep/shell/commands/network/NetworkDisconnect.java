package org.skep.shell.commands.network;

import java.util.List;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ReferencePolicyOption;
import org.osgi.service.component.annotations.ServiceScope;
import org.skep.api.command.CommandName;
import org.skep.api.command.Outcome;
import org.skep.api.command.Session;
import org.skep.api.command.ShellCommand;
import org.skep.api.network.ContainerNetworks;
import org.skep.command.support.completion.NetworkNames;
import org.skep.control.Control;
import org.skep.control.access.Needs;
import org.skep.control.access.Permission;
import org.skep.protocol.NetworkDescriptions;
import org.skep.shell.commands.completion.ContainerNames;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code network disconnect}: disconnects a container on this host from a network. */
@Component(service = ShellCommand.class, scope = ServiceScope.PROTOTYPE)
@CommandName("network disconnect")
@Needs(Permission.MANAGE_NETWORKS)
@Command(name = "disconnect", description = "Disconnect a container on this host from a network")
public final class NetworkDisconnect implements ShellCommand {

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

    @Option(
            names = {"-f", "--force"},
            description = "Disconnect even if the engine no longer has the container")
    private boolean force;

    private final Control control;
    private final List<ContainerNetworks> engines;

    @Activate
    public NetworkDisconnect(
            @Reference Control control,
            @Reference(policyOption = ReferencePolicyOption.GREEDY) List<ContainerNetworks> engines) {
        this.control = control;
        this.engines = engines;
    }

    @Override
    public Outcome run(Session session) {
        NetworkConnect.requireEngine(engines)
                .disconnect(NetworkDescriptions.of(control.networks().get(reference)), container, force);
        return Outcome.done();
    }
}
