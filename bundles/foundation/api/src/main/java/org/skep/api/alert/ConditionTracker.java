package org.skep.api.alert;

import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;
import org.skep.api.swarm.SwarmChanges;
import org.skep.api.swarm.SwarmView;
import org.skep.api.swarm.WorkQueue;

/**
 * Lets a {@link ConditionSource} check only the objects that have changed, that are due, or that had a condition in the
 * previous poll. Thread-safe.
 */
public final class ConditionTracker {

    /** Checks the object of one key, which may no longer exist. */
    @FunctionalInterface
    public interface Check {

        /**
         * @param found receives the object's conditions
         * @return when a condition can begin without a change; empty if only a change can cause a condition
         */
        Optional<Instant> check(String key, Consumer<Condition> found);
    }

    private final WorkQueue queue;

    /** @param affectedKeys returns the keys that changes affect */
    public ConditionTracker(Function<SwarmChanges, ? extends Collection<String>> affectedKeys) {
        queue = new WorkQueue(affectedKeys);
    }

    /** Returns the conditions of all keys. */
    public synchronized List<Condition> conditions(SwarmView view, Instant now, Check check) {
        List<Condition> conditions = new ArrayList<>();
        queue.process(view, now, key -> {
            int before = conditions.size();
            Optional<Instant> next = check.check(key, conditions::add);
            return conditions.size() > before ? Optional.of(now) : next;
        });
        return conditions;
    }
}
