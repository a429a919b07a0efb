package org.skep.image.updates;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.skep.api.alert.Condition;
import org.skep.api.alert.ConditionSource;
import org.skep.api.alert.ConditionTracker;
import org.skep.api.alert.Severity;
import org.skep.api.swarm.Swarm;
import org.skep.api.swarm.SwarmView;

/** Reports new digests that Skep does not apply, and checks that keep failing. */
@Component
public final class TagConditions implements ConditionSource {

    /** Longer than the wait for the first retry. */
    private static final Duration FAILURE_DELAY = Duration.ofHours(2);

    private final Swarm swarm;
    private final ConditionTracker tracker = new ConditionTracker(FollowedTag::changed);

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
        SwarmView view = swarm.localView();
        return tracker.conditions(view, swarm.now(), (name, found) -> {
            FollowedTag.find(view, name).filter(tag -> tag.name().equals(name)).ifPresent(tag -> check(tag, found));
            return Optional.empty();
        });
    }

    private static void check(FollowedTag tag, Consumer<Condition> found) {
        // The alerts plug-in itself reports an automatic rollback.
        tag.availableUpdate()
                .filter(text -> !tag.state().isNewestRejected())
                .ifPresent(text -> found.accept(condition("image-outdated", tag, text, Duration.ZERO)));
        if (!tag.state().error().isEmpty()) {
            String text =
                    "cannot follow " + tag.state().tag() + ": " + tag.state().error();
            found.accept(condition("image-check-failed", tag, text, FAILURE_DELAY));
        }
    }

    private static Condition condition(String type, FollowedTag tag, String text, Duration delay) {
        Optional<String> stack = tag.service().definition().stack();
        return new Condition(type, tag.name(), stack, Severity.WARNING, "Service " + tag.name() + ": " + text, delay);
    }
}
