package org.skep.api.runtime;

/** The numeric user and group IDs that own a file. */
public record FileOwner(long uid, long gid) {}
