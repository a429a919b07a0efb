package org.skep.api.swarm;

/**
 * A type of read-only request that a plug-in sends from a manager to its own {@link NodeQueryHandler} on nodes.
 * Requests and responses are records as for a {@link ResourceType}, but are not stored. A response can have 2 MB.
 *
 * @param name the name of the query within the plug-in
 */
public record NodeQuery<Q extends Record, R extends Record>(String name, Class<Q> requestType, Class<R> responseType) {}
