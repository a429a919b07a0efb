package org.skep.backups.job;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.skep.api.SkepException;
import org.skep.api.swarm.Swarm;
import org.skep.api.swarm.SwarmView;
import org.skep.backups.state.BackupJob;
import org.skep.backups.state.SavedState;

/** Reports the progress of a run, and collects its problems, so that one failed volume does not end the run. */
final class RunContext {

    private static final int MAX_MESSAGES = 50;

    interface Part {
        void run() throws IOException, InterruptedException;
    }

    private final Swarm swarm;
    private final BackupJob.Run run;
    private final List<String> problems = new ArrayList<>();
    private final List<String> warnings = new ArrayList<>();
    private boolean stoppedTasks;

    RunContext(Swarm swarm, BackupJob.Run run) {
        this.swarm = swarm;
        this.run = run;
    }

    Swarm swarm() {
        return swarm;
    }

    BackupJob.Run run() {
        return run;
    }

    String targetName() {
        return run.job().target();
    }

    void showStep(String step) throws InterruptedException {
        show(run.at(step, false));
    }

    void showWaiting(String step) throws InterruptedException {
        show(run.at(step, true));
    }

    private void show(BackupJob.Run progress) throws InterruptedException {
        if (!swarm.localView().get(BackupJob.RUN, run.job().key()).equals(Optional.of(progress))) {
            swarm.update(tx -> {
                if (isCurrent(tx)) {
                    tx.put(BackupJob.RUN, run.job().key(), progress);
                }
            });
        }
    }

    /** Returns false if the run has ended, or the job's next run has replaced it. */
    boolean isCurrent(SwarmView view) {
        return view.get(BackupJob.RUN, run.job().key())
                .filter(stored -> stored.id().equals(run.id()))
                .isPresent();
    }

    /** Runs a part of the work, and records its failure. */
    void attempt(String subject, Part part) throws IOException, InterruptedException {
        try {
            part.run();
        } catch (SkepException e) {
            fail(subject + ": " + e.line());
        }
    }

    void fail(String problem) {
        problems.add(problem);
    }

    boolean hasFailed() {
        return !problems.isEmpty();
    }

    void recordStoppedTasks() {
        stoppedTasks = true;
    }

    /** Repeating a backup that has stopped tasks would be another outage. */
    boolean needsRetry() {
        return hasFailed() && !stoppedTasks;
    }

    /** Returns whether an earlier attempt for the same due time has saved an incomplete backup. */
    boolean repeatsSavedBackup() {
        SwarmView view = swarm.localView();
        return attempts(view)
                .filter(attempts -> attempts.failed() > 0)
                .flatMap(attempts -> view.get(SavedState.TYPE, targetName())
                        .filter(saved -> !saved.time().isBefore(attempts.since())))
                .isPresent();
    }

    /** Returns empty unless this run is a scheduled backup. */
    Optional<BackupJob.Attempts> attempts(SwarmView view) {
        return view.get(BackupJob.ATTEMPTS, run.job().key())
                .filter(attempts -> attempts.runId().equals(run.id()));
    }

    void warn(String warning) {
        warnings.add(warning);
    }

    BackupJob.Result result(String summary) {
        return new BackupJob.Result(run.job(), run.id(), swarm.now(), summary, limited(problems), limited(warnings));
    }

    private static List<String> limited(List<String> messages) {
        return messages.size() <= MAX_MESSAGES
                ? messages
                : Stream.concat(
                                messages.stream().limit(MAX_MESSAGES),
                                Stream.of(messages.size() - MAX_MESSAGES + " more"))
                        .toList();
    }
}
