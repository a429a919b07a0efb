package org.skep.image.updates;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.skep.api.alert.Condition;
import org.skep.api.alert.ConditionSource;
import org.skep.api.alert.Severity;
import org.skep.api.swarm.Swarm;

/** Reports new digests that Skep does not apply, and checks that keep failing. */
@Component
public final class TagConditions implements ConditionSource {

    /** Longer than the wait for the first retry. */
    private static final Duration FAILURE_DELAY = Duration.ofHours(2);

    private final Swarm swarm;

    @Activate
    public TagConditions(@Reference Swarm swarm) {
        this.swarm = swarm;
    }

    @Override
    public String name() {
        return "image-updates";
    }

    @Override
    public List<Condition> conditions() {
        List<Condition> conditions = new ArrayList<>();
        for (FollowedTag tag : FollowedTag.all(swarm.localView())) {
            // The alerts plug-in itself reports an automatic rollback.
            tag.availableUpdate()
                    .filter(text -> !tag.state().isNewestRejected())
                    .ifPresent(text -> conditions.add(condition("image-outdated", tag, text, Duration.ZERO)));
            if (!tag.state().error().isEmpty()) {
                String text = "cannot follow " + tag.state().tag() + ": "
                        + tag.state().error();
                conditions.add(condition("image-check-failed", tag, text, FAILURE_DELAY));
            }
        }
        return conditions;
    }

    private static Condition condition(String type, FollowedTag tag, String text, Duration delay) {
        Optional<String> stack = tag.service().definition().stack();
        return new Condition(type, tag.name(), stack, Severity.WARNING, "Service " + tag.name() + ": " + text, delay);
    }
}
