package org.skep.network;

import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.skep.api.network.NetworkDriver;
import org.skep.api.network.PredefinedNetworks;

/** The driver for the host's own network, which has no isolation and no published ports. Works with every runtime. */
@Component(
        service = NetworkDriver.class,
        property = {"skep.driver=host", NetworkDriver.ISOLATED + "=false"})
public final class HostNetworkDriver extends PredefinedNetworkDriver {

    @Activate
    public HostNetworkDriver() {
        super(PredefinedNetworks.HOST);
    }
}
