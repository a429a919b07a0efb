package org.skep.compose.mapping;

import java.util.Optional;
import java.util.regex.Pattern;
import org.skep.compose.schema.KeyTable;
import org.skep.compose.schema.MappingParser;
import org.skep.compose.schema.ScalarParser;
import org.skep.compose.schema.SchemaKey;
import org.skep.compose.schema.ValueParser;
import org.skep.protocol.RestartPolicy;
import org.skep.protocol.RestartPolicy.RestartCondition;
import org.skep.protocol.ServiceDefaults;
import org.skep.protocol.value.ValueException;

/** The keys of {@code deploy.restart_policy}, and the parser for Compose's {@code restart}. */
final class RestartKeys {

    private static final long MAX_ATTEMPTS = Integer.MAX_VALUE;
    private static final Pattern ON_FAILURE = Pattern.compile("on-failure(?::(\\d{1,9}))?");

    static final ValueParser<RestartPolicy> PARSER = new MappingParser<>(
            KeyTable.<RestartPolicy.Builder>of(
                    SchemaKey.of(
                            "condition",
                            ScalarParser.of(RestartKeys::parseCondition),
                            (policy, condition) -> policy.setCondition(condition),
                            "`any` (default), `on-failure` or `none`. `always`, `unless-stopped` and `no` are also accepted."),
                    SchemaKey.of(
                            "delay",
                            ScalarParser.DURATION,
                            (policy, delay) -> policy.setDelay(delay),
                            "Delay before a restart. Default: 5s."),
                    SchemaKey.of(
                            "max_attempts",
                            ScalarParser.number(0, MAX_ATTEMPTS),
                            (policy, attempts) -> policy.setMaxAttempts(attempts),
                            "Maximum number of restarts; 0 is unlimited."),
                    SchemaKey.of(
                            "window",
                            ScalarParser.DURATION,
                            (policy, time) -> policy.setWindow(time),
                            "Time window in which restarts are counted.")),
            ServiceDefaults.RESTART::toBuilder,
            (policy, where) -> Optional.of(policy.build()));

    private RestartKeys() {}

    private static RestartCondition parseCondition(String text) {
        return switch (text) {
            case "always", "unless-stopped" -> RestartCondition.ANY;
            case "no" -> RestartCondition.NONE;
            default -> ScalarParser.oneOf(RestartCondition.class).parser().apply(text);
        };
    }

    static RestartPolicy parse(String text) {
        RestartPolicy.Builder policy = ServiceDefaults.RESTART.toBuilder();
        var onFailureMatcher = ON_FAILURE.matcher(text);
        if (onFailureMatcher.matches()) {
            long attempts = onFailureMatcher.group(1) == null ? 0 : Long.parseLong(onFailureMatcher.group(1));
            return policy.setCondition(RestartCondition.ON_FAILURE)
                    .setMaxAttempts(attempts)
                    .build();
        }
        return switch (text) {
            case "always", "unless-stopped" -> policy.build();
            // An unquoted no is false in YAML 1.1, and some tools write it back as false.
            case "no", "false" -> policy.setCondition(RestartCondition.NONE).build();
            default ->
                throw new ValueException(text, "a restart policy", "use no, always, unless-stopped or on-failure:3");
        };
    }
}
