package org.skep.lan;

import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.skep.api.network.EngineNetworks;
import org.skep.api.network.NetworkDriver;

/** The ipvlan driver: the tasks share the MAC address of the parent interface. */
@Component(
        service = NetworkDriver.class,
        property = {"skep.driver=ipvlan", NetworkDriver.ISOLATED + "=false"})
public final class IpvlanDriver extends LanDriver {

    @Activate
    public IpvlanDriver(@Reference EngineNetworks engine) {
        super("ipvlan", engine);
    }
}
