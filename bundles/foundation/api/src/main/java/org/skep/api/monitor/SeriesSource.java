package org.skep.api.monitor;

import java.util.Map;

/** Adds series to the {@link History}. Register an implementation as a service. */
public interface SeriesSource {

    /**
     * Returns the current values. The leader calls this method every ten seconds, and interrupts the call after eight
     * seconds. Values that are not finite are ignored.
     */
    Map<SeriesKey, Double> sample() throws InterruptedException;
}
