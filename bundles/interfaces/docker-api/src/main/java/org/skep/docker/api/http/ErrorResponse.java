package org.skep.docker.api.http;

import java.nio.charset.StandardCharsets;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Pattern;
import org.skep.api.ErrorCodes;
import org.skep.api.SkepException;

/** An error in the Docker API's format: an HTTP status and a message that contains the phrase that clients match on. */
public record ErrorResponse(int status, String message, boolean json) {

    static final String VERSION_TOO_OLD = "VERSION_TOO_OLD";
    private static final String PAGE_NOT_FOUND = "NO_PAGE";
    /** An error from the Docker Engine has this prefix and the engine's HTTP status as its code. */
    private static final String ENGINE_ERROR_PREFIX = "ENGINE_SAID_";

    /** Matches "no such service: web", which Docker reports as "service web not found". */
    private static final Pattern NO_SUCH_OBJECT = Pattern.compile("^no such ([a-z ]+): (\\S+)");

    /** @param phrase the phrase that clients match on, or empty */
    private record Rule(int status, String phrase) {}

    private static final Map<String, Rule> RULES = Map.ofEntries(
            Map.entry(PAGE_NOT_FOUND, new Rule(404, "")),
            Map.entry(ErrorCodes.FORBIDDEN, new Rule(403, "")),
            Map.entry(ErrorCodes.USER_REMOVED, new Rule(403, "")),
            Map.entry(ErrorCodes.PREDEFINED_NETWORK, new Rule(403, "")),
            Map.entry(ErrorCodes.LOCAL_NETWORK, new Rule(403, "")),
            Map.entry(ErrorCodes.NOT_ATTACHABLE, new Rule(403, "not manually attachable")),
            Map.entry(ErrorCodes.NOT_FOUND, new Rule(404, "not found")),
            Map.entry(ErrorCodes.CONTAINER_NOT_FOUND, new Rule(404, "No such container")),
            Map.entry(ErrorCodes.OUT_OF_SEQUENCE, new Rule(500, "update out of sequence")),
            Map.entry(ErrorCodes.NAME_CONFLICT, new Rule(409, "already exists")),
            Map.entry(ErrorCodes.NOT_A_MANAGER, new Rule(503, "")),
            Map.entry(ErrorCodes.NOT_IN_SWARM, new Rule(503, "This node is not part of a swarm")),
            Map.entry(ErrorCodes.ALREADY_IN_SWARM, new Rule(503, "")),
            Map.entry(ErrorCodes.FORCE_REQUIRED, new Rule(503, "--force")),
            Map.entry(ErrorCodes.JOIN_PENDING, new Rule(503, "")),
            Map.entry(ErrorCodes.LOCKED, new Rule(503, "")),
            Map.entry(ErrorCodes.INVALID_UNLOCK_KEY, new Rule(401, "invalid key")),
            Map.entry(ErrorCodes.NOT_LOCKED, new Rule(409, "swarm is not locked")),
            Map.entry(ErrorCodes.NO_LEADER, new Rule(503, "")),
            Map.entry(ErrorCodes.OUTCOME_UNKNOWN, new Rule(500, "")),
            Map.entry(ErrorCodes.IN_USE, new Rule(400, "")),
            Map.entry(ErrorCodes.IN_USE_BRIEFLY, new Rule(400, "")),
            Map.entry(ErrorCodes.LAST_MANAGER, new Rule(400, "attempting to demote the last manager of the swarm")),
            Map.entry(ErrorCodes.QUORUM_LOSS, new Rule(400, "this would result in a loss of quorum")),
            Map.entry(ErrorCodes.NODE_DOWN, new Rule(400, "")),
            Map.entry(ErrorCodes.NODE_NOT_DOWN, new Rule(400, "is not down")),
            Map.entry(ErrorCodes.NODE_IS_MANAGER, new Rule(400, "")),
            Map.entry(ErrorCodes.NO_PREVIOUS_SPEC, new Rule(400, "does not have a previous spec")),
            Map.entry(ErrorCodes.LOGIN_REFUSED, new Rule(401, "")),
            Map.entry(ErrorCodes.NOT_SUPPORTED, new Rule(501, "")),
            Map.entry(ErrorCodes.MODE_CHANGE, new Rule(501, "service mode change is not allowed")));

