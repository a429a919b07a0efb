package org.skep.control.server;

import java.time.Instant;
import java.util.function.Function;
import org.skep.control.Events;

/** This manager's record of events. The bundle {@code org.skep.events} registers this service. */
public interface LocalEvents extends Events {

    /** Adds an event that does not come from a change in the store. */
    void publish(Function<Instant, Event> event);
}
