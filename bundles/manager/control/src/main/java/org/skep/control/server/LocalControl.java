package org.skep.control.server;

import com.google.protobuf.Message;
import java.time.Clock;
import java.util.function.BooleanSupplier;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.skep.control.Control.Copy;
import org.skep.control.HostAccessGuard;
import org.skep.control.LocalTasks;
import org.skep.control.access.Principal;
import org.skep.control.server.authz.HostAccessPolicy;
import org.skep.control.server.authz.LocalHostAccessGuard;
import org.skep.control.server.authz.OlderLeaderCheck;
import org.skep.control.server.authz.UserOperations;
import org.skep.control.server.cluster.BackupOperations;
import org.skep.control.server.cluster.ClusterOperations;
import org.skep.control.server.cluster.ImageOperations;
import org.skep.control.server.cluster.PluginOperations;
import org.skep.control.server.cluster.RegistryOperations;
import org.skep.control.server.cluster.UpgradeOperations;
import org.skep.control.server.content.ConfigOperations;
import org.skep.control.server.content.SecretOperations;
import org.skep.control.server.event.EventRecorder;
import org.skep.control.server.exec.TaskAccessOperations;
import org.skep.control.server.extension.ExtensionOperations;
import org.skep.control.server.log.LogOperations;
import org.skep.control.server.network.NetworkOperations;
import org.skep.control.server.node.NodeOperations;
import org.skep.control.server.service.RebalanceOperations;
import org.skep.control.server.service.ServiceOperations;
import org.skep.control.server.service.ServiceWatches;
import org.skep.control.server.service.TaskOperations;
import org.skep.control.server.stack.MigrationOperations;
import org.skep.control.server.stack.StackOperations;
import org.skep.control.server.volume.VolumeOperations;
import org.skep.control.server.volume.backup.BackupTargetOperations;
import org.skep.control.server.volume.backup.VolumeBackupOperations;
import org.skep.protocol.FeatureLevel;
import org.skep.protocol.Task;
import org.skep.store.Store;

/**
 * Groups all Control API operations of this manager. Operations that need the leader fail with {@code NO_LEADER} on a
 * follower.
 */
@Component(service = LocalControl.class)
public final class LocalControl {

    private final ServiceOperations services;
    private final StackOperations stacks;
    private final ServiceWatches changes;
    private final TaskOperations tasks;
    private final NodeOperations nodes;
    private final NetworkOperations networks;
    private final VolumeOperations volumes;
    private final ConfigOperations configs;
    private final SecretOperations secrets;
    private final PluginOperations plugins;
    private final UpgradeOperations upgrades;
    private final RegistryOperations registries;
    private final ImageOperations images;
    private final LogOperations logs;
    private final TaskAccessOperations taskAccess;
    private final ClusterOperations clusters;
    private final RebalanceOperations rebalancing;
    private final EventRecorder events;
    private final BackupOperations backups;
    private final ExtensionOperations extensions;
    private final ManagerStore store;

    @Activate
    public LocalControl(
            @Reference ServiceOperations services,
            @Reference StackOperations stacks,
            @Reference ServiceWatches changes,
            @Reference TaskOperations tasks,
            @Reference NodeOperations nodes,
            @Reference NetworkOperations networks,
            @Reference VolumeOperations volumes,
            @Reference ConfigOperations configs,
            @Reference SecretOperations secrets,
            @Reference PluginOperations plugins,
            @Reference UpgradeOperations upgrades,
            @Reference RegistryOperations registries,
            @Reference ImageOperations images,
            @Reference LogOperations logs,
            @Reference TaskAccessOperations taskAccess,
            @Reference ClusterOperations clusters,
            @Reference RebalanceOperations rebalancing,
            @Reference EventRecorder events,
            @Reference BackupOperations backups,
            @Reference ExtensionOperations extensions,
            @Reference ManagerStore store) {
        this.services = services;
        this.stacks = stacks;
        this.changes = changes;
        this.tasks = tasks;
        this.nodes = nodes;
        this.networks = networks;
        this.volumes = volumes;
        this.configs = configs;
        this.secrets = secrets;
        this.plugins = plugins;
        this.upgrades = upgrades;
        this.registries = registries;
        this.images = images;
        this.logs = logs;
        this.taskAccess = taskAccess;
        this.clusters = clusters;
        this.rebalancing = rebalancing;
        this.events = events;
        this.backups = backups;
        this.extensions = extensions;
        this.store = store;
    }

    void register(MethodBindings api) {
        services.register(api);
        stacks.register(api);
        new MigrationOperations(store, taskAccess, stacks).register(api);
        tasks.register(api);
        nodes.register(api);
        networks.register(api);
        volumes.register(api);
        configs.register(api);
        secrets.register(api);
        plugins.register(api);
        upgrades.register(api);
        registries.register(api);
        taskAccess.register(api);
        clusters.register(api);
        rebalancing.register(api);
        events.register(api);
        backups.register(api);
        extensions.register(api);
        new BackupTargetOperations(store).register(api);
        new VolumeBackupOperations(store, taskAccess, Clock.systemUTC()).register(api);
        new UserOperations(store, taskAccess, Clock.systemUTC()).register(api);
    }

    LogOperations logs() {
        return logs;
    }

    TaskAccessOperations taskAccess() {
        return taskAccess;
    }

    public ServiceWatches changes() {
        return changes;
    }

    public PluginOperations plugins() {
        return plugins;
    }

    public UpgradeOperations upgrades() {
        return upgrades;
    }

    public ImageOperations images() {
        return images;
    }

    public EventRecorder events() {
        return events;
    }

    /** Rejects a request that uses a feature that some manager does not support. */
    public void checkFeatureLevel(Message request) {
        store.findStore().ifPresent(present -> new FeatureLevelCheck(present.view()).check(request));
    }

    /** Whether the leader may run an older version that has no controllers and settings of plug-ins. */
    public boolean predatesExtensions() {
        return store.findStore()
                .flatMap(present -> present.view().cluster())
                .filter(cluster -> cluster.getFeatureLevel() < FeatureLevel.EXTENSIONS)
                .isPresent();
    }

    /** Authorizes a request on this manager if the leader may run an older version that does not authorize requests. */
    public void authorizeForOlderLeader(Principal caller, Message request) {
        store.findStore().ifPresent(present -> new OlderLeaderCheck(present.view(), caller).check(request));
    }

    /**
     * Returns the host access checks for the current principal.
     *
     * @param localSetting reports whether operators are restricted; used on a node without a store, such as a worker
     */
    public HostAccessGuard hostAccess(BooleanSupplier localSetting) {
        return new LocalHostAccessGuard(store, Principal.current(), () -> store.findStore()
                .map(Store::view)
                .filter(view -> view.cluster().isPresent())
                .map(view -> new HostAccessPolicy(view).restrictsOperators())
                .orElseGet(localSetting::getAsBoolean));
    }

    public LocalTasks localTasks() {
        return new StoredTasks(store.localView().tasks());
    }

    /** Returns the equal task from this manager's store if there is one, and otherwise the given task. */
    public Task preferStored(Task task) {
        return store.findStore()
                .flatMap(present -> present.view().tasks().get(task.getId()))
                .filter(task::equals)
                .orElse(task);
    }

    /** Returns the index and digest of this manager's copy of the state. */
    public Copy copy() {
        Store.Fingerprint fingerprint = store.awaitStore().fingerprint();
        return new Copy(fingerprint.index(), fingerprint.digest());
    }
}
