package org.skep.daemon;

import java.util.List;

/** An OSGi service that reports the users of drivers. A node refuses an update that drops a driver in use. */
public interface DriverUsageSource {

    /** Returns the names of the services that use any of the drivers. May block. */
    List<String> services(SwarmBundles.Drivers drivers);
}
