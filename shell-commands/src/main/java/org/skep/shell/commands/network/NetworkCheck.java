package org.skep.shell.commands.network;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Collectors;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ServiceScope;
import org.skep.api.SkepException;
import org.skep.api.command.Column;
import org.skep.api.command.CommandName;
import org.skep.api.command.ListOptions;
import org.skep.api.command.Outcome;
import org.skep.api.command.Session;
import org.skep.api.command.ShellCommand;
import org.skep.command.support.completion.NetworkNames;
import org.skep.control.Control;
import org.skep.control.LeaderStub;
import org.skep.control.access.Needs;
import org.skep.control.access.Permission;
import org.skep.protocol.Node;
import org.skep.protocol.control.NetworkPathList;
import org.skep.protocol.reach.NetworkPath;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/**
 * {@code network check}: tests connectivity between the hosts of an overlay network, and reports likely causes of
 * failures.
 */
@Component(service = ShellCommand.class, scope = ServiceScope.PROTOTYPE)
@CommandName("network check")
@Needs(Permission.READ)
@Command(name = "check", description = "Check connectivity between the hosts of an overlay network")
public final class NetworkCheck implements ShellCommand {

    private static final double NANOS_PER_MILLI = 1e6;
    private static final int MAX_LISTED_PAIRS = 4;

    @Parameters(paramLabel = "NETWORK", description = "Network name or ID", completionCandidates = NetworkNames.class)
    private String network;

    @Mixin
    private ListOptions options = new ListOptions();

    private final Control control;

    @Activate
    public NetworkCheck(@Reference Control control) {
        this.control = control;
    }

    @Override
    public Outcome run(Session session) {
        List<NetworkPath> paths = control.leader()
                .list(leader -> leader.checkNetwork(LeaderStub.reference(network)), NetworkPathList::getPathsList);
        if (paths.isEmpty()) {
            session.err().print("fewer than two hosts have tasks on network " + network + ": no paths to check\n");
            session.err().flush();
        }
        Map<String, String> hostnamesByNodeId = control.nodes().list().stream()
                .collect(Collectors.toMap(
                        Node::getId, node -> node.getDescription().getHostname()));
        List<Column<NetworkPath>> columns = List.of(
                Column.of("FROM", "From", path -> hostnamesByNodeId.get(path.getFromNode())),
                Column.of("TO", "To", path -> hostnamesByNodeId.get(path.getToNode())),
                Column.of("REACHED", "Reached", path -> yesOrNo(path.getReached())),
                Column.of("MTU", "MTU", path -> path.getMtu() == 0 ? "" : path.getMtu()),
                Column.of("ROUND TRIP", "RoundTrip", NetworkCheck::roundTrip),
                Column.of("NAMES", "Names", path -> yesOrNo(path.getNames())),
                Column.hidden("TROUBLE", "Trouble", NetworkPath::getTrouble));
        Outcome table = Outcome.table(columns, paths, options);
        // getTrouble() is the likely cause of a failed path. Report one error per cause, with its host pairs.
        List<SkepException> errors = paths.stream()
                .filter(path -> !path.getTrouble().isEmpty())
                .collect(Collectors.groupingBy(
                        NetworkPath::getTrouble,
                        LinkedHashMap::new,
                        Collectors.mapping(
                                path -> hostnamesByNodeId.get(path.getFromNode()) + " to "
                                        + hostnamesByNodeId.get(path.getToNode()),
                                Collectors.toList())))
                .entrySet()
                .stream()
                .map(problem -> failure(problem.getKey(), problem.getValue()))
                .toList();
        return errors.isEmpty() ? table : new Outcome.Several(List.of(table), errors);
    }

    private static SkepException failure(String problem, List<String> pairs) {
        String listed = String.join(", ", pairs.subList(0, Math.min(MAX_LISTED_PAIRS, pairs.size())));
        int more = pairs.size() - MAX_LISTED_PAIRS;
        return SkepException.resource(
                "NETWORK_TROUBLE", listed + (more > 0 ? " and " + more + " more" : "") + ": " + problem, "", null);
    }

    private static String yesOrNo(boolean value) {
        return value ? "yes" : "no";
    }

    private static String roundTrip(NetworkPath path) {
        return path.getRoundTripNanos() == 0
                ? ""
                : String.format(Locale.ROOT, "%.2f ms", path.getRoundTripNanos() / NANOS_PER_MILLI);
    }
}
