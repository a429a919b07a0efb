package org.skep.ingress.command;

import java.time.Instant;
import java.time.OffsetDateTime;
import java.time.format.DateTimeParseException;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.OptionalInt;
import java.util.Set;
import java.util.function.BiFunction;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ServiceScope;
import org.skep.api.ErrorCodes;
import org.skep.api.SkepException;
import org.skep.api.command.CommandName;
import org.skep.api.command.Outcome;
import org.skep.api.command.Recorded;
import org.skep.api.command.Requires;
import org.skep.api.command.Role;
import org.skep.api.command.Session;
import org.skep.api.command.ShellCommand;
import org.skep.api.command.Validatable;
import org.skep.api.swarm.NodeInfo;
import org.skep.api.swarm.NodeQueries;
import org.skep.api.swarm.ServiceInfo;
import org.skep.api.swarm.Swarm;
import org.skep.api.swarm.SwarmView;
import org.skep.api.text.Durations;
import org.skep.api.text.Search;
import org.skep.ingress.route.Maintenance;
import org.skep.ingress.route.Route;
import org.skep.ingress.route.Site;
import org.skep.ingress.text.Texts;
import org.skep.ingress.traffic.LogFilter;
import org.skep.ingress.traffic.LogMerger;
import org.skep.ingress.traffic.LogQuery;
import org.skep.ingress.traffic.Request;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code route logs}: merges the access logs of the nodes. */
@Component(service = ShellCommand.class, scope = ServiceScope.PROTOTYPE)
@CommandName("route logs")
@Requires(Role.VIEWER)
@Command(name = "logs", description = "Show the requests of HTTP routes")
public final class RouteLogs implements ShellCommand, Validatable {

    private static final int DEFAULT_TAIL = 100;
    private static final long POLL_MILLIS = 500;

    @Parameters(
            arity = "0..1",
            paramLabel = "HOST[/PATH]",
            description = "A host name or a route",
            completionCandidates = RouteTargets.class)
    private String target = "";

    @Option(
            names = {"-f", "--follow"},
            description = "Follow new requests")
    private boolean follow;

    @Recorded
    @Option(
            names = "--since",
            paramLabel = "TIME",
            description = "Show requests since a time, such as 10m or 2030-01-02T15:04:05Z")
    private String since = "";

    @Recorded
    @Option(
            names = "--until",
            paramLabel = "TIME",
            description = "Show requests before a time, such as 10m or 2030-01-02T15:04:05Z")
    private String until = "";

    @Option(names = "--grep", paramLabel = "PATTERN", description = "Show only lines that match a regular expression")
    private String grep = "";

    @Recorded
    @Option(names = "--format", paramLabel = "FORMAT", description = "'json' for one object per request")
    private String format = "";

    @Recorded
    @Option(names = "--status", paramLabel = "STATUS", description = "Show only these statuses, such as 5xx or 401,403")
    private String status = "";

    @Recorded
    @Option(
            names = {"-n", "--tail"},
            paramLabel = "N",
            description = "Number of requests from the end, up to 1000, or 'all' (default 100, or all with --since)")
    private String tail = "";

    private final Swarm swarm;
    private final NodeQueries queries;

    @Activate
    public RouteLogs(@Reference Swarm swarm, @Reference NodeQueries queries) {
        this.swarm = swarm;
        this.queries = queries;
    }

    @Override
    public void validate() {
        if (!format.isEmpty() && !format.equals("json")) {
            throw invalid("--format", format, "json");
        }
        if (follow && !until.isEmpty()) {
            throw SkepException.user(
                    "INVALID_ARGUMENT", "--until cannot be combined with --follow", "omit one of the flags");
        }
        parseTime("--since", since, Instant.EPOCH);
        parseTime("--until", until, Instant.MAX);
        parseStatuses();
        parseTail();
        Search.of(grep);
    }

