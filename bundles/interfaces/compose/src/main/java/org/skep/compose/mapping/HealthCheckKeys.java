package org.skep.compose.mapping;

import java.util.List;
import java.util.Optional;
import org.skep.compose.schema.KeyTable;
import org.skep.compose.schema.MappingParser;
import org.skep.compose.schema.ScalarParser;
import org.skep.compose.schema.SchemaKey;
import org.skep.compose.schema.StringListParser;
import org.skep.compose.schema.ValueParser;
import org.skep.compose.schema.ValuePath;
import org.skep.compose.tree.YamlNode.Scalar;
import org.skep.protocol.HealthConfig;

/** The keys of a service's {@code healthcheck}. */
final class HealthCheckKeys {

    private static final List<String> TEST_TYPES = List.of("NONE", "CMD", "CMD-SHELL");

    /** Parses {@code test}: either a shell command as a string, or a list that starts with the test type. */
    private static final ValueParser<List<String>> TEST = (node, where) -> {
        if (node instanceof Scalar) {
            return ScalarParser.STRING
                    .read(node, where)
                    .map(line -> line.isEmpty() ? List.of() : List.of("CMD-SHELL", line));
        }
        Optional<List<String>> test = StringListParser.INSTANCE.read(node, where);
        if (test.isPresent()
                && !test.get().isEmpty()
                && !TEST_TYPES.contains(test.get().get(0))) {
            where.error("the list must start with one of " + String.join(", ", TEST_TYPES));
            return Optional.empty();
        }
        return test;
    };

    static final ValueParser<HealthConfig> PARSER = new MappingParser<>(
            KeyTable.<HealthConfig.Builder>of(
                    SchemaKey.of(
                            "test",
                            TEST,
                            HealthConfig.Builder::addAllTest,
                            "A shell command, or a list that starts with `CMD`, `CMD-SHELL` or `NONE`."),
                    SchemaKey.of(
                            "interval",
                            ScalarParser.DURATION,
                            HealthConfig.Builder::setInterval,
                            "Time between checks. Default: 30s."),
                    SchemaKey.of(
                            "timeout",
                            ScalarParser.DURATION,
                            HealthConfig.Builder::setTimeout,
                            "Maximum duration of one check. Default: 30s."),
                    SchemaKey.of(
                            "retries",
                            ScalarParser.number(0, Integer.MAX_VALUE),
                            (health, retries) -> health.setRetries(retries.intValue()),
                            "Consecutive failures after which the container is unhealthy. Default: 3."),
                    SchemaKey.of(
                            "start_period",
                            ScalarParser.DURATION,
                            HealthConfig.Builder::setStartPeriod,
                            "Time after the start during which failures do not count."),
                    SchemaKey.of(
                            "start_interval",
                            ScalarParser.DURATION,
                            HealthConfig.Builder::setStartInterval,
                            "Time between checks during the start period."),
                    SchemaKey.of(
                            "disable",
                            ScalarParser.BOOLEAN,
                            HealthCheckKeys::disable,
                            "Disable the health check, including the image's.")),
            HealthConfig::newBuilder,
            HealthCheckKeys::finish);

    private HealthCheckKeys() {}

    private static void disable(HealthConfig.Builder health, boolean disable) {
        if (disable) {
            health.clear().addTest("NONE");
        }
    }

    private static Optional<HealthConfig> finish(HealthConfig.Builder health, ValuePath where) {
        return Optional.of(health.build());
    }
}
