package org.skep.api.swarm;

import java.io.IOException;

/** Responds to a {@link NodeQuery} on this node. Register an implementation as a service. */
public interface NodeQueryHandler<Q extends Record, R extends Record> {

    NodeQuery<Q, R> query();

    /** May be called concurrently, and is interrupted after the timeout. Users see the messages of exceptions. */
    R handle(Q request) throws IOException, InterruptedException;
}