    @Override
    public Outcome run(Session session) throws InterruptedException {
        LogFilter filter = new LogFilter(
                RouteTargets.normalize(target), parseTime("--since", since, Instant.EPOCH), parseStatuses());
        Instant end = parseTime("--until", until, Instant.MAX);
        Search search = Search.of(grep);
        OptionalInt count = parseTail();
        SwarmView view = swarm.view();
        Set<String> known = Maintenance.targetsOf(Site.stored(view));
        if (!target.isEmpty()
                && !known.contains(filter.target())
                && !known.contains(Route.wildcardOf(filter.target()))) {
            // The logs may still have the requests of a removed route.
            session.err().println("Warning: there is no route " + Texts.line(target));
        }
        view.nodes().stream()
                .filter(NodeInfo::down)
                .forEach(node ->
                        session.err().println("Warning: requests are missing: node " + node.hostname() + " is down"));
        Map<String, String> names = new HashMap<>();
        BiFunction<String, Request, RequestLine> lineOf =
                (node, request) -> new RequestLine(request, name(node, names), name(request.task(), names));
        LogMerger merger = new LogMerger(
                queries,
                filter,
                (node, request) -> session.out()
                        .println(
                                format.isEmpty()
                                        ? lineOf.apply(node, request).text()
                                        : lineOf.apply(node, request).json()),
                warning -> session.err().println("Warning: " + warning));
        if (!until.isEmpty() || !grep.isEmpty()) {
            merger.select(
                    (node, request) -> Instant.ofEpochMilli(request.time()).isBefore(end)
                            && search.finds(lineOf.apply(node, request).text()));
        }
        if (count.isPresent()) {
            merger.printTail(nodeIds(), count.getAsInt(), swarm.now());
        } else {
            merger.printNew(nodeIds());
        }
        if (follow) {
            follow(session, merger);
        }
        return merger.isComplete() ? Outcome.done() : Outcome.failed();
    }

    /** Continues through elections. */
    private void follow(Session session, LogMerger merger) throws InterruptedException {
        boolean warned = false;
        // The check also flushes the output.
        while (!session.out().checkError()) {
            Thread.sleep(POLL_MILLIS);
            try {
                merger.printNew(nodeIds());
                warned = false;
            } catch (SkepException e) {
                if (!Set.of(ErrorCodes.NO_LEADER, ErrorCodes.LEADER_LOST, ErrorCodes.OUTCOME_UNKNOWN)
                        .contains(e.code())) {
                    throw e;
                }
                if (!warned) {
                    session.err().println("Warning: " + e.getMessage() + "; waiting");
                }
                warned = true;
            }
        }
    }

    private List<String> nodeIds() {
        return swarm.localView().nodes().stream()
                .filter(node -> !node.down())
                .map(NodeInfo::id)
                .toList();
    }

    /** Returns the name of a node or a task, or the short ID if the swarm no longer has the object. */
    private String name(String id, Map<String, String> names) {
        if (!id.equals(Request.NONE) && !names.containsKey(id)) {
            SwarmView view = swarm.localView();
            view.nodes().forEach(node -> names.put(node.id(), Texts.line(node.hostname())));
            for (ServiceInfo service : view.services()) {
                if (service.effectiveDefinition().option(Route.OPTION).isPresent()) {
                    view.tasks(service.id())
                            .forEach(task -> names.put(
                                    task.id(),
                                    service.name()
                                            + (task.slot() == 0 ? "." : "." + task.slot() + ".")
                                            + shortId(task.id())));
                }
            }
            names.putIfAbsent(id, shortId(id));
        }
        return names.getOrDefault(id, id);
    }

    private static String shortId(String id) {
        return id.substring(0, Math.min(id.length(), 12));
    }

    private Instant parseTime(String flag, String text, Instant defaultTime) {
        if (!text.contains("-")) {
            return text.isEmpty() ? defaultTime : swarm.now().minus(Durations.parse(flag, text));
        }
        try {
            return OffsetDateTime.parse(text).toInstant();
        } catch (DateTimeParseException e) {
            throw invalid(flag, text, "a duration such as 10m, or a time such as 2030-01-02T15:04:05Z");
        }
    }

    private List<String> parseStatuses() {
        List<String> statuses = status.isEmpty()
                ? List.of()
                : List.of(status.toLowerCase(Locale.ROOT).split(",", -1));
        if (!statuses.stream().allMatch(text -> text.matches("[1-5](xx|[0-9]{2})"))) {
            throw invalid("--status", status, "statuses or classes, such as 404,5xx");
        }
        return statuses;
    }

    /** Returns empty for all requests. */
    private OptionalInt parseTail() {
        if (tail.isEmpty() || tail.equals("all")) {
            return tail.isEmpty() && since.isEmpty() ? OptionalInt.of(DEFAULT_TAIL) : OptionalInt.empty();
        }
        if (!tail.matches("[0-9]{1,4}") || Integer.parseInt(tail) > LogQuery.MAX_TAIL) {
            throw invalid("--tail", tail, "a number up to " + LogQuery.MAX_TAIL + ", or all");
        }
        return OptionalInt.of(Integer.parseInt(tail));
    }

    private static SkepException invalid(String flag, String value, String expected) {
        return SkepException.user("INVALID_ARGUMENT", "invalid " + flag + ": " + Texts.quote(value), "use " + expected);
    }
}
