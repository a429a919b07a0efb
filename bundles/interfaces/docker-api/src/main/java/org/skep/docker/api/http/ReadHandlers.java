package org.skep.docker.api.http;

import java.io.IOException;
import java.time.Duration;
import java.util.function.Function;
import org.skep.shell.budget.ResponseBudget;

/**
 * Creates handlers that read swarm state. Many clients poll these routes, so identical concurrent requests share one
 * read.
 */
public final class ReadHandlers {

    private final SharedReads sharedReads = new SharedReads(Duration.ofSeconds(1));
    private final ResponseBudget budget;

    public ReadHandlers(ResponseBudget budget) {
        this.budget = budget;
    }

    /** Returns the budget, for routes that reserve memory before they build a response. */
    public ResponseBudget budget() {
        return budget;
    }

    /** @param read returns the response as maps and lists; the response may depend only on the user's stacks */
    public RouteHandler of(Function<ApiCall, Object> read) {
        return encoded(call -> ApiCall.toJsonLine(read.apply(call)));
    }

    /** @param read returns the response as encoded JSON */
    public RouteHandler encoded(Function<ApiCall, byte[]> read) {
        return call -> {
            byte[] response = sharedReads.get(call.requestKey(), () -> read.apply(call));
            budget.<Void, IOException>reserve(response, response.length, () -> {
                call.respond(200, response);
                return null;
            });
        };
    }
}
