package org.skep.control.server.exec;

import java.time.Instant;
import java.util.Map;
import java.util.OptionalInt;
import java.util.TreeMap;
import org.skep.api.text.Secrecy;
import org.skep.control.Events.Event;
import org.skep.control.Stacks;
import org.skep.control.access.Principal;
import org.skep.protocol.Task;
import org.skep.protocol.TaskNames;
import org.skep.protocol.reach.ExecStart;
import org.skep.protocol.revision.Requester;

/** Creates the start and end events of a command that a user runs in a task. */
public record ExecEvents(Task task, ExecStart command, Requester by) {

    private static final String COMMAND = "command";

    /**
     * Returns the event as the user may see it. Arguments may contain passwords in any form, so other users see only
     * the program's name.
     */
    public static Event visibleTo(Principal user, Event event) {
        String command = event.attributes().get(COMMAND);
        if (command == null || user.user().equals(event.attributes().get("user"))) {
            return event;
        }
        Map<String, String> attributes = new TreeMap<>(event.attributes());
        attributes.put(COMMAND, Secrecy.withoutArguments(command));
        return new Event(event.time(), event.type(), event.action(), event.id(), attributes, event.stack());
    }

    public Event started(Instant now) {
        return event(now, "exec_start", attributes());
    }

    /** @param status empty if the command was aborted or never ran */
    public Event ended(Instant now, OptionalInt status) {
        Map<String, String> attributes = attributes();
        status.ifPresent(code -> attributes.put("exitCode", Integer.toString(code)));
        return event(now, "exec_end", attributes);
    }

    private Event event(Instant now, String action, Map<String, String> attributes) {
        return new Event(now, "task", action, task.getId(), attributes, Stacks.nameOf(task.getServiceAnnotations()));
    }

    private Map<String, String> attributes() {
        Map<String, String> attributes = new TreeMap<>();
        attributes.put("name", TaskNames.full(task));
        attributes.put("service", task.getServiceAnnotations().getName());
        attributes.put("node", task.getNodeId());
        attributes.put(COMMAND, Secrecy.mask(command.getCommandList()));
        attributes.put("user", by.getUser());
        attributes.put("origin", by.getOrigin());
        return attributes;
    }
}
