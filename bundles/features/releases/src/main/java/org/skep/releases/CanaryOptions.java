package org.skep.releases;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.osgi.service.component.annotations.Component;
import org.skep.api.SkepException;
import org.skep.api.swarm.ServiceDefinition;
import org.skep.api.swarm.ServiceExtension;
import org.skep.api.swarm.ServiceOption;
import org.skep.api.text.Durations;

/** Declares and validates the options of canaries. The orchestrator reads the number of canaries from its label. */
@Component(service = ServiceExtension.class)
public final class CanaryOptions implements ServiceExtension {
    static final ServiceOption CANARY = ServiceOption.value(
            "update.canary",
            "N",
            "Start N tasks of a new revision beside the old tasks, and wait for \"service promote\"");
    static final ServiceOption AUTO_PROMOTE = ServiceOption.value(
            "update.auto-promote", "DURATION", "Promote the canaries when they have run this long without trouble");

    @Override
    public List<ServiceOption> options() {
        return List.of(CANARY, AUTO_PROMOTE);
    }

    @Override
    public void validate(ServiceDefinition service, List<ServiceDefinition> others) {
        if (service.option(AUTO_PROMOTE).isPresent() && promotionDelay(service).isEmpty()) {
            throw SkepException.user(
                    "INVALID_ARGUMENT",
                    "service " + service.name() + ": invalid " + AUTO_PROMOTE.flag() + " \""
                            + service.option(AUTO_PROMOTE).get().replaceAll("\\p{Cc}", " ") + "\"",
                    "use a duration such as 30s or 10m");
        }
    }

    /** Returns empty if the option is missing or invalid. */
    static Optional<Duration> promotionDelay(ServiceDefinition service) {
        return service.option(AUTO_PROMOTE).flatMap(Durations::tryParse);
    }
}
