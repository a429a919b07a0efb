package org.skep.control.plugin;

import java.util.List;
import org.skep.api.swarm.ServiceOption;
import org.skep.protocol.plugin.DisabledPlugin;

/** The service options that the running plug-ins of this node declare. Available on every node. */
public interface ServiceOptions {

    /** Returns the current options. The names are unique. */
    List<ServiceOption> all();

    /** Returns the swarm's disabled plug-ins, whose options are part of {@link #all}. Empty on a worker. */
    default List<DisabledPlugin> disabled() {
        return List.of();
    }
}
