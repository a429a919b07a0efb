package org.skep.node.lifecycle;

import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.skep.api.alert.Condition;
import org.skep.api.alert.ConditionSource;
import org.skep.api.alert.Severity;
import org.skep.api.node.NodeCredentials;

/** Raises an alert before the swarm's root certificate expires. */
@Component
public final class RootExpiryConditions implements ConditionSource {

    private final NodeCredentials credentials;

    @Activate
    public RootExpiryConditions(@Reference NodeCredentials credentials) {
        this.credentials = credentials;
    }

    @Override
    public String name() {
        return "root-ca";
    }

    @Override
    public List<Condition> conditions() {
        return credentials.roots().stream()
                .map(root -> root.getNotAfter().toInstant())
                .max(Comparator.naturalOrder())
                .flatMap(RootExpiryMonitor::warningFor)
                .map(text -> new Condition(
                        "root-ca-expiring", "swarm", Optional.empty(), Severity.CRITICAL, "The " + text, Duration.ZERO))
                .stream()
                .toList();
    }
}
