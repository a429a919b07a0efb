package org.skep.control.server.endpoint;

import java.util.Optional;
import java.util.function.BooleanSupplier;
import org.skep.api.command.StackScope;
import org.skep.api.runtime.SwarmImageName;
import org.skep.control.HostAccessGuard;
import org.skep.control.access.Permission;
import org.skep.control.access.Principal;
import org.skep.control.server.ManagerStore;
import org.skep.control.server.authz.HostAccessPolicy;
import org.skep.control.server.authz.ImagePolicy;
import org.skep.protocol.Driver;
import org.skep.protocol.Task;

/**
 * Checks host access for one caller against this node's copy of the state. Each method only authorizes the operation
 * that it is named after.
 *
 * @param restricted whether the swarm restricts operators
 */
public record LocalHostAccessGuard(
        ManagerStore store, Optional<Principal> caller, StackScope scope, BooleanSupplier restricted)
        implements HostAccessGuard {

    @Override
    public void createVolume(String name, Driver driver) {
        restrictedCaller().ifPresent(user -> {
            HostAccessPolicy.checkVolume(user, name, driver);
            // Only a manager has the services.
            store.findStore().ifPresent(local -> new HostAccessPolicy(local.view()).checkVolumeUse(user, name));
        });
    }

    @Override
    public void createHostNetwork(String name) {
        restrictedCaller().ifPresent(user -> HostAccessPolicy.checkNetwork(user, name));
    }

    /**
     * A build counts as host access, because it can use the host's network and can replace the image of a privileged
     * service. The build of a limited user can do neither.
     */
    @Override
    public void buildImage(String name) {
        if (scope.isLimited()) {
            scope.require(name);
            return;
        }
        restrictedCaller()
                .ifPresent(user -> user.require(Permission.HOST_ACCESS, () -> "building the image of " + name));
    }

    @Override
    public void readImage(String image) {
        if (scope.isLimited()) {
            new ImagePolicy(store.localView(), scope).checkRead(image);
        }
    }

    @Override
    public void storeImage(SwarmImageName image) {
        if (scope.isLimited()) {
            new ImagePolicy(store.localView(), scope).checkStore(image);
        }
    }

    @Override
    public void modifyTask(Task task) {
        caller.ifPresent(user -> new HostAccessPolicy(store.localView(), scope).checkTask(user, task));
    }

    @Override
    public void readFiles(Task task) {
        restrictedCaller().ifPresent(user -> new HostAccessPolicy(store.localView(), scope).checkTask(user, task));
    }

    private Optional<Principal> restrictedCaller() {
        return caller.filter(user -> !user.has(Permission.HOST_ACCESS) && restricted.getAsBoolean());
    }
}
