package org.skep.api.swarm;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.osgi.annotation.versioning.ProviderType;
import org.skep.api.command.StackScope;

/** An immutable snapshot of the swarm, with the resources and settings of one plug-in. */
@ProviderType
public interface SwarmView {

    /** Returns the ID of the swarm. */
    String id();

    /**
     * Returns the stacks of the user whose command reads the view. The view omits the services, tasks, secrets and
     * volumes of other stacks, but has all resources of the plug-in. The views of controllers and watches are not
     * limited.
     */
    StackScope scope();

    /** Returns all services, sorted by name. */
    List<ServiceInfo> services();

    /** Returns the services of one stack, sorted by name. */
    default List<ServiceInfo> services(String stack) {
        return services().stream()
                .filter(service -> service.definition().stack().equals(Optional.of(stack)))
                .toList();
    }

    /**
     * Finds services by key. The keys cannot depend on {@link ServiceInfo#phase}, {@link ServiceInfo#reason} or {@link
     * ServiceInfo#revisions}, which change without the service.
     */
    Indexed<ServiceInfo> servicesBy(Index<ServiceInfo> index);

    /** Finds a service by its full ID or its name. */
    Optional<ServiceInfo> service(String idOrName);

    /** Returns the tasks of a service, including the ended tasks that the swarm still stores. */
    List<TaskInfo> tasks(String serviceId);

    /** Returns all nodes, sorted by host name. */
    List<NodeInfo> nodes();

    Optional<NodeInfo> node(String id);

    /** Returns the releases of all stacks, newest first within each stack. */
    List<ReleaseInfo> releases();

    /** Returns the releases of one stack, newest first. */
    default List<ReleaseInfo> releases(String stack) {
        return releases().stream()
                .filter(release -> release.stack().equals(stack))
                .toList();
    }

    /**
     * Returns the earlier definitions of the services that unsuccessful releases have changed or removed. A rollback of
     * the stack restores these definitions.
     */
    List<ServiceDefinition> replacedDefinitions();

    ManagerHealth managers();

    /** A change of the mode calls all controllers and watches. */
    RestoreMode restoreMode();

    /**
     * Fails, and names {@code plugin enable}, if the swarm has disabled a plug-in. Call this method before you store an
     * object that {@link PluginUsage} would report for another plug-in.
     *
     * @param bundle the symbolic name of the plug-in
     * @param failure the start of the error message, such as "cannot use a webhook"
     */
    void requireEnabled(String bundle, String failure);

    /** Returns why the drain of a node cannot move a volume, by the volume's name; empty if no move has failed. */
    Map<String, String> drainFailures(String nodeId);

    /** Returns why the drain of a node cannot replace a task, by the task's name; empty if no replacement has failed. */
    default Map<String, String> blockedTasks(String nodeId) {
        return Map.of();
    }

    /** Returns the status of each volume that has a backup policy or a recorded backup run. */
    List<BackupInfo> backups();

    /** Like {@link #backups}, for the volume with this name. */
    Optional<BackupInfo> backup(String volume);

    /**
     * Returns the newest version of a user's secret as UTF-8 text, without expanding templates. In a transaction, a
     * later change of the secret causes no conflict.
     */
    Optional<SecretValue> secret(String name);

    /** Returns the plug-in's resources of one type, sorted by name. */
    <T extends Record> List<Resource<T>> resources(ResourceType<T> type);

    /** Finds the values of resources by key. In a transaction, returns the state before the transaction. */
    <T extends Record> Indexed<T> resourcesBy(ResourceType<T> type, Index<T> index);

    <T extends Record> Optional<Resource<T>> resource(ResourceType<T> type, String name);

    /** Returns the value of a resource. */
    default <T extends Record> Optional<T> get(ResourceType<T> type, String name) {
        return resource(type, name).map(Resource::value);
    }

    /** Returns the value that {@code plugin set} stored, or the setting's default. */
    String setting(Setting setting);

    /** Compares this view with an earlier view, at a cost that depends on the number of changes. */
    SwarmChanges changesSince(Optional<SwarmChanges.Position> earlier);
}
