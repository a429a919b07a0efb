package org.skep.migration;

import static org.skep.migration.EngineJson.labels;
import static org.skep.migration.EngineJson.text;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.skep.control.Control;
import org.skep.protocol.Task;
import org.skep.protocol.TaskState;
import org.skep.protocol.control.MigrationWrite;

/** Moves the services back to swarm mode, with the data that they wrote in Skep. */
record Rollback(MigrationContext context) {
    private static final String SKEP_NETWORK_LABEL = "org.skep.network";

    /** Runs all checks and prints their findings. Returns the changes that the rollback discards. */
    List<String> check() throws InterruptedException {
        context.requireSameSwarm();
        Findings findings = new Findings();
        RollbackPlanner planner = new RollbackPlanner(context, findings);
        planner.check();
        findings.report("roll back", context.session().err());
        return context.journal().phase().runsInSkep() ? planner.lostChanges() : List.of();
    }

    /** Starts or continues the rollback, and returns the downtime report. */
    List<String> run() throws InterruptedException {
        if (!context.journal().phase().isRollingBack()) {
            begin();
        }
        if (context.journal().phase() == MigrationPhase.REMOVING) {
            removeFromSkep();
        }
        context.progress("Starting the services in swarm mode");
        List<String> report = restore();
        context.journals().save(context.journal().withPlan(MigrationPlan.EMPTY).in(MigrationPhase.PREPARED));
        return report;
    }

    private List<String> restore() throws InterruptedException {
        SwarmModeRestorer restorer = new SwarmModeRestorer(context);
        restorer.restore();
        DowntimeTracker.Counter counter = service -> {
            restorer.parkIfMisplaced(service);
            // A failure ends the wait, because other services may depend on the parked service.
            return restorer.hasFailures() ? new DowntimeTracker.TaskCount(0, 0, "") : countTasks(service);
        };
        List<String> report = new DowntimeTracker(context, counter).await();
        // A task may have failed while the other services were starting.
        for (SwarmModeService service : context.plan().source().migratedServices()) {
            restorer.parkIfMisplaced(service);
        }
        restorer.requireNoFailures();
        return report;
    }

    private void begin() throws InterruptedException {
        // The cut-over may have been interrupted, or someone may have deployed to swarm mode since.
        new SwarmModeStopper(context).stopTasks();
        MigrationJournal next = context.journal().in(MigrationPhase.REMOVING);
        if (context.journal().phase().runsInSkep()) {
            context.journals()
                    .save(
                            next.withStopTime(context.now()),
                            MigrationWrite.newBuilder()
                                    .addAllRemoveServices(context.plan().serviceNames()));
        } else {
            // Skep has none of the objects yet.
            context.journals().save(next.in(MigrationPhase.RESTORING));
        }
    }

    private void removeFromSkep() throws InterruptedException {
        context.progress("Stopping the tasks of Skep");
        Control control = context.control();
        Poller poller = context.poller();
        NodeEngines engines = context.engines(context.plan());
        poller.await("stop the tasks of Skep", Poller.TASK_TIMEOUT, () -> remainingTasks(engines));
        Set<String> names = context.plan().source().migratedNetworkNames();
        poller.retry(
                "remove the networks of Skep",
                () -> control.networks().list().stream()
                        .filter(network -> names.contains(
                                network.getSpec().getAnnotations().getName()))
                        .toList()
                        .forEach(network -> control.networks().remove(network.getId())));
        poller.await(
                "remove the networks of Skep",
                Poller.TASK_TIMEOUT,
                () -> engines.remainingNetworks(network -> names.contains(text(network, "Name"))
                        && labels(network, "Labels").containsKey(SKEP_NETWORK_LABEL)));
        // The locations are final only now, because a move may have completed since the first check.
        Findings findings = new Findings();
        RollbackPlanner planner = new RollbackPlanner(context, findings);
        poller.await("roll back", Poller.TASK_TIMEOUT, planner::busyVolumes);
        MigrationPlan plan = context.plan().withHomes(planner.currentHomes());
        findings.requireNone("roll back");
        context.journals()
                .save(
                        context.journal().withPlan(plan).in(MigrationPhase.RESTORING),
                        MigrationWrite.newBuilder()
                                .addAllRemoveVolumes(planner.volumeNames())
                                .addAllRemoveVolumes(planner.hostPathIds()));
    }

    private List<String> remainingTasks(NodeEngines engines) {
        List<String> services = context.plan().serviceNames();
        List<String> remaining = new ArrayList<>();
        // This includes tasks on nodes that only Skep has, and tasks whose containers are about to start.
        for (Task task : context.control().tasks().list()) {
            int state = task.getStatus().getState().getNumber();
            String service = task.getServiceAnnotations().getName();
            if (services.contains(service) && state >= TaskState.ASSIGNED_VALUE && state <= TaskState.RUNNING_VALUE) {
                remaining.add("task " + task.getId() + " of service " + service + " has not stopped");
            }
        }
        engines.containers().stream()
                .filter(container -> container.isSkepTask() && services.contains(container.service()))
                .forEach(container -> remaining.add(container.describe() + " still runs"));
        return remaining;
    }

    private DowntimeTracker.TaskCount countTasks(SwarmModeService service) throws InterruptedException {
        List<SwarmModeTask> tasks = context.swarmMode().tasks(service.name());
        long expected = context.plan().source().expectedTasks(service);
        if (!service.isReplicated()) {
            expected = Math.min(
                    expected, context.engines(context.plan()).hostnames().size());
        }
        return new DowntimeTracker.TaskCount(
                tasks.stream().filter(SwarmModeTask::isRunning).count(),
                expected,
                tasks.stream()
                        .map(SwarmModeTask::error)
                        .filter(error -> !error.isEmpty())
                        .reduce((older, newer) -> newer)
                        .orElse(""));
    }
}
