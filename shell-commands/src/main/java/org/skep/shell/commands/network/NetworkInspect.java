package org.skep.shell.commands.network;

import java.util.List;
import java.util.Map;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ServiceScope;
import org.skep.api.command.CommandName;
import org.skep.api.command.Outcome;
import org.skep.api.command.Session;
import org.skep.api.command.ShellCommand;
import org.skep.api.command.StackScoped;
import org.skep.command.support.FormatOption;
import org.skep.command.support.completion.NetworkNames;
import org.skep.control.Control;
import org.skep.control.access.Needs;
import org.skep.control.access.Permission;
import org.skep.docker.json.NetworkMembers;
import org.skep.docker.json.Tree;
import org.skep.protocol.Network;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code network inspect}. */
@Component(service = ShellCommand.class, scope = ServiceScope.PROTOTYPE)
@CommandName("network inspect")
@Needs(Permission.READ)
@StackScoped
@Command(name = "inspect", description = "Display detailed information on one or more networks")
public final class NetworkInspect implements ShellCommand {

    @Parameters(
            arity = "1..*",
            paramLabel = "NETWORK",
            description = "Network names or IDs",
            completionCandidates = NetworkNames.class)
    private List<String> references;

    @Mixin
    private FormatOption format = new FormatOption();

    @Option(
            names = {"-v", "--verbose"},
            description = "Include the services and tasks of overlay networks")
    private boolean verbose;

    private final Control control;
    private final ConfigNetworks configs;

    @Activate
    public NetworkInspect(@Reference Control control, @Reference ConfigNetworks configs) {
        this.control = control;
        this.configs = configs;
    }

    @Override
    public Outcome run(Session session) {
        return format.print(references, reference -> tree(configs.get(reference, control.networks()::get)));
    }

    private Map<String, Object> tree(Network network) {
        if (!network.getSpansSwarm()) {
            return configs.inspect(network);
        }
        NetworkMembers members = new NetworkMembers(
                network, control.nodes().list(), control.tasks().list());
        Tree tree = members.seenFrom(control.nodes().get("self").getId());
        if (verbose) {
            tree.put("Services", members.services(control.services().list()));
        }
        return tree.build();
    }
}
