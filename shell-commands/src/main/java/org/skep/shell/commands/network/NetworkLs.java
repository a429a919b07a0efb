package org.skep.shell.commands.network;

import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ServiceScope;
import org.skep.api.command.Column;
import org.skep.api.command.CommandName;
import org.skep.api.command.ListOptions;
import org.skep.api.command.Outcome;
import org.skep.api.command.Session;
import org.skep.api.command.ShellCommand;
import org.skep.api.command.StackScoped;
import org.skep.command.support.listing.FilterKeys;
import org.skep.command.support.listing.FilterOption;
import org.skep.command.support.listing.NaturalOrder;
import org.skep.command.support.listing.TableText;
import org.skep.control.Control;
import org.skep.control.access.Needs;
import org.skep.control.access.Permission;
import org.skep.docker.json.NetworkTree;
import org.skep.protocol.Network;
import org.skep.protocol.NetworkAttachmentConfig;
import org.skep.protocol.TaskState;
import org.skep.protocol.Times;
import org.skep.shell.commands.listing.LabelColumns;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** {@code network ls}: lists networks. */
@Component(service = ShellCommand.class, scope = ServiceScope.PROTOTYPE)
@CommandName({"network ls", "network list"})
@Needs(Permission.READ)
@StackScoped
@Command(name = "ls", description = "List networks")
public final class NetworkLs implements ShellCommand {

    private static final String DANGLING = "dangling";

    @Mixin
    private ListOptions options = new ListOptions();

    @Mixin
    private FilterOption filter = new FilterOption(() -> keys(Set.of()));

    private final Control control;
    private final ConfigNetworks configs;

    @Activate
    public NetworkLs(@Reference Control control, @Reference ConfigNetworks configs) {
        this.control = control;
        this.configs = configs;
    }

    @Override
    public Outcome run(Session session) {
        Predicate<Network> matches = filter.toPredicate(keys(filter.has(DANGLING) ? usedNetworkIds() : Set.of()));
        List<Network> networks = Stream.concat(control.networks().list().stream(), configs.listOrWarn(session).stream())
                .filter(matches)
                .sorted(Comparator.comparing(
                        network -> network.getSpec().getAnnotations().getName(), new NaturalOrder()))
                .toList();
        List<Column<Network>> columns = List.of(
                Column.of("NETWORK ID", "ID", network -> TableText.shortId(network.getId(), options.noTrunc())),
                Column.of(
                        "NAME",
                        "Name",
                        network -> network.getSpec().getAnnotations().getName()),
                Column.of("DRIVER", "Driver", NetworkTree::driver),
                Column.of("SCOPE", "Scope", NetworkTree::scope),
                Column.hidden(
                        "IPV6",
                        "IPv6",
                        network -> String.valueOf(network.getSpec().getIpv6Enabled())),
                Column.hidden(
                        "INTERNAL",
                        "Internal",
                        network -> String.valueOf(network.getSpec().getInternal())),
                Column.hidden(
                        "LABELS",
                        "Labels",
                        network -> LabelColumns.print(
                                network.getSpec().getAnnotations().getLabelsMap())),
                LabelColumns.lookupColumn(
                        network -> network.getSpec().getAnnotations().getLabelsMap()),
                Column.hidden(
                        "CREATED AT",
                        "CreatedAt",
                        network -> Times.instant(network.getMeta().getCreatedAt())));
        return Outcome.table(columns, networks, options);
    }

    private static FilterKeys<Network> keys(Set<String> used) {
        return new FilterKeys<Network>()
                .flag(
                        DANGLING,
                        (network, dangling) ->
                                !NetworkTree.builtin(network) && used.contains(network.getId()) != dangling)
                .key("driver", (network, driver) -> NetworkTree.driver(network).equals(driver))
                .prefix("id", Network::getId)
                .label("label", network -> network.getSpec().getAnnotations().getLabelsMap())
                .search("name", network -> network.getSpec().getAnnotations().getName())
                .oneOf(
                        "scope",
                        List.of("swarm", "local", "global"),
                        (network, scope) -> NetworkTree.scope(network).equals(scope))
                .oneOf(
                        "type",
                        List.of("custom", "builtin"),
                        (network, type) -> NetworkTree.builtin(network) == type.equals("builtin"));
    }

    /** Returns the networks that services or unfinished tasks use. */
    private Set<String> usedNetworkIds() {
        Stream<String> ofServices = control.services().list().stream()
                .flatMap(service -> service.getSpec().getTask().getNetworksList().stream())
                .map(NetworkAttachmentConfig::getTarget);
        Stream<String> ofTasks = control.tasks().list().stream()
                .filter(task -> task.getStatus().getState().getNumber() <= TaskState.RUNNING_VALUE)
                .flatMap(task -> task.getNetworksList().stream())
                .map(attachment -> attachment.getNetwork().getId());
        return Stream.concat(ofServices, ofTasks).collect(Collectors.toSet());
    }
}
