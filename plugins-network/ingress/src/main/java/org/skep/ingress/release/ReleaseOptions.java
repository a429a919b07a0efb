package org.skep.ingress.release;

import java.util.List;
import java.util.Optional;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.skep.api.SkepException;
import org.skep.api.swarm.ServiceDefinition;
import org.skep.api.swarm.ServiceExtension;
import org.skep.api.swarm.ServiceInfo;
import org.skep.api.swarm.ServiceOption;
import org.skep.api.swarm.Swarm;
import org.skep.ingress.route.Route;
import org.skep.ingress.text.Texts;

/** Declares and validates the options that use a service's requests during its updates. */
@Component(service = ServiceExtension.class)
public final class ReleaseOptions implements ServiceExtension {
    static final ServiceOption CANARY_WEIGHT = ServiceOption.value(
            "update.canary-weight",
            "PERCENT",
            "The canaries' share of the routes' requests (default: the same share for each task)");
    static final ServiceOption MAX_ERROR_RATE = ServiceOption.value(
            "update.max-error-rate",
            "PERCENT",
            "Fail an update if the new tasks' share of errors exceeds the old tasks' share by this much");

    private final Swarm swarm;

    @Activate
    public ReleaseOptions(@Reference Swarm swarm) {
        this.swarm = swarm;
    }

    @Override
    public List<ServiceOption> options() {
        return List.of(CANARY_WEIGHT, MAX_ERROR_RATE);
    }

    @Override
    public void validate(ServiceDefinition service, List<ServiceDefinition> others) {
        for (ServiceOption option : options()) {
            if (service.option(option).isEmpty()) {
                continue;
            }
            String prefix = "service " + service.name() + ": ";
            if (percent(service, option).isEmpty()) {
                throw SkepException.user(
                        "INVALID_ARGUMENT",
                        prefix + "invalid " + option.flag() + " "
                                + Texts.quote(service.option(option).get()),
                        "use a percentage from 0 to 100, such as 5");
            }
            if (service.option(Route.OPTION).isEmpty()) {
                throw SkepException.user(
                        "INVALID_ARGUMENT",
                        prefix + option.flag()
                                + " applies only to the requests of routes, and the service has no route",
                        "add a route, or remove the option");
            }
        }
    }

    @Override
    public List<String> explain(String serviceId) {
        return swarm
                .localView()
                .service(serviceId)
                .flatMap(ServiceInfo::checkedUpdate)
                .filter(update -> update.promoted() && update.waitsFor(ClosedPortCheck.OPEN_PORTS))
                .map(
                        update ->
                                "the promotion also waits while the canaries leave their requests incomplete; to continue anyway, set --update-canary 0")
                .stream()
                .toList();
    }

    /** Returns empty if the option is missing or invalid. */
    static Optional<Double> percent(ServiceDefinition service, ServiceOption option) {
        return service.option(option)
                .filter(text -> text.matches("[0-9]{1,3}(\\.[0-9]{1,3})?%?"))
                .map(text -> Double.valueOf(text.replace("%", "")))
                .filter(percent -> percent <= 100);
    }
}
