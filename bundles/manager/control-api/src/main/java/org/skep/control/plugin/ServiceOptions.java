package org.skep.control.plugin;

import java.util.List;
import org.skep.api.swarm.ServiceOption;
import org.skep.protocol.ServiceSpec;

/** The service options that the running plug-ins of this node declare. Available on every node. */
public interface ServiceOptions {

    /** Returns the current options. The names are unique. */
    List<ServiceOption> all();

    /** Returns the plug-ins' warnings about a service that the leader has accepted. */
    default List<String> warnings(ServiceSpec spec) {
        return List.of();
    }
}
