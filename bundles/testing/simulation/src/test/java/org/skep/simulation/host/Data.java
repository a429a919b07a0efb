package org.skep.simulation.host;

import java.util.List;
import java.util.stream.Stream;

/**
 * The content of a volume or a snapshot.
 *
 * @param origin changes only if the data starts empty; unlike a series, Skep neither sees nor sets the origin
 */
public record Data(Object origin, List<String> writes) {
    static Data empty() {
        return new Data(new Object(), List.of());
    }

    public Data with(String write) {
        return new Data(origin, Stream.concat(writes.stream(), Stream.of(write)).toList());
    }
}
