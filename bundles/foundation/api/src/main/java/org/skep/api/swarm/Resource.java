package org.skep.api.swarm;

/**
 * A stored object of a plug-in.
 *
 * @param version increases with each change; 0 if the current transaction has changed the resource
 */
public record Resource<T extends Record>(String name, long version, T value) {}
