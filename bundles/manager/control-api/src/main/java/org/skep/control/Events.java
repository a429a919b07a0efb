package org.skep.control;

import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * The event stream of the swarm's objects. Every manager records the events, so a leader change leaves no gap. A
 * manager keeps the last 1,000 task events and the last 1,000 other events, also across restarts.
 */
public interface Events {

    /**
     * Sends events to {@code sink} until {@code until} has passed, or indefinitely.
     *
     * @param since replays recorded events from this time first; empty for no replay
     * @param includeTasks false leaves out task events, so that a burst of task events cannot end the stream
     * @throws org.skep.api.SkepException {@code EVENTS_MISSED} if the manager has discarded events before the sink
     *     received them
     * @throws InterruptedException if the thread is interrupted, which stops the stream
     */
    void follow(Optional<Instant> since, Optional<Instant> until, boolean includeTasks, Consumer<Event> sink)
            throws InterruptedException;

    /** Follows the events of all types. */
    default void follow(Optional<Instant> since, Optional<Instant> until, Consumer<Event> sink)
            throws InterruptedException {
        follow(since, until, /* includeTasks= */ true, sink);
    }

    /**
     * A change to one object.
     *
     * @param type {@code node}, {@code service}, {@code network}, {@code config}, {@code secret}, {@code volume},
     *     {@code task}, or {@code plugin} for an event that a plug-in defines, with the plug-in's name as the ID
     * @param action {@code create}, {@code update} or {@code remove}; on the leader, tasks also have {@code exec_start}
     *     and {@code exec_end}
     * @param attributes {@code name} and the changed values, such as {@code state.old} and {@code state.new}
     * @param stack the stack of the object, which decides who may see the event; empty if the object has none
     */
    record Event(Instant time, String type, String action, String id, Map<String, String> attributes, String stack) {
        public static final List<String> TYPES =
                List.of("node", "service", "network", "config", "secret", "volume", "task", "plugin");

        public Event {
            attributes = Map.copyOf(attributes);
        }

        public Event(Instant time, String type, String action, String id, Map<String, String> attributes) {
            this(time, type, action, id, attributes, "");
        }
    }
}
