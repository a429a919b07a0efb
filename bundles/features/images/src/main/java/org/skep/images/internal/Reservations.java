package org.skep.images.internal;

import java.time.Instant;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import org.skep.api.swarm.ResourceType;
import org.skep.api.swarm.SwarmTransaction;
import org.skep.api.swarm.SwarmView;

/**
 * The repositories of the deploys that are in progress. All reservations are one resource, so that a prune conflicts
 * with a reservation that is made while the prune runs.
 */
public record Reservations(List<Entry> entries) {

    private static final ResourceType<Reservations> TYPE = ResourceType.of("reservations", Reservations.class);
    private static final String KEY = "all";

    /** @param expiresAt ends the reservation of a manager that has failed */
    public record Entry(String id, List<String> repositories, Instant expiresAt) {}

    static List<Entry> current(SwarmView view, Instant now) {
        return view.get(TYPE, KEY).stream()
                .flatMap(reservations -> reservations.entries().stream())
                .filter(entry -> entry.expiresAt().isAfter(now))
                .toList();
    }

    static Set<String> repositories(SwarmView view, Instant now) {
        return current(view, now).stream()
                .flatMap(entry -> entry.repositories().stream())
                .collect(Collectors.toSet());
    }

    static void write(SwarmTransaction tx, List<Entry> entries) {
        tx.put(TYPE, KEY, new Reservations(entries));
    }
}
