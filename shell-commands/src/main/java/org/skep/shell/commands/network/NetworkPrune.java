package org.skep.shell.commands.network;

import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.function.Function;
import java.util.function.Predicate;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ServiceScope;
import org.skep.api.SkepException;
import org.skep.api.command.CommandName;
import org.skep.api.command.Outcome;
import org.skep.api.command.Recorded;
import org.skep.api.command.Session;
import org.skep.api.command.ShellCommand;
import org.skep.api.command.Validatable;
import org.skep.command.support.Confirmation;
import org.skep.command.support.listing.FilterKeys;
import org.skep.command.support.listing.FilterOption;
import org.skep.command.support.value.TimeArgument;
import org.skep.control.Control;
import org.skep.control.access.Needs;
import org.skep.control.access.Permission;
import org.skep.docker.json.NetworkTree;
import org.skep.protocol.Network;
import org.skep.protocol.Times;
import org.skep.shell.commands.Pruner;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** {@code network prune}: removes all unused networks. */
@Component(service = ShellCommand.class, scope = ServiceScope.PROTOTYPE)
@CommandName("network prune")
@Needs(Permission.MANAGE_NETWORKS)
@Command(name = "prune", description = "Remove all unused networks")
public final class NetworkPrune implements ShellCommand, Validatable {

    @Option(
            names = {"-f", "--force"},
            description = "Do not prompt for confirmation")
    private boolean force;

    @Recorded
    @Option(
            names = "--filter",
            paramLabel = "KEY=VALUE",
            description = "Filter the networks to remove, such as label=a or until=24h (repeatable)")
    private List<String> filters = List.of();

    @Spec
    private CommandSpec command;

    private final Control control;
    private final InstantSource clock;

    @Activate
    public NetworkPrune(@Reference Control control) {
        this(control, InstantSource.system());
    }

    NetworkPrune(Control control, InstantSource clock) {
        this.control = control;
        this.clock = clock;
    }

    @Override
    public void validate() {
        new FilterOption(filters, command).toPredicate(keys(time -> Instant.EPOCH));
    }

    @Override
    public Outcome run(Session session) throws InterruptedException {
        Predicate<Network> matches =
                new FilterOption(filters, command).toPredicate(keys(time -> time.resolve(clock.instant(), session)));
        if (!force
                && !new Confirmation(session).confirm("This will remove all networks that no service or task uses.")) {
            throw SkepException.user("CANCELLED", "network prune has been cancelled", "");
        }
        List<String> names = control.networks().list().stream()
                .filter(matches)
                // Never prune the ingress network. Only "network rm" removes it.
                .filter(network ->
                        !NetworkTree.builtin(network) && !network.getSpec().getIngress())
                .map(network -> network.getSpec().getAnnotations().getName())
                .toList();
        return new Pruner("Deleted Networks:").prune(names, control.networks()::remove);
    }

    private FilterKeys<Network> keys(Function<TimeArgument, Instant> resolve) {
        return new FilterKeys<Network>()
                .label("label", network -> network.getSpec().getAnnotations().getLabelsMap())
                .noLabel("label!", network -> network.getSpec().getAnnotations().getLabelsMap())
                .parsed("until", text -> {
                    Instant until = resolve.apply(TimeArgument.parse(text));
                    return network ->
                            Times.instant(network.getMeta().getCreatedAt()).isBefore(until);
                });
    }
}
