package org.skep.ingress.drain;

import java.util.List;
import org.osgi.service.component.annotations.Component;
import org.skep.api.swarm.ServiceDefinition;
import org.skep.api.swarm.ServiceExtension;
import org.skep.api.swarm.ServiceOption;
import org.skep.api.text.Durations;

/** Declares and validates the time limit for open requests. */
@Component(service = ServiceExtension.class)
public final class DrainOption implements ServiceExtension {

    static final ServiceOption GRACE_PERIOD = ServiceOption.value(
            "request-grace-period",
            "DURATION",
            "Time that a task may finish the requests of routes before its stop signal (default 30s)");

    @Override
    public List<ServiceOption> options() {
        return List.of(GRACE_PERIOD);
    }

    @Override
    public void validate(ServiceDefinition service, List<ServiceDefinition> others) {
        service.option(GRACE_PERIOD).ifPresent(text -> Durations.parse(GRACE_PERIOD.flag(), text));
    }
}
