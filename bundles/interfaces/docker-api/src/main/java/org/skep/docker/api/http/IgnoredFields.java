package org.skep.docker.api.http;

import java.util.List;
import java.util.stream.Stream;
import org.skep.docker.json.JsonValue;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Reports the fields of a request that have no effect in Skep. Clients send such fields without the user's choice. */
public final class IgnoredFields {

    private static final Logger LOG = LoggerFactory.getLogger(IgnoredFields.class);

    private IgnoredFields() {}

    public static void log(String operation, JsonValue request, String... paths) {
        List<String> set = Stream.of(paths)
                .filter(path ->
                        request.at(path).filter(value -> !value.isEmpty()).isPresent())
                .toList();
        if (!set.isEmpty()) {
            LOG.warn("{} through the Docker API ignores {}", operation, String.join(", ", set));
        }
    }
}
