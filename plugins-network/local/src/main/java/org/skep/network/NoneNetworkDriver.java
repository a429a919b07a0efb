package org.skep.network;

import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.skep.api.network.NetworkDriver;
import org.skep.api.network.PredefinedNetworks;

/** The driver for the network "none", on which a task has only a loopback interface. */
@Component(
        service = NetworkDriver.class,
        property = {"skep.driver=none", NetworkDriver.ISOLATED + "=true"})
public final class NoneNetworkDriver extends PredefinedNetworkDriver {

    @Activate
    public NoneNetworkDriver() {
        super(PredefinedNetworks.NONE);
    }
}
