package org.skep.docker.api.swarm;

import java.nio.charset.StandardCharsets;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.skep.api.text.Secrecy;
import org.skep.docker.json.JsonReader;
import org.skep.template.Json;

/** Masks command arguments in the events of this node's engine, which do not name their user. */
final class EngineEvents {

    private static final String EXEC_ACTION_PREFIX = "exec_";

    /** The event fields that contain the action. Older engines repeat the action in {@code status}. */
    private static final List<String> ACTION_FIELDS = List.of("Action", "status");

    private EngineEvents() {}

    /**
     * Masks the command arguments in an exec event. The engine appends the command line to the action, as in
     * {@code exec_start: psql -c ...}.
     */
    static String withoutExecArguments(String line) {
        if (!line.contains(EXEC_ACTION_PREFIX)
                || !(JsonReader.read(line.getBytes(StandardCharsets.UTF_8)).value() instanceof Map<?, ?> fields)) {
            return line;
        }
        Map<Object, Object> event = new LinkedHashMap<>(fields);
        for (String field : ACTION_FIELDS) {
            if (event.get(field) instanceof String action
                    && action.startsWith(EXEC_ACTION_PREFIX)
                    && action.contains(": ")) {
                int commandStart = action.indexOf(": ") + 2;
                event.put(
                        field,
                        action.substring(0, commandStart) + Secrecy.withoutArguments(action.substring(commandStart)));
            }
        }
        return Json.compact(event);
    }
}
