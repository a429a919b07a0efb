package org.skep.plugin.host;

import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Collectors;
import org.skep.api.swarm.RevisionInfo;
import org.skep.api.swarm.RunInfo;
import org.skep.api.swarm.ServiceDefinition;
import org.skep.api.swarm.ServiceInfo;
import org.skep.api.swarm.UpdateInfo;
import org.skep.control.server.service.SpecDefinition;
import org.skep.control.status.Phase;
import org.skep.control.status.ServiceState;
import org.skep.protocol.JobRun;
import org.skep.protocol.Service;
import org.skep.protocol.ServiceDefaults;
import org.skep.protocol.Times;
import org.skep.protocol.UpdateChecks;
import org.skep.protocol.UpdateConfig;
import org.skep.protocol.UpdateStatus;
import org.skep.protocol.UpdateStatus.UpdateState;
import org.skep.rules.CheckedUpdates;
import org.skep.rules.Revisions;
import org.skep.rules.SpecsInUse;
import org.skep.store.View;

/** Presents a service to plug-ins. */
record StoredServiceInfo(Service service, View view, Instant now) implements ServiceInfo {

    /** Returns the service for an index, whose keys must not depend on other objects. */
    static ServiceInfo withoutState(Service service) {
        return new StoredServiceInfo(service, null, null);
    }

    private View state() {
        return Objects.requireNonNull(view, "the keys of an index cannot depend on a service's tasks or revisions");
    }

    @Override
    public String id() {
        return service.getId();
    }

    @Override
    public ServiceDefinition definition() {
        return new SpecDefinition(service.getSpec());
    }

    @Override
    public List<ServiceDefinition> servingDefinitions() {
        return SpecsInUse.serving(service)
                .<ServiceDefinition>map(SpecDefinition::new)
                .toList();
    }

    @Override
    public ServiceDefinition effectiveDefinition() {
        return new SpecDefinition(SpecsInUse.effective(service));
    }

    @Override
    public Instant createdAt() {
        return Times.instant(service.getMeta().getCreatedAt());
    }

    @Override
    public long revision() {
        return service.getRevision();
    }

    @Override
    public List<RevisionInfo> revisions() {
        return Revisions.of(state(), id()).stream()
                .map(revision -> new RevisionInfo(
                        revision.getNumber(),
                        Times.instant(revision.getMeta().getCreatedAt()),
                        revision.getBy().getUser(),
                        revision.getSpec().getTask().getContainer().getImage().replaceFirst("@.*", ""),
                        revision.getRollbackTo() != 0))
                .toList();
    }

    @Override
    public Phase phase() {
        return switch (serviceState().phase()) {
            case CONVERGED -> Phase.CONVERGED;
            case UNDER_WAY -> Phase.IN_PROGRESS;
            case STUCK -> Phase.STUCK;
        };
    }

    @Override
    public String reason() {
        return serviceState().reason();
    }

    private ServiceState serviceState() {
        return ServiceState.of(service, state().tasks().ofService(id()), view.nodes()::get, now);
    }

    @Override
    public UpdateState updateState() {
        return switch (service.getUpdateStatus().getState()) {
            case UPDATING, ROLLBACK_STARTED -> UpdateState.UPDATING;
            case PAUSED, ROLLBACK_PAUSED -> UpdateState.PAUSED;
            // Only an automatic rollback clears the previous specification.
            case ROLLBACK_COMPLETED -> service.hasPreviousSpec() ? UpdateState.NONE : UpdateState.ROLLED_BACK;
            default -> UpdateState.NONE;
        };
    }

    @Override
    public String updateMessage() {
        return service.getUpdateStatus().getMessage();
    }

    @Override
    public Optional<UpdateInfo> checkedUpdate() {
        UpdateStatus status = service.getUpdateStatus();
        if (!status.hasChecks()) {
            return Optional.empty();
        }
        UpdateChecks checks = status.getChecks();
        UpdateConfig config = service.getSpec().getUpdate();
        return Optional.of(new UpdateInfo(
                Times.instant(status.getStartedAt()),
                UpdateInfo.Stage.valueOf(checks.getStage().name()),
                checks.getPromoted(),
                Times.duration((config.hasMonitor() ? config : ServiceDefaults.UPDATE).getMonitor()),
                Optional.of(Times.instant(checks.getCheckpoint().getReachedAt()))
                        .filter(time -> checks.hasCheckpoint()),
                checks.getCheckpoint().getPendingList().stream()
                        .map(name -> "update." + name)
                        .collect(Collectors.toSet()),
                !CheckedUpdates.isInProgress(service) || !status.getFailure().isEmpty()));
    }

    @Override
    public String updateFailure() {
        return service.getUpdateStatus().getFailure();
    }

    @Override
    public List<RunInfo> runs() {
        return service.getJobStatus().getRunsList().stream()
                .map(StoredServiceInfo::toRunInfo)
                .toList();
    }

    private static RunInfo toRunInfo(JobRun run) {
        RunInfo.State state = switch (run.getState()) {
            case RUNNING -> RunInfo.State.RUNNING;
            case SUCCEEDED -> RunInfo.State.SUCCEEDED;
            case FAILED -> RunInfo.State.FAILED;
            case STOPPED, UNRECOGNIZED -> RunInfo.State.STOPPED;
        };
        return new RunInfo(
                run.getNumber(),
                run.getTrigger(),
                state,
                Times.instant(run.getStartedAt()),
                run.hasFinishedAt() ? Optional.of(Times.instant(run.getFinishedAt())) : Optional.empty(),
                run.getReason());
    }

    @Override
    public String toString() {
        return "service " + name();
    }
}
