package org.skep.api.node;

import java.util.Map;

/**
 * A driver name that several installed bundles declare, which version 0.5.0 and earlier accepted. Skep registers one
 * service for each conflict, before the bundles start. Plug-ins do not register this service.
 *
 * @param type the interface of the driver
 * @param bundles the symbolic names of the bundles, by bundle ID
 */
public record DriverConflict(Class<?> type, String name, Map<Long, String> bundles) {

    public DriverConflict {
        bundles = Map.copyOf(bundles);
    }
}
