package org.skep.shell.commands.network;

import java.util.ArrayList;
import java.util.List;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ServiceScope;
import org.skep.api.ErrorCodes;
import org.skep.api.SkepException;
import org.skep.api.command.CommandName;
import org.skep.api.command.IfExistsOption;
import org.skep.api.command.Outcome;
import org.skep.api.command.Session;
import org.skep.api.command.ShellCommand;
import org.skep.api.command.StackScoped;
import org.skep.command.support.Confirmation;
import org.skep.command.support.ObjectRemover;
import org.skep.command.support.completion.NetworkNames;
import org.skep.control.Control;
import org.skep.control.access.Needs;
import org.skep.control.access.Permission;
import org.skep.docker.json.NetworkTree;
import org.skep.protocol.Names;
import org.skep.protocol.Network;
import org.skep.shell.commands.ObjectLookup;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code network rm}: removes networks that no service uses. */
@Component(service = ShellCommand.class, scope = ServiceScope.PROTOTYPE)
@CommandName({"network rm", "network remove"})
@Needs(Permission.MANAGE_NETWORKS)
@StackScoped
@Command(name = "rm", description = "Remove one or more networks")
public final class NetworkRm implements ShellCommand {

    @Parameters(
            arity = "1..*",
            paramLabel = "NETWORK",
            description = "Network names or IDs",
            completionCandidates = NetworkNames.class)
    private List<String> references;

    @Option(
            names = {"-f", "--force"},
            description = "Do not error if the network does not exist")
    private boolean force;

    @Mixin
    private IfExistsOption ifExists = new IfExistsOption();

    private final Control control;
    private final ConfigNetworks configs;

    @Activate
    public NetworkRm(@Reference Control control, @Reference ConfigNetworks configs) {
        this.control = control;
        this.configs = configs;
    }

    @Override
    public Outcome run(Session session) throws InterruptedException {
        ObjectLookup<Network> lookup = new ObjectLookup<>(this::get, Names::of);
        return new ObjectRemover(force)
                .removeEach(
                        confirmIngressRemoval(
                                ifExists.select(references, reference -> lookup.exists(reference, session)), session),
                        this::remove);
    }

    private void remove(String reference) {
        Network network = get(reference);
        if (NetworkTree.isConfigOnly(network)) {
            configs.remove(network);
        } else {
            control.networks().remove(reference);
        }
    }

    private Network get(String reference) {
        return configs.get(reference, control.networks()::get);
    }

    /** Returns the references to remove, without any ingress network whose removal the user does not confirm. */
    private List<String> confirmIngressRemoval(List<String> selected, Session session) throws InterruptedException {
        List<String> confirmed = new ArrayList<>();
        for (String reference : selected) {
            if (!isIngress(reference)
                    || new Confirmation(session)
                            .confirm("Without network " + reference
                                    + ", no service can publish ports through the routing mesh.")) {
                confirmed.add(reference);
            }
        }
        return confirmed;
    }

    private boolean isIngress(String reference) {
        try {
            return get(reference).getSpec().getIngress();
        } catch (SkepException e) {
            if (e.code().equals(ErrorCodes.NOT_FOUND) || e.code().equals("AMBIGUOUS")) {
                // The removal reports the error.
                return false;
            }
            throw e;
        }
    }
}
