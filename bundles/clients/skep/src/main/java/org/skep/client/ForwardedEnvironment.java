package org.skep.client;

import java.time.ZoneId;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;

/**
 * The environment variables that the client sends to the daemon. The daemon uses them for flags such as {@code --env
 * NAME}.
 */
record ForwardedEnvironment(Map<String, String> variables) {

    /** Not sent, because the SSH channel reports the current terminal size. */
    private static final Set<String> TERMINAL_SIZE_VARIABLES = Set.of("COLUMNS", "LINES");

    Map<String, String> toSend() {
        Map<String, String> result = new HashMap<>(variables);
        result.keySet().removeAll(TERMINAL_SIZE_VARIABLES);
        result.put("SKEP_PWD", System.getProperty("user.dir"));
        // Send the time zone as SKEP_TZ, because TZ would override the TZ variable in a project's .env file.
        result.put("SKEP_TZ", ZoneId.systemDefault().getId());
        return result;
    }
}
