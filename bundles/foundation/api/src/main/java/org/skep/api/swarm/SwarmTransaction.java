package org.skep.api.swarm;

import java.util.Map;
import java.util.Optional;
import org.osgi.annotation.versioning.ProviderType;

/**
 * Changes that are committed together or not at all. Reads of resources include the transaction's own changes. All
 * other reads return the state before the transaction. The leader validates the changes when it commits them.
 */
@ProviderType
public interface SwarmTransaction extends SwarmView {

    /**
     * Creates or replaces a resource. Writes nothing if the value is unchanged.
     *
     * @param name 1 to 255 characters, without control characters
     */
    <T extends Record> void put(ResourceType<T> type, String name, T value);

    /** Removes a resource, if the resource exists. */
    void delete(ResourceType<?> type, String name);

    /**
     * Sets a label of a service, as {@code service update} does. The revision names the plug-in.
     *
     * @param value empty to remove the label
     */
    void setLabel(String serviceId, String key, Optional<String> value);

    /**
     * Updates a service to another digest of its image, as {@code service update} does. A job uses the digest from its
     * next run. The revision names the plug-in.
     *
     * @param digest such as {@code sha256:...}
     */
    void setImageDigest(String serviceId, String digest);

    /**
     * Sets the replica count of a replicated service, without a revision.
     *
     * @param option while the service has this option, a deploy or a rollback keeps the count
     */
    void scale(String serviceId, long replicas, ServiceOption option);

    /**
     * Starts a run of an {@linkplain ServiceDefinition#onDemand on-demand job}. Earlier runs continue.
     *
     * @param trigger the cause of the run, for display, such as {@code schedule}
     * @return the number of the run
     */
    long startRun(String serviceId, String trigger);

    /**
     * Stops the tasks of a run. Does nothing if the run has ended.
     *
     * @param failed whether the run ends as {@code FAILED}, for example after a timeout, instead of {@code STOPPED}
     */
    void stopRun(String serviceId, long number, boolean failed, String reason);

    /** Lets an update continue past its current checkpoint, as far as this check is concerned. See {@link UpdateInfo}. */
    void passCheck(String serviceId, ServiceOption check);

    /**
     * Fails the update that is in progress, if the update has checks. The update's failure action applies.
     *
     * @param reason completes the sentence "The update failed because ..."
     */
    void failUpdate(String serviceId, String reason);

    /** Continues an update beyond its canaries, once all checks have passed again. Fails unless the canaries run. */
    void promote(String serviceId);

    /**
     * Adds an event of type {@code plugin} to {@code events} on every manager.
     *
     * @param action a lower-case word, such as {@code scale}
     * @param name the name of the object that the event concerns
     */
    void event(String action, String name, Map<String, String> attributes);
}
