package org.skep.control.server.service;

import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ReferenceCardinality;
import org.osgi.service.component.annotations.ReferencePolicy;
import org.skep.api.SkepException;
import org.skep.api.scheduling.PlacementStrategy;
import org.skep.control.support.ErrorValues;

/** Tracks the placement strategies of this node. All nodes are expected to have the same strategies. */
@Component(service = PlacementStrategyRegistry.class)
public final class PlacementStrategyRegistry {

    private final Map<PlacementStrategy, String> names = new ConcurrentHashMap<>();

    @Reference(cardinality = ReferenceCardinality.MULTIPLE, policy = ReferencePolicy.DYNAMIC)
    void bind(PlacementStrategy strategy, Map<String, Object> properties) {
        names.put(strategy, String.valueOf(properties.get(PlacementStrategy.PROPERTY)));
    }

    void unbind(PlacementStrategy strategy) {
        names.remove(strategy);
    }

    /**
     * Checks that a strategy is installed.
     *
     * @param name empty for the default strategy
     * @throws SkepException {@code INVALID_PLACEMENT} if no strategy has that name
     */
    void check(String name) {
        Set<String> known = new TreeSet<>(names.values());
        if (!name.isEmpty() && !known.contains(name)) {
            throw SkepException.user(
                    "INVALID_PLACEMENT",
                    "there is no placement strategy \"" + ErrorValues.sanitize(name) + "\"",
                    known.isEmpty() ? "use the default strategy" : "one of " + String.join(", ", known));
        }
    }
}
