package org.skep.api.runtime;

/** An open log stream. Close it to stop receiving lines. */
@FunctionalInterface
public interface LogFollower extends AutoCloseable {
    @Override
    void close();
}
