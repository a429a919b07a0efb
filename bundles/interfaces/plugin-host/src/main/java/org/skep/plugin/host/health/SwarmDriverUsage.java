package org.skep.plugin.host.health;

import java.util.List;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.skep.control.server.ManagerStore;
import org.skep.daemon.DriverUsageSource;
import org.skep.daemon.SwarmBundles.Drivers;
import org.skep.rules.DriverUsage;
import org.skep.store.Store;

/** On a manager, reports all services that use a driver, including services without tasks. */
@Component
public final class SwarmDriverUsage implements DriverUsageSource {

    private final ManagerStore store;

    @Activate
    public SwarmDriverUsage(@Reference ManagerStore store) {
        this.store = store;
    }

    @Override
    public List<String> services(Drivers drivers) {
        return store.findStore()
                .map(Store::view)
                .map(view -> new DriverUsage(
                                view.services().all(),
                                view.volumes().all(),
                                view.networks().all())
                        .users(drivers.volume(), drivers.network()))
                .orElse(List.of());
    }
}
