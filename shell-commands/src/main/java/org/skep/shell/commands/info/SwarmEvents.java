package org.skep.shell.commands.info;

import java.time.Instant;
import java.time.InstantSource;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;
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
import org.skep.api.command.StackScoped;
import org.skep.api.command.Validatable;
import org.skep.command.support.listing.FilterKeys;
import org.skep.command.support.listing.FilterOption;
import org.skep.command.support.listing.TableText;
import org.skep.command.support.value.TimeArgument;
import org.skep.command.support.value.TimeConverter;
import org.skep.control.Control;
import org.skep.control.Events;
import org.skep.control.access.Needs;
import org.skep.control.access.Permission;
import org.skep.template.Template;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code events}: streams the events of swarm objects. */
@Component(service = ShellCommand.class, scope = ServiceScope.PROTOTYPE)
@CommandName("events")
@Needs(Permission.READ)
@StackScoped
@Command(name = "events", description = "Get real time events from the swarm")
public final class SwarmEvents implements ShellCommand, Validatable {

    /** All events have this scope. Events that are local to a host come from its Docker Engine. */
    private static final String SCOPE = "swarm";

    @Mixin
    private FilterOption filter = new FilterOption(this::keys);

    @Recorded
    @Option(
            names = "--since",
            paramLabel = "TIME",
            description = "Show events since a timestamp (2026-01-02T15:04:05Z) or relative time (42m for 42 minutes)."
                    + " Each manager keeps the last 1000 task events and the last 1000 other events",
            converter = TimeConverter.class)
    private TimeArgument since;

    @Recorded
    @Option(
            names = "--until",
            paramLabel = "TIME",
            description = "Stream events until this timestamp",
            converter = TimeConverter.class)
    private TimeArgument until;

    @Recorded
    @Option(names = "--format", paramLabel = "FORMAT", description = "Output format: 'json' or a Go template")
    private String format = "";

    private final Control control;
    private final InstantSource clock;

    @Activate
    public SwarmEvents(@Reference Control control) {
        this(control, InstantSource.system());
    }

    SwarmEvents(Control control, InstantSource clock) {
        this.control = control;
        this.clock = clock;
    }

    private FilterKeys<Events.Event> keys() {
        Map<String, String> nodeIdsByName = new HashMap<>();
        FilterKeys<Events.Event> keys = new FilterKeys<Events.Event>()
                .key("event", (event, action) -> event.action().equals(action))
                .oneOf("type", Events.Event.TYPES, (event, type) -> event.type().equals(type))
                .oneOf("scope", List.of(SCOPE, "local"), (event, scope) -> scope.equals(SCOPE));
        Events.Event.TYPES.forEach(type -> keys.key(type, (event, object) -> matchesObject(event, type, object)));
        keys.key(
                "node",
                (event, node) ->
                        matchesObject(event, "node", nodeIdsByName.computeIfAbsent(node, this::resolveNodeId)));
        return keys;
    }

    /** Converts a node name to its ID, because events identify nodes by ID. Returns an unknown name unchanged. */
    private String resolveNodeId(String node) {
        try {
            return control.nodes().get(node).getId();
        } catch (SkepException e) {
            return node;
        }
    }

    /**
     * Returns whether the event is about the given object. An event of a task also matches the task's service and node.
     */
    private static boolean matchesObject(Events.Event event, String type, String object) {
        return event.type().equals(type)
                ? event.id().startsWith(object)
                        || object.equals(event.attributes().get("name"))
                : object.equals(event.attributes().get(type));
    }

    @Override
    public void validate() {
        templateFormatter();
    }

    @Override
    public Outcome run(Session session) throws InterruptedException {
        Predicate<Events.Event> matches = filter.toPredicate(keys());
        Function<Events.Event, String> formatter = format.isEmpty() ? SwarmEvents::formatEvent : templateFormatter();
        Instant now = clock.instant();
        control.events()
                .follow(
                        Optional.ofNullable(since).map(time -> time.resolve(now, session)),
                        Optional.ofNullable(until).map(time -> time.resolve(now, session)),
                        filter.allows("type", "task"),
                        event -> {
                            if (matches.test(event)) {
                                session.out().print(formatter.apply(event) + "\n");
                                session.out().flush();
                            }
                        });
        return Outcome.done();
    }

    private Function<Events.Event, String> templateFormatter() {
        Template template = Template.parse(format.equals("json") ? "{{json .}}" : Template.unescape(format));
        return event -> template.render(tree(event));
    }

    private static String formatEvent(Events.Event event) {
        String attributes = new TreeMap<>(event.attributes())
                .entrySet().stream()
                        .map(entry -> entry.getKey() + "=" + entry.getValue())
                        .collect(Collectors.joining(", "));
        return TableText.timestamp(event.time()) + " " + event.type() + " " + event.action() + " " + event.id()
                + (attributes.isEmpty() ? "" : " (" + attributes + ")");
    }

    private static Map<String, Object> tree(Events.Event event) {
        Map<String, Object> actor = new LinkedHashMap<>();
        actor.put("ID", event.id());
        actor.put("Attributes", new TreeMap<>(event.attributes()));
        Map<String, Object> tree = new LinkedHashMap<>();
        tree.put("Type", event.type());
        tree.put("Action", event.action());
        tree.put("Actor", actor);
        tree.put("scope", SCOPE);
        tree.put("time", event.time().getEpochSecond());
        tree.put(
                "timeNano",
                event.time().getEpochSecond() * 1_000_000_000L + event.time().getNano());
        return tree;
    }
}
