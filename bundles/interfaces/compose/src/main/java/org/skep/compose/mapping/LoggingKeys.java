package org.skep.compose.mapping;

import java.util.Optional;
import org.skep.compose.schema.KeyTable;
import org.skep.compose.schema.KeyValueParser;
import org.skep.compose.schema.MappingParser;
import org.skep.compose.schema.ScalarParser;
import org.skep.compose.schema.SchemaKey;
import org.skep.compose.schema.ValueParser;
import org.skep.compose.schema.ValuePath;
import org.skep.compose.tree.YamlNode;
import org.skep.compose.tree.YamlNode.Mapping;
import org.skep.compose.tree.YamlNode.Scalar;
import org.skep.protocol.Driver;

/**
 * The keys of a service's {@code logging}. Options are specific to a driver, so if a later file changes the driver, the
 * options from earlier files are dropped.
 */
final class LoggingKeys {

    private static final MappingParser<Driver.Builder, Driver> MAPPING = new MappingParser<>(
            KeyTable.<Driver.Builder>of(
                    SchemaKey.of(
                            "driver",
                            ScalarParser.STRING,
                            Driver.Builder::setName,
                            "Logging driver, such as `json-file`, `local`, `syslog` or `none`."),
                    SchemaKey.of(
                            "options",
                            KeyValueParser.LABELS,
                            Driver.Builder::putAllOptions,
                            "Driver options, such as `max-size: 10m`.")),
            Driver::newBuilder,
            (driver, where) -> Optional.of(driver.build()));

    static final ValueParser<Driver> PARSER = new LoggingParser();

    private LoggingKeys() {}

    private record LoggingParser() implements ValueParser<Driver> {

        @Override
        public YamlNode canonicalize(YamlNode node) {
            return MAPPING.canonicalize(node);
        }

        @Override
        public YamlNode mergeValues(YamlNode base, YamlNode override) {
            String baseDriver = driverName(base);
            String overrideDriver = driverName(override);
            boolean keepsDriver = baseDriver.equals(overrideDriver) || baseDriver.isEmpty() || overrideDriver.isEmpty();
            return keepsDriver ? MAPPING.mergeValues(base, override) : override;
        }

        @Override
        public Optional<KeyTable<?>> nestedKeys() {
            return MAPPING.nestedKeys();
        }

        @Override
        public Optional<Driver> read(YamlNode node, ValuePath where) {
            return MAPPING.read(node, where);
        }

        private static String driverName(YamlNode node) {
            return node instanceof Mapping mapping
                            && mapping.fields().containsKey("driver")
                            && mapping.fields().get("driver").value() instanceof Scalar name
                    ? name.text()
                    : "";
        }
    }
}