    private static final String NOT_A_MANAGER = "This node is not a swarm manager.";

    /** Docker's exact messages, by error code. Clients compare the whole text. */
    private static final Map<String, String> EXACT_MESSAGES = Map.of(
            ErrorCodes.ALREADY_IN_SWARM,
            "This node is already part of a swarm. Use \"docker swarm leave\" to leave this swarm and join another one.",
            ErrorCodes.LOCKED,
            "Swarm is encrypted and needs to be unlocked before it can be used."
                    + " Please use \"docker swarm unlock\" to unlock it.");

    public static ErrorResponse of(SkepException error) {
        if (error.code().startsWith(ENGINE_ERROR_PREFIX)) {
            return new ErrorResponse(
                    Integer.parseInt(error.code().substring(ENGINE_ERROR_PREFIX.length())),
                    error.getMessage(),
                    /* json= */ true);
        }
        Rule rule = RULES.getOrDefault(error.code(), new Rule(status(error), ""));
        if (EXACT_MESSAGES.containsKey(error.code())) {
            return new ErrorResponse(rule.status(), EXACT_MESSAGES.get(error.code()), /* json= */ true);
        }
        if (error.code().equals(ErrorCodes.NOT_A_MANAGER)) {
            return new ErrorResponse(rule.status(), notAManager(error), /* json= */ true);
        }
        // Clients match on the end of the "update out of sequence" message, so no hint may follow it.
        boolean omitHint = error.code().equals(ErrorCodes.OUT_OF_SEQUENCE);
        String message = NO_SUCH_OBJECT
                .matcher(omitHint ? error.getMessage() : error.line())
                .replaceFirst("$1 $2 not found");
        // Use plain text for a client that is too old, because such a client prints the body without parsing it.
        boolean json = !error.code().equals(VERSION_TOO_OLD);
        return new ErrorResponse(rule.status(), withPhrase(rule.phrase(), message), json);
    }

    /**
     * Builds the message for a node that is not a manager. The message starts with Docker's exact sentence, including
     * the period, because clients match on that sentence. The rest depends on the node's state.
     */
    private static String notAManager(SkepException error) {
        String rest = NOT_A_MANAGER.equalsIgnoreCase(error.getMessage() + ".") ? error.hint() : error.line();
        return rest.isEmpty()
                ? NOT_A_MANAGER
                : NOT_A_MANAGER + " " + rest.substring(0, 1).toUpperCase(Locale.ROOT) + rest.substring(1) + ".";
    }

    /** The JSON content type has no charset parameter, because clients compare it exactly. */
    public String contentType() {
        return json ? "application/json" : "text/plain; charset=utf-8";
    }

    public byte[] body() {
        return json
                ? ApiCall.toJsonLine(Map.of("message", message))
                : (message + "\n").getBytes(StandardCharsets.UTF_8);
    }

    private static int status(SkepException error) {
        return switch (error.kind()) {
            case USER -> 400;
            case STATE -> 409;
            case RESOURCE -> 503;
            case EXTERNAL -> 502;
            default -> 500;
        };
    }

    /** Appends the phrase to the message, or corrects the capitalization if the message already contains the phrase. */
    private static String withPhrase(String phrase, String message) {
        int at = message.toLowerCase(Locale.ROOT).indexOf(phrase.toLowerCase(Locale.ROOT));
        return at < 0
                ? message + ": " + phrase
                : message.substring(0, at) + phrase + message.substring(at + phrase.length());
    }

    /** Returns the error for an unknown path. */
    public static SkepException pageNotFound() {
        return SkepException.user(PAGE_NOT_FOUND, "page not found", "");
    }

    /** Returns an error that keeps the engine's HTTP status. */
    static SkepException engineError(int status, String message) {
        return SkepException.user(
                ENGINE_ERROR_PREFIX + status,
                message.isEmpty() ? "the Docker Engine rejected the request" : message,
                "");
    }

    public static boolean isNotFound(SkepException error) {
        return of(error).status() == 404;
    }
}
