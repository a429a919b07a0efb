package org.skep.command.support.value;

import java.util.Locale;
import java.util.Map;
import org.skep.protocol.ServiceDependency;
import org.skep.protocol.ServiceDependency.Condition;

/** Parses and formats a service dependency: {@code SERVICE[:CONDITION]}. */
public final class DependencyParser {

    private static final Map<String, Condition> CONDITIONS =
            Map.of("started", Condition.STARTED, "healthy", Condition.HEALTHY, "completed", Condition.COMPLETED);

    private DependencyParser() {}

    public static ServiceDependency parse(String text) {
        int colon = text.indexOf(':');
        String service = colon < 0 ? text : text.substring(0, colon);
        Condition condition = CONDITIONS.get(colon < 0 ? "started" : text.substring(colon + 1));
        if (service.isBlank() || condition == null) {
            throw ValueErrors.invalid(text, "a dependency", "use SERVICE, SERVICE:healthy or SERVICE:completed");
        }
        return ServiceDependency.newBuilder()
                .setService(service)
                .setCondition(condition)
                .build();
    }

    public static String print(ServiceDependency dependency) {
        return dependency.getService() + ":" + dependency.getCondition().name().toLowerCase(Locale.ROOT);
    }
}
