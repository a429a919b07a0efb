package org.skep.control.server.endpoint;

import com.google.protobuf.Message;
import java.util.function.BooleanSupplier;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ReferenceCardinality;
import org.osgi.service.component.annotations.ReferencePolicy;
import org.skep.api.ErrorCodes;
import org.skep.api.SkepException;
import org.skep.control.Control.Copy;
import org.skep.control.Events;
import org.skep.control.HostAccessGuard;
import org.skep.control.LocalTasks;
import org.skep.control.access.Principal;
import org.skep.control.server.FeatureLevelCheck;
import org.skep.control.server.LocalEvents;
import org.skep.control.server.ManagerStore;
import org.skep.control.server.MethodDispatcher;
import org.skep.control.server.authz.HostAccessPolicy;
import org.skep.control.server.cluster.ImageOperations;
import org.skep.control.server.cluster.PluginOperations;
import org.skep.control.server.cluster.UpgradeOperations;
import org.skep.control.server.exec.TaskAccessOperations;
import org.skep.control.server.service.ServiceWatches;
import org.skep.control.support.DynamicReference;
import org.skep.protocol.FeatureLevel;
import org.skep.protocol.Task;
import org.skep.store.Store;

/** The parts of this manager that the gRPC service and the client of the Control API use. */
@Component(service = LocalControl.class)
public final class LocalControl {

    private final MethodDispatcher methods;
    private final ServiceWatches changes;
    private final PluginOperations plugins;
    private final UpgradeOperations upgrades;
    private final ImageOperations images;
    private final TaskAccessOperations taskAccess;
    private final DynamicReference<LocalEvents> events = new DynamicReference<>(() -> {});
    private final ManagerStore store;

    @Activate
    public LocalControl(
            @Reference MethodDispatcher methods,
            @Reference ServiceWatches changes,
            @Reference PluginOperations plugins,
            @Reference UpgradeOperations upgrades,
            @Reference ImageOperations images,
            @Reference TaskAccessOperations taskAccess,
            @Reference ManagerStore store) {
        this.methods = methods;
        this.changes = changes;
        this.plugins = plugins;
        this.upgrades = upgrades;
        this.images = images;
        this.taskAccess = taskAccess;
        this.store = store;
    }

    @Reference(cardinality = ReferenceCardinality.OPTIONAL, policy = ReferencePolicy.DYNAMIC)
    public void bindEvents(LocalEvents service) {
        events.bind(service);
    }

    void unbindEvents(LocalEvents service) {
        events.unbind(service);
    }

    MethodDispatcher methods() {
        return methods;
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

    public Events events() {
        return events.get()
                .orElseThrow(() -> SkepException.state(
                        ErrorCodes.BUNDLE_STOPPED,
                        "cannot read events: the bundle org.skep.events is stopped on this manager",
                        "run \"bundle start org.skep.events\""));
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

    public void awaitIndex(long index) throws InterruptedException {
        store.awaitIndex(index);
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
