package org.skep.image.updates;

import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.skep.api.SkepException;
import org.skep.api.swarm.ServiceDefinition;
import org.skep.api.swarm.ServiceExtension;
import org.skep.api.swarm.ServiceOption;
import org.skep.api.swarm.Swarm;
import org.skep.api.swarm.SwarmView;
import org.skep.api.text.Durations;

/** Declares and validates the options that follow a tag, and explains the last check. */
@Component
public final class TagExtension implements ServiceExtension {

    private final Swarm swarm;

    @Activate
    public TagExtension(@Reference Swarm swarm) {
        this.swarm = swarm;
    }

    @Override
    public List<ServiceOption> options() {
        return List.of(FollowedTag.CHECK, FollowedTag.NOTIFY_ONLY);
    }

    @Override
    public void validate(ServiceDefinition service, List<ServiceDefinition> others) {
        FollowedTag.interval(service);
    }

    @Override
    public List<String> explain(String serviceId) {
        SwarmView view = swarm.localView();
        try {
            view.service(serviceId).ifPresent(service -> FollowedTag.interval(service.definition()));
        } catch (SkepException e) {
            return List.of("ignored: " + e.getMessage());
        }
        List<String> lines = new ArrayList<>();
        FollowedTag.find(view, serviceId).ifPresent(tag -> {
            TagState state = tag.state();
            if (!state.checkedAt().equals(Instant.EPOCH)) {
                lines.add("checked the tag " + state.tag() + " " + Durations.ago(state.checkedAt(), swarm.now())
                        + (state.error().isEmpty() ? "" : ": " + state.error()));
            }
            tag.availableUpdate().ifPresent(lines::add);
        });
        return lines;
    }
}
