package org.skep.ingress.traffic;

import java.util.List;
import java.util.Set;

/** How a request has ended. The error share of routes, the alerts and the checks of updates all use this result. */
public enum RequestResult {
    SUCCESS,
    /** The task or the proxy has failed. */
    ERROR,
    /** The client has left early. Some clients do that with any revision. */
    ABANDONED,
    /** The response blames the client, as the status 404 does. */
    REJECTED;

    /** The results whose shares are compared during an update. */
    public static final List<RequestResult> FAILURES = List.of(ERROR, ABANDONED, REJECTED);

    /** A client that leaves after this time without a response has probably timed out. */
    private static final long CLIENT_TIMEOUT_MILLIS = 900;

    /** UNKNOWN, DEADLINE_EXCEEDED, UNIMPLEMENTED, INTERNAL, UNAVAILABLE and DATA_LOSS. */
    private static final Set<Integer> GRPC_SERVER_ERRORS = Set.of(2, 4, 12, 13, 14, 15);

    /** @param state HAProxy's termination state: the side that ended the request, and the phase */
    static RequestResult of(Request request, String state, int grpcStatus) {
        // Either side may end a WebSocket, and a maintenance page is intended.
        if (request.status() == 101 || request.reason().equals(Request.MAINTENANCE)) {
            return SUCCESS;
        }
        char side = Character.toUpperCase(state.charAt(0));
        if (request.status() >= 500
                || side == 'S'
                || GRPC_SERVER_ERRORS.contains(grpcStatus)
                || state.equals("CH") && request.millis() >= CLIENT_TIMEOUT_MILLIS) {
            return ERROR;
        }
        if (side == 'C') {
            return ABANDONED;
        }
        return request.status() >= 400 || grpcStatus != 0 ? REJECTED : SUCCESS;
    }
}
