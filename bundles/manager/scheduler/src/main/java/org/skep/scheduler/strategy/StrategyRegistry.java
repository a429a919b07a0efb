package org.skep.scheduler.strategy;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.skep.api.scheduling.PlacementStrategy;

/**
 * The placement strategies by name. The built-in strategies are always present and cannot be overridden. Thread-safe.
 */
public final class StrategyRegistry {

    /** If several strategies have the same name, the first one that was added is used. */
    private final Map<String, List<StrategyAdapter>> byName = new HashMap<>();

    public StrategyRegistry() {
        add(PlacementStrategy.DEFAULT, new SpreadStrategy());
        add(BinpackStrategy.NAME, new BinpackStrategy());
    }

    public synchronized void add(String name, PlacementStrategy strategy) {
        byName.computeIfAbsent(name, n -> new ArrayList<>())
                .add(new StrategyAdapter(name, strategy, strategy.spreadsServices()));
    }

    public synchronized void remove(String name, PlacementStrategy strategy) {
        byName.computeIfPresent(name, (n, adapters) -> {
            adapters.removeIf(adapter -> adapter.strategy() == strategy);
            return adapters.isEmpty() ? null : adapters;
        });
    }

    public synchronized Optional<StrategyAdapter> find(String name) {
        return Optional.ofNullable(byName.get(name)).map(adapters -> adapters.get(0));
    }
}
