package org.skep.migration;

import java.util.List;
import java.util.Map;
import org.skep.api.SkepException;
import org.skep.protocol.control.MigrationWrite;

/** Moves the services from swarm mode to Skep. Only one side runs at a time, so a volume never has two writers. */
record CutOver(MigrationContext context, int port) {

    /** Runs all checks and prints their findings. Changes nothing. */
    MigrationPlan check() throws InterruptedException {
        Findings findings = new Findings();
        MigrationPlanner planner =
                new MigrationPlanner(context, SwarmModeState.read(context.swarmMode()), port, findings);
        MigrationPlan plan = planner.plan();
        planner.checkImages(plan);
        findings.report("migrate", context.session().err());
        return plan;
    }

    /** Runs all checks, and copies the secrets and configs. Stops nothing. */
    MigrationPlan prepare() throws InterruptedException {
        if (context.journal().phase() == MigrationPhase.PAUSING) {
            context.requireSameSwarm();
            resumeNodes();
        }
        MigrationPlan plan = check();
        if (context.journal().phase() == MigrationPhase.FINISHED) {
            // The engines have formed a new Docker swarm since the last migration.
            context.journals().save(MigrationJournal.EMPTY);
        }
        context.progress("Copying secrets and configs");
        new ContentCopier(context, plan.source()).copyAll();
        return plan;
    }

    /** Pauses swarm mode, and records its state, which cannot move while the nodes are paused. */
    void begin(MigrationPlan prepared) throws InterruptedException {
        // The user may have taken a long time to confirm.
        SwarmModeState before = SwarmModeState.read(context.swarmMode());
        context.journals()
                .save(context.journal()
                        .withPlan(new MigrationPlan(before, prepared.skepNodeIds(), Map.of(), prepared.objects()))
                        .in(MigrationPhase.PAUSING));
        context.progress("Pausing the nodes of swarm mode");
        MigrationPlan plan;
        try {
            context.pauseNodes();
            plan = replan(before, prepared);
        } catch (SkepException e) {
            resumeNodes();
            throw e;
        }
        context.journals()
                .save(context.journal()
                        .withPlan(plan)
                        .withStopTime(context.now())
                        .in(MigrationPhase.STOPPING));
    }

    private MigrationPlan replan(SwarmModeState before, MigrationPlan prepared) throws InterruptedException {
        Findings findings = new Findings();
        SwarmModeState source = SwarmModeState.read(context.swarmMode()).withAvailabilityOf(before);
        MigrationPlan plan = new MigrationPlanner(context, source, port, findings).plan();
        if (!source.contentIds().equals(prepared.source().contentIds())) {
            findings.refuse("the secrets or configs of swarm mode changed after they were copied");
        }
        if (source.nodes().stream().anyMatch(node -> before.node(node.id()).isEmpty())) {
            findings.refuse("a node joined swarm mode while the other nodes were being paused");
        }
        // The warnings were printed before.
        if (findings.hasRefusals()) {
            findings.report("migrate", context.session().err());
        }
        return plan;
    }

    /** Undoes the phase {@code PAUSING}. */
    void resumeNodes() throws InterruptedException {
        context.restoreAvailability();
        context.journals().save(context.journal().withPlan(MigrationPlan.EMPTY).in(MigrationPhase.PREPARED));
    }

    /** Continues from the phase {@code STOPPING} or {@code STARTING}, and returns the downtime report. */
    List<String> complete() throws InterruptedException {
        if (context.journal().phase() == MigrationPhase.STOPPING) {
            context.requireSameSwarm();
            SwarmModeStopper stopper = new SwarmModeStopper(context);
            context.progress("Stopping the tasks of swarm mode");
            stopper.stopTasks();
            stopper.removeNetworks();
            context.journals()
                    .save(
                            context.journal().in(MigrationPhase.STARTING),
                            MigrationWrite.newBuilder().setCreate(context.plan().objects()));
        }
        context.progress("Starting the services in Skep");
        List<String> report = new DowntimeTracker(context, new SkepTaskCounter(context)).await();
        context.journals().save(context.journal().in(MigrationPhase.MIGRATED));
        return report;
    }
}
