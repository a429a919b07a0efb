package org.skep.http.server;

import com.fasterxml.jackson.core.io.JsonStringEncoder;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import org.skep.api.ErrorCodes;
import org.skep.api.SkepException;

/** Formats errors as Docker API clients expect them. */
final class ErrorResponses {

    static final Map<String, String> HEADERS = Map.of("Content-Type", "application/json");

    /** Error codes for which Docker clients expect a different status than the error's kind implies. */
    private static final Map<String, Integer> STATUS_BY_CODE = Map.ofEntries(
            Map.entry(ErrorCodes.NOT_FOUND, 404),
            Map.entry(ErrorCodes.FORBIDDEN, 403),
            Map.entry(ErrorCodes.USER_REMOVED, 403),
            Map.entry(ErrorCodes.INVALID_UNLOCK_KEY, 401),
            Map.entry(ErrorCodes.OUT_OF_SEQUENCE, 500),
            Map.entry(ErrorCodes.IN_USE, 400),
            Map.entry(ErrorCodes.IN_USE_BRIEFLY, 400),
            Map.entry(ErrorCodes.LAST_MANAGER, 400),
            Map.entry(ErrorCodes.QUORUM_LOSS, 400),
            Map.entry(ErrorCodes.NODE_NOT_DOWN, 400),
            Map.entry(ErrorCodes.NOT_A_MANAGER, 503),
            Map.entry(ErrorCodes.NOT_IN_SWARM, 503),
            Map.entry(ErrorCodes.ALREADY_IN_SWARM, 503),
            Map.entry(ErrorCodes.FORCE_REQUIRED, 503),
            Map.entry(ErrorCodes.LOCKED, 503),
            Map.entry(ErrorCodes.NO_LEADER, 503),
            Map.entry(ErrorCodes.NOT_SUPPORTED, 501),
            Map.entry(ErrorCodes.MODE_CHANGE, 501));

    private ErrorResponses() {}

    static int status(SkepException e) {
        int byKind = switch (e.kind()) {
            case USER -> 400;
            case STATE -> 409;
            case RESOURCE -> 503;
            case EXTERNAL -> 502;
            case INTERNAL -> 500;
        };
        return STATUS_BY_CODE.getOrDefault(e.code(), byKind);
    }

    static byte[] body(String message) {
        String text =
                "{\"message\":\"" + new String(JsonStringEncoder.getInstance().quoteAsString(message)) + "\"}\n";
        return text.getBytes(StandardCharsets.UTF_8);
    }
}
