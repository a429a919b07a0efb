package org.skep.plugin.host.health;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.skep.api.alert.Condition;
import org.skep.api.alert.ConditionSource;
import org.skep.api.alert.Severity;
import org.skep.api.check.Finding;
import org.skep.api.check.SwarmCheck;
import org.skep.api.text.FailureText;
import org.skep.control.server.ManagerStore;

/** Reports failed plug-ins to {@code doctor} and as alerts. */
@Component
public final class PluginCheck implements SwarmCheck, ConditionSource {

    private final ManagerStore store;

    @Activate
    public PluginCheck(@Reference ManagerStore store) {
        this.store = store;
    }

    @Override
    public String name() {
        return "plugins";
    }

    @Override
    public List<Finding> run() {
        return PluginFailure.all(store).stream()
                .map(failure -> Finding.error(
                                failure.problem(),
                                "Plugin " + failure.plugin() + " does not run on this node.",
                                "See \"plugin ps " + failure.plugin() + "\" and \"node logs " + failure.node() + "\".")
                        .on(failure.node()))
                .toList();
    }

    @Override
    public List<Condition> conditions() {
        return PluginFailure.all(store).stream().collect(Collectors.groupingBy(PluginFailure::plugin)).values().stream()
                .map(PluginCheck::condition)
                .toList();
    }

    private static Condition condition(List<PluginFailure> failures) {
        PluginFailure first = failures.get(0);
        String summary = "Plugin " + first.plugin() + " does not run on " + first.node()
                + (failures.size() > 1 ? " and " + (failures.size() - 1) + " more" : "") + ": "
                + FailureText.describe(first.problem(), "plugin ps " + first.plugin());
        return new Condition(
                "plugin-failed", first.plugin(), Optional.empty(), Severity.CRITICAL, summary, Duration.ofMinutes(1));
    }
}
