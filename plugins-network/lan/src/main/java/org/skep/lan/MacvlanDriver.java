package org.skep.lan;

import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.skep.api.network.EngineNetworks;
import org.skep.api.network.NetworkDriver;

/** The macvlan driver: each task has its own MAC address. */
@Component(
        service = NetworkDriver.class,
        property = {"skep.driver=macvlan", NetworkDriver.ISOLATED + "=false"})
public final class MacvlanDriver extends LanDriver {

    @Activate
    public MacvlanDriver(@Reference EngineNetworks engine) {
        super("macvlan", engine);
    }
}
