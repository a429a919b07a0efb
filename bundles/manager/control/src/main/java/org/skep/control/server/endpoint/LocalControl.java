package org.skep.control.server.endpoint;

import com.google.protobuf.Message;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ReferenceCardinality;
import org.osgi.service.component.annotations.ReferencePolicy;
import org.skep.api.ErrorCodes;
import org.skep.api.SkepException;
import org.skep.api.command.StackScope;
import org.skep.api.network.StandaloneNetworks;
import org.skep.control.Control.Copy;
import org.skep.control.Events;
import org.skep.control.HostAccessGuard;
import org.skep.control.Images;
import org.skep.control.LocalTasks;
import org.skep.control.Stacks;
import org.skep.control.access.Principal;
import org.skep.control.access.UserRules;
import org.skep.control.server.FeatureLevelCheck;
import org.skep.control.server.LocalEvents;
import org.skep.control.server.ManagerStore;
import org.skep.control.server.MethodDispatcher;
import org.skep.control.server.authz.HostAccessPolicy;
import org.skep.control.server.authz.StackView;
import org.skep.control.server.cluster.ImageOperations;
import org.skep.control.server.cluster.PluginOperations;
import org.skep.control.server.cluster.UpgradeOperations;
import org.skep.control.server.exec.TaskAccessOperations;
import org.skep.control.server.service.ServiceWatches;
import org.skep.control.support.DynamicReference;
import org.skep.protocol.Names;
import org.skep.store.Store;
import org.skep.store.View;
import org.skep.store.inventory.Inventory;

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

    @Reference(cardinality = ReferenceCardinality.OPTIONAL, policy = ReferencePolicy.DYNAMIC)
    private volatile StandaloneNetworks standaloneNetworks;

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

    public Images images(StackScope scope) {
        return scope.isLimited() ? new LimitedImages(images, store, scope) : images;
    }

    /** Returns a user's stacks, according to this manager's copy of the state. */
    public StackScope scopeOf(String user) {
        return store.findStore()
                .flatMap(present -> present.view().cluster())
                .map(cluster -> UserRules.scope(cluster.getAccess(), user))
                .orElse(StackScope.ALL);
    }

    /** Whether a user with this scope may see the event. */
    public boolean isVisible(Events.Event event, StackScope scope) {
        if (scope.includes(event.stack())) {
            return true;
        }
        View visible = StackView.of(store.localView(), scope);
        return switch (event.type()) {
            case "node" -> true;
            // A later version has no labels, and its event has the ID of the first version.
            case "secret" -> visible.secrets().get(event.id()).isPresent();
            case "config" -> visible.configs().get(event.id()).isPresent();
            case "plugin" ->
                visible.services().all().stream()
                        .flatMap(service -> Stream.of(
                                Names.of(service),
                                Stacks.nameOf(service.getSpec().getAnnotations())))
                        .anyMatch(name -> name.equals(event.attributes().get("name")));
            default -> false;
        };
    }

    public Events events() {
        return events.get()
                .orElseThrow(() -> SkepException.state(
                        ErrorCodes.BUNDLE_STOPPED,
                        "cannot read events: the plugin events is disabled, or is stopped on this manager",
                        "run \"plugin enable events\" or \"bundle start org.skep.events\""));
    }

    /** Rejects a request that uses a feature that some manager does not support. */
    public void checkFeatureLevel(Message request) {
        store.findStore().ifPresent(present -> new FeatureLevelCheck(present.view()).check(request));
    }

    /**
     * Returns the host access checks for a user, or for the daemon if the caller is empty.
     *
     * @param localSetting reports whether operators are restricted; used on a node without a store, such as a worker
     */
    public HostAccessGuard hostAccess(Optional<Principal> caller, BooleanSupplier localSetting, StackScope scope) {
        return new LocalHostAccessGuard(
                store,
                caller,
                scope,
                () -> scope.isLimited()
                        || store.findStore()
                                .map(Store::view)
                                .filter(view -> view.cluster().isPresent())
                                .map(view -> new HostAccessPolicy(view).restrictsOperators())
                                .orElseGet(localSetting::getAsBoolean));
    }

    public void awaitIndex(long index) throws InterruptedException {
        store.awaitIndex(index);
    }

    public LocalTasks localTasks(StackScope scope) {
        return new StoredTasks(StackView.of(store.localView(), scope).tasks());
    }

    /** Returns the equal object from this manager's store. */
    public Optional<Message> findStored(Message message) {
        return store.findStore().flatMap(present -> Inventory.findEqual(present.view(), message));
    }

    /** Returns the index and digest of this manager's copy of the state. */
    public Copy copy() {
        Store.Fingerprint fingerprint = store.awaitStore().fingerprint();
        return new Copy(fingerprint.index(), fingerprint.digest());
    }

    public Optional<StandaloneNetworks> standaloneNetworks() {
        return Optional.ofNullable(standaloneNetworks);
    }
}
