package org.skep.reboot;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.skep.api.alert.Condition;
import org.skep.api.alert.ConditionSource;
import org.skep.api.alert.Severity;
import org.skep.api.swarm.Swarm;
import org.skep.api.text.FailureText;

/** Reports a reboot that has stopped, because no client may be waiting for the result. */
@Component
public final class RebootConditions implements ConditionSource {

    private final Swarm swarm;

    @Activate
    public RebootConditions(@Reference Swarm swarm) {
        this.swarm = swarm;
    }

    @Override
    public String name() {
        return "reboots";
    }

    @Override
    public List<Condition> conditions() {
        return Reboot.stored(swarm.localView()).stream()
                .filter(reboot -> reboot.phase() == Reboot.Phase.STOPPED && !reboot.aborted())
                .map(reboot -> new Condition(
                        "reboot-stopped",
                        reboot.step().hostname(),
                        Optional.empty(),
                        Severity.WARNING,
                        "The reboot of node " + reboot.step().hostname() + " has stopped: "
                                + FailureText.describe(reboot.message(), "node reboot"),
                        Duration.ZERO))
                .toList();
    }
}
