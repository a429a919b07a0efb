package org.skep.backups.coverage;

import java.time.Duration;
import java.time.Instant;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.skep.api.swarm.Controller;
import org.skep.api.swarm.Operations;
import org.skep.api.swarm.Swarm;
import org.skep.api.swarm.SwarmView;
import org.skep.api.swarm.Topic;
import org.skep.backups.state.BackupJob;
import org.skep.control.server.ManagerStore;
import org.skep.control.server.volume.BackupTargets;
import org.skep.protocol.Volume;
import org.skep.store.TableIndex;
import org.skep.store.View;

/** Stores the {@link Findings} for the dashboard and the alerts, which cannot wait for a repository. */
@Component
public final class InspectionController implements Controller {

    private static final Duration POLL_INTERVAL = Duration.ofMinutes(1);
    private static final Duration MAX_AGE = Duration.ofHours(1);

    /** The IDs of the runs that have deleted snapshots. */
    private static final TableIndex<Volume> FORGET_RUNS =
            TableIndex.of(volume -> volume.getBackup().getRunsList().stream()
                    .filter(run -> run.hasForget() && run.hasFinishedAt())
                    .map(run -> run.getId()));

    private final Supplier<View> state;
    private final BackupInspector inspector;
    private Operations operations;
    private Set<Object> inspected = Set.of();
    private Instant due = Instant.MIN;

    @Activate
    public InspectionController(@Reference ManagerStore store, @Reference BackupInspector inspector) {
        this.state = store::localView;
        this.inspector = inspector;
    }

    @Override
    public String name() {
        return "backup-status";
    }

    @Override
    public Set<Topic> topics() {
        return Set.of(Topic.SECRETS);
    }

    @Override
    public void start(Operations started) {
        operations = started;
        due = Instant.MIN;
    }

    @Override
    public Optional<Duration> reconcile(Swarm swarm) {
        Set<Object> changes = changes(swarm.localView());
        boolean outdated =
                !changes.equals(inspected) || !changes.isEmpty() && !swarm.now().isBefore(due);
        if (outdated && operations.start("inspect", MAX_AGE, this::inspect)) {
            inspected = changes;
            due = swarm.now().plus(MAX_AGE);
        }
        // A new target is a change of a secret.
        return changes.isEmpty() && inspected.isEmpty() ? Optional.empty() : Optional.of(POLL_INTERVAL);
    }

    /** Returns values that differ after each change to a target or its backups; empty without any target. */
    private Set<Object> changes(SwarmView plugin) {
        Set<Object> changes = new HashSet<>(new BackupTargets(state.get()).list());
        plugin.resources(BackupJob.RESULT)
                .forEach(result -> changes.add(result.value().runId()));
        changes.addAll(state.get().volumes().by(FORGET_RUNS).keys());
        return changes;
    }

    private void inspect(Swarm swarm) throws InterruptedException {
        Findings findings = inspector.inspect(state.get(), swarm.localView());
        if (!findings.equals(Findings.stored(swarm.localView()))) {
            swarm.update(tx -> tx.put(Findings.TYPE, Findings.NAME, findings));
        }
    }
}
