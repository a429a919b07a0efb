package org.skep.docker.api.call;

import java.time.Duration;
import java.util.function.Function;

/** Actions that read the swarm. Many clients poll these routes, so concurrent equal requests share one read. */
public final class Reads {

    private final SharedReads shared = new SharedReads(Duration.ofSeconds(1));

    /** @param read the answer as maps and lists; it must not depend on who asks */
    public Action of(Function<Call, Object> read) {
        return encoded(call -> Call.bytes(read.apply(call)));
    }

    /** @param read the answer as JSON */
    public Action encoded(Function<Call, byte[]> read) {
        return call -> call.answer(200, shared.get(call.question(), () -> read.apply(call)));
    }
}
