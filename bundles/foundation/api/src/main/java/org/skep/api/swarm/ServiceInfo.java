package org.skep.api.swarm;

import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.osgi.annotation.versioning.ProviderType;

/** A service and its status. */
@ProviderType
public interface ServiceInfo {

    /** The services that have a {@link #checkedUpdate}. */
    Index<ServiceInfo> CHECKED_UPDATES =
            Index.matching(service -> service.checkedUpdate().isPresent());

    /** The progress of a service toward its specification. */
    enum Phase {
        CONVERGED,
        IN_PROGRESS,
        /** The service is unlikely to converge without intervention. */
        STUCK
    }

    /** The state of the last update. */
    enum UpdateState {
        /** No update is in progress, and the last update, if any, has completed or was rolled back by a user. */
        NONE,
        /** An update or a rollback is in progress. */
        UPDATING,
        /** An update or a rollback is paused. */
        PAUSED,
        /** The update failed, and Skep has rolled the update back. */
        ROLLED_BACK
    }

    String id();

    ServiceDefinition definition();

    /**
     * Returns the previous revision's definition while the service waits for the promotion of canaries, or for pre-start
     * steps, including the steps of a dependency. Otherwise returns {@link #definition}.
     */
    default ServiceDefinition effectiveDefinition() {
        return definition();
    }

    /** Returns the definitions that replicas may run, oldest first: two during an update, and otherwise one. */
    default List<ServiceDefinition> servingDefinitions() {
        return List.of(effectiveDefinition());
    }

    default String name() {
        return definition().name();
    }

    Instant createdAt();

    long revision();

    /** Computes the phase from the service's tasks. */
    Phase phase();

    /** Returns why the service has not converged; empty if the service has converged. */
    String reason();

    UpdateState updateState();

    String updateMessage();

    /** Returns the update that is in progress or paused, if the update has canaries or checks. */
    default Optional<UpdateInfo> checkedUpdate() {
        return Optional.empty();
    }

    /** Returns why a check failed the last update; empty if no check failed. */
    default String updateFailure() {
        return "";
    }

    /** Returns the active and recent runs of an on-demand job, newest first. */
    List<RunInfo> runs();

    /** Returns the revisions that the swarm still stores, newest first. */
    default List<RevisionInfo> revisions() {
        return List.of();
    }
}
