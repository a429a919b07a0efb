package org.skep.plugin.host;

import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Deactivate;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.propertytypes.SatisfyingConditionTarget;
import org.skep.api.node.Roles;
import org.skep.store.Store;

/** Runs the controllers of plug-ins while this node is the leader. */
@Component(service = {})
@SatisfyingConditionTarget("(osgi.condition.id=" + Roles.LEADER + ")")
public final class LeaderControllers {

    private final ExtensionHost host;
    private final Store store;

    @Activate
    public LeaderControllers(@Reference ExtensionHost host, @Reference Store store) {
        this.host = host;
        this.store = store;
    }

    @Activate
    void start() {
        host.startControllers(store);
    }

    @Deactivate
    void stop() {
        host.stopControllers();
    }
}
