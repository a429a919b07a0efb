package org.skep.image.updates;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.UnaryOperator;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.skep.api.SkepException;
import org.skep.api.swarm.Controller;
import org.skep.api.swarm.ImageResolver;
import org.skep.api.swarm.Operations;
import org.skep.api.swarm.RestoreMode;
import org.skep.api.swarm.Swarm;
import org.skep.api.swarm.SwarmView;
import org.skep.api.swarm.Topic;
import org.skep.api.swarm.WorkQueue;

/** Queries the registries for the followed tags that are due, and updates the services. */
@Component
public final class TagController implements Controller {

    private static final String OPERATION = "check";
    private static final Duration TIMEOUT = Duration.ofMinutes(10);

    /** The shortest time between two operations, in case an operation cannot store its results. */
    private static final Duration PAUSE = Duration.ofSeconds(10);

    private static final int MAX_ERROR_LENGTH = 400;

    private final ImageResolver resolver;
    private final WorkQueue queue = new WorkQueue(FollowedTag::changed);
    private Operations operations;
    private Instant lastStart;

    @Activate
    public TagController(@Reference ImageResolver resolver) {
        this.resolver = resolver;
    }

    @Override
    public String name() {
        return "tags";
    }

    @Override
    public Set<RestoreMode> pausedIn() {
        return Set.of(RestoreMode.RESTORING, RestoreMode.REHEARSAL);
    }

    @Override
    public Set<Topic> topics() {
        return Set.of(Topic.SERVICES, Topic.RESOURCES);
    }

    @Override
    public void start(Operations operations) {
        this.operations = operations;
        lastStart = Instant.EPOCH;
    }

    @Override
    public Optional<Duration> reconcile(Swarm swarm) throws InterruptedException {
        boolean running = !operations.running().isEmpty();
        SwarmView view = swarm.view();

        Instant now = swarm.now();
        List<FollowedTag> due = new ArrayList<>();
        Optional<Duration> delay = queue.process(view, now, name -> {
            Optional<FollowedTag> tag = synchronize(swarm, view, name);
            tag.filter(found -> found.untilCheck(now).isZero()).ifPresent(due::add);
            return tag.map(found -> now.plus(found.untilCheck(now)));
        });
        if (due.isEmpty()) {
            return delay;
        }
        if (!running && Duration.between(lastStart, now).abs().compareTo(PAUSE) >= 0) {
            lastStart = now;
            operations.start(OPERATION, TIMEOUT, own -> check(own, due));
        }
        return Optional.of(PAUSE);
    }

    /** Updates the service and its stored state if necessary. Returns empty if the service follows no tag. */
    private static Optional<FollowedTag> synchronize(Swarm swarm, SwarmView view, String name)
            throws InterruptedException {
        Optional<FollowedTag> tag =
                FollowedTag.find(view, name).filter(found -> found.name().equals(name));
        Optional<TagState> stored = view.get(TagState.TYPE, name);
        if (tag.isEmpty() && stored.isPresent()) {
            swarm.update(tx -> tx.delete(TagState.TYPE, name));
        } else if (tag.isPresent() && (tag.get().shouldUpdate() || !stored.equals(tag.map(FollowedTag::state)))) {
            update(swarm, tag.get());
        }
        return tag;
    }

    private static void update(Swarm swarm, FollowedTag seen) throws InterruptedException {
        try {
            swarm.update(tx -> FollowedTag.find(tx, seen.service().id()).ifPresent(tag -> {
                TagState state = tag.state();
                if (tag.shouldUpdate()) {
                    tx.setImageDigest(tag.service().id(), state.newest());
                    tx.event("update", tag.name(), Map.of("image", state.tag(), "digest", state.newest()));
                }
                tx.put(TagState.TYPE, tag.name(), tag.shouldUpdate() ? state.applied() : state);
            }));
        } catch (SkepException e) {
            // One service that cannot be updated must not block the others.
            store(swarm, seen, state -> state.failed(describe(e), swarm.now()));
        }
    }

    private void check(Swarm swarm, List<FollowedTag> due) throws InterruptedException {
        Map<String, String> digestsByTag = new HashMap<>();
        for (FollowedTag tag : due) {
            try {
                String name = tag.state().tag();
                if (!digestsByTag.containsKey(name)) {
                    digestsByTag.put(name, resolver.newestDigest(tag.service().id()));
                }
                store(swarm, tag, state -> state.found(digestsByTag.get(name), swarm.now()));
            } catch (SkepException e) {
                store(swarm, tag, state -> state.failed(describe(e), swarm.now()));
            }
        }
    }

    /** Discards the result if the service has received another image in the meantime. */
    private static void store(Swarm swarm, FollowedTag seen, UnaryOperator<TagState> change)
            throws InterruptedException {
        swarm.update(tx -> FollowedTag.find(tx, seen.service().id())
                .filter(tag -> tag.service()
                        .definition()
                        .image()
                        .equals(seen.service().definition().image()))
                .ifPresent(tag -> tx.put(TagState.TYPE, tag.name(), change.apply(tag.state()))));
    }

    private static String describe(SkepException error) {
        String line = error.line().replaceAll("\\p{C}", " ");
        return line.substring(0, Math.min(line.length(), MAX_ERROR_LENGTH));
    }
}
